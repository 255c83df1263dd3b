package io.stoker.cli.verb.tool;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Version;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Servers;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.spec.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker version`.
public final class VersionVerb extends NamedVerb {
    public VersionVerb() {
        super(
                "version",
                Group.TOOLS,
                "Print the version of this command, and of the controller if one answers.",
                List.of("stoker version", "stoker version --client"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.flag(spec, "Do not contact a controller.", "--client");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        OutputFormat format = Listing.format(arguments);
        Map<String, Json> versions = new LinkedHashMap<>(Map.of("client", Json.of(Version.NUMBER)));
        if (!format.isDocument()) {
            session.out().println(Version.line());
        }
        if (!arguments.has("--client")) {
            try {
                StokerClient client = Servers.client(arguments, session);
                String version = client.version().value().version();
                versions.put("controller", Json.of(version));
                if (!format.isDocument()) {
                    session.out()
                            .println(
                                    "controller "
                                            + version
                                            + " at "
                                            + client.connection().server());
                }
            } catch (CliFailure | ClientException silent) {
                session.say(Cells.text(silent.getMessage()).lines().findFirst().orElse(""));
            }
        }
        Listing.printFinal(arguments, session, new Json.Obj(versions));
        return ExitCode.OK;
    }
}
