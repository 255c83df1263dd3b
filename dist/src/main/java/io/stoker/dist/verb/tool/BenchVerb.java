package io.stoker.dist.verb.tool;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker bench`: measures, with benchmarks that anyone can repeat.
public final class BenchVerb extends NamedVerb {

    public BenchVerb() {
        super(
                "bench",
                Group.DEVELOPMENT,
                "Run benchmarks: placement, queue, gang, submit, latency, restart and more.",
                List.of(
                        "stoker bench",
                        "stoker bench placement",
                        "stoker bench queue --set queued=1000,100000 -o json"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "NAME", "The benchmark; without it, all are listed.");
        Options.texts(
                spec, "KEY=VALUE", "Change a parameter; may be given several times.", "--set");
        Options.output(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        BenchRunner runner =
                ServiceLoader.load(BenchRunner.class)
                        .findFirst()
                        .orElseThrow(
                                () -> CliFailure.usage("this build of stoker has no benchmarks"));
        if (arguments.positionals().isEmpty()) {
            Listing.printDocument(
                    session,
                    Listing.format(arguments),
                    new Json.Obj(
                            Map.of(
                                    "items",
                                    new Json.Arr(runner.names().stream().map(Json::of).toList()))),
                    () -> runner.names().forEach(session.out()::println));
            return ExitCode.OK;
        }
        boolean json = Listing.format(arguments) == OutputFormat.JSON;
        try {
            runner.run(arguments.only("benchmark"), arguments.texts("--set"), json, session);
            return ExitCode.OK;
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return ExitCode.FAILURE;
        }
    }
}
