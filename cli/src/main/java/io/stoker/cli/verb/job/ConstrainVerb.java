package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import io.stoker.model.reason.Plural;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker constrain`: changes which nodes a waiting job may use.
public final class ConstrainVerb extends NamedVerb {
    public ConstrainVerb() {
        super(
                "constrain",
                Group.JOBS,
                "Change which nodes a waiting job may use.",
                List.of(
                        "stoker constrain 12 zone=b",
                        "stoker constrain 12 'hostname=n[1-8]' --role trainer",
                        "stoker constrain 12 none"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB SELECTOR", "A job's id; its new nodeSelector, or none.");
        Options.text(spec, "NAME", "Change this role's selector instead of the job's.", "--role");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> words = arguments.positionals();
        if (words.size() != 2) {
            throw CliFailure.usage(
                    "expected a job and a selector, such as `stoker constrain 12 zone=b`, found "
                            + Plural.of(words.size(), "argument"));
        }
        String id = words.getFirst().replaceFirst("^job/", "");
        String selector = words.getLast().equals("none") ? "" : words.getLast();
        Optional<String> role = arguments.text("--role");
        Reply<Job> changed =
                Servers.client(arguments, session)
                        .jobs()
                        .constrain(id, role.orElse(null), selector);
        String text =
                "%sjob %s has %s"
                        .formatted(
                                role.map(name -> "role " + name + " of ").orElse(""),
                                id,
                                selector.isEmpty() ? "no selector" : "the selector " + selector);
        JobColumns.print(arguments, session, changed, () -> session.out().println(text));
        return ExitCode.OK;
    }
}
