package io.stoker.cli.verb.attach;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.RoleOption;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker exec`: a command or a shell in a running worker.
public final class ExecVerb extends NamedVerb {

    public ExecVerb() {
        super(
                "exec",
                Group.JOBS,
                "Run a command or a shell inside a running job.",
                List.of(
                        "stoker exec 12",
                        "stoker exec 12 --rank 3 -- nvidia-smi",
                        "stoker exec 12 --pty -- top"));
    }

    @Override
    public boolean takesCommand() {
        return true;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB", "A running job's id or name.");
        Options.text(spec, "N", "A rank, or a member such as m4; default the first.", "--rank");
        RoleOption.declare(spec);
        Options.flag(
                spec,
                "Allocate a terminal; this is the default for an interactive shell.",
                "--pty");
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        List<String> words = arguments.positionals();
        if (words.isEmpty()) {
            throw CliFailure.usage(
                    "expected a job, such as `stoker exec 12 -- nvidia-smi`, found none");
        }
        List<String> argv = new ArrayList<>(words.subList(1, words.size()));
        argv.addAll(arguments.command());
        boolean shell =
                argv.isEmpty()
                        || argv.size() == 1 && argv.getFirst().matches("(.*/)?(ba|z|fi|da)?sh");
        StokerClient client = Servers.client(arguments, session);
        return new RemoteCommand(
                        argv,
                        arguments.has("--pty") || shell && RemoteCommand.atTerminal(session),
                        false)
                .run(
                        client,
                        new JobNames(client, session)
                                .one(words.getFirst(), JobNames.Match.UNFINISHED),
                        Query.NONE.with("rank", RoleOption.rank(arguments).orElse(null)),
                        session);
    }
}
