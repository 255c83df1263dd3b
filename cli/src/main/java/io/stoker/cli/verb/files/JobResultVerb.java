package io.stoker.cli.verb.files;

import io.stoker.api.JobOutcomes.JobOutcome;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.ChangedJobs;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Jobs;
import io.stoker.client.StokerClient;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;

/// A verb that does one thing to the result of each job that it is given.
abstract class JobResultVerb extends NamedVerb {
    JobResultVerb(String name, String summary, List<String> examples) {
        super(name, Group.JOBS, summary, examples);
    }

    abstract void change(Jobs jobs, String id);

    abstract List<JobOutcome> changeAll(Jobs jobs, List<String> ids);

    /// {@return what to tell the user}
    abstract String done(String id);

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
                .together(
                        arguments.names("job"),
                        JobNames.Match.ONLY,
                        ids -> {
                            Consumer<String> changed = changed(client.jobs(), ids);
                            return (id, _) -> {
                                changed.accept(id);
                                session.say(done(id));
                                Listing.printFinal(
                                        arguments, session, Listing.done(name(), "job/" + id));
                            };
                        });
    }

    /// {@return what returns once a job is changed, or throws its refusal}
    private Consumer<String> changed(Jobs jobs, List<String> ids) {
        if (ids.size() == 1) {
            return id -> change(jobs, id);
        }
        var all = new ChangedJobs(jobs, changeAll(jobs, ids));
        return id -> all.outcome(id, false);
    }
}
