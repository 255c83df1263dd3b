package io.stoker.cli.verb.files;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.StokerClient;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker accept-partial`: lets the jobs that wait for a lost part of a result go on without it.
public final class AcceptPartialVerb extends NamedVerb {
    public AcceptPartialVerb() {
        super(
                "accept-partial",
                Group.JOBS,
                "Give up the parts of an ended job's result that are on nodes which are down.",
                List.of("stoker accept-partial 12"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB", JobNames.UNIQUE_HELP + ".");
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        if (arguments.positionals().isEmpty()) {
            throw CliFailure.usage("expected a job, such as `stoker accept-partial 12`");
        }
        StokerClient client = Servers.client(arguments, session);
        return new JobNames(client, session)
                .each(
                        arguments.names("job"),
                        JobNames.Match.ONLY,
                        (id, _) -> {
                            client.jobs().acceptPartial(id);
                            session.say(
                                    "The result of job %s is now what can be read of it."
                                            .formatted(id));
                        });
    }
}
