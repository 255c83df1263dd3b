package io.stoker.cli.verb.tool;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.core.Version;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.wire.ServerClient;
import io.stoker.spec.json.Json;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker version`.
public final class VersionVerb implements Verb {
    @Override
    public String name() {
        return "version";
    }

    @Override
    public String summary() {
        return "Print the version of this command, and of the controller if one answers.";
    }

    @Override
    public List<String> examples() {
        return List.of("stoker version", "stoker version --client");
    }

    @Override
    public Group group() {
        return Group.TOOLS;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.flag(spec, "Ask no controller.", "--client");
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        session.out().println(Version.line());
        if (!arguments.has("--client")) {
            try {
                ServerClient client = Servers.client(arguments, session);
                Json version = client.get("/version");
                session.out()
                        .println(
                                "controller "
                                        + version.at("version").text()
                                        + " at "
                                        + client.server());
            } catch (CliFailure silent) {
                session.say(silent.words().lines().findFirst().orElse(""));
            }
        }
        return ExitCode.OK;
    }
}
