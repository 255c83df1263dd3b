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

/// `stoker delete-outputs`: frees the disk space of ended jobs' outputs.
public final class DeleteOutputsVerb extends NamedVerb {
    public DeleteOutputsVerb() {
        super(
                "delete-outputs",
                Group.JOBS,
                "Delete the outputs of ended jobs from their nodes.",
                List.of("stoker delete-outputs 12", "stoker delete-outputs 12 13_7"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB", JobNames.UNIQUE_HELP + ".");
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        if (arguments.positionals().isEmpty()) {
            throw CliFailure.usage("expected a job, such as `stoker delete-outputs 12`");
        }
        StokerClient client = Servers.client(arguments, session);
        return new JobNames(client, session)
                .each(
                        arguments.names("job"),
                        JobNames.Match.ONLY,
                        (id, _) -> {
                            client.jobs().deleteOutputs(id);
                            session.say("Deleted the outputs of job %s.".formatted(id));
                        });
    }
}
