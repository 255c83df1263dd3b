package io.stoker.cli.verb.files;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Jobs;
import io.stoker.client.StokerClient;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// A verb that does one thing to the result of each job that it is given.
abstract class JobResultVerb extends NamedVerb {
    JobResultVerb(String name, String summary, List<String> examples) {
        super(name, Group.JOBS, summary, examples);
    }

    /// {@return what to tell the user}
    abstract String change(Jobs jobs, String id);

    @Override
    public final void declare(CommandSpec spec) {
        Options.words(spec, "JOB", JobNames.UNIQUE_HELP + ".");
        Options.outputAndServer(spec);
    }

    @Override
    public final int run(Arguments arguments, Session session) {
        if (arguments.positionals().isEmpty()) {
            throw CliFailure.usage("expected a job, such as `stoker %s 12`".formatted(name()));
        }
        StokerClient client = Servers.client(arguments, session);
        return new JobNames(client, session)
                .each(
                        arguments.names("job"),
                        JobNames.Match.ONLY,
                        (id, _) -> {
                            session.say(change(client.jobs(), id));
                            Listing.printFinal(
                                    arguments, session, Listing.done(name(), "job/" + id));
                        });
    }
}
