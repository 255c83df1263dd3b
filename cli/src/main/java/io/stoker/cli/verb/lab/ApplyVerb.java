package io.stoker.cli.verb.lab;

import io.stoker.api.policy.LabChanges;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.SessionBuilder;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.job.SubmitVerb;
import io.stoker.cli.verb.job.SubmittedFile;
import io.stoker.client.Query;
import io.stoker.client.Reply;
import io.stoker.model.text.Plural;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker apply`: sets the settings in a file, and hands any other file to `submit`.
public final class ApplyVerb extends NamedVerb {

    public ApplyVerb() {
        super(
                "apply",
                Group.NODES,
                "Set what a file of `export` names, all or nothing; or submit a job or service file.",
                List.of(
                        "stoker apply lab.yaml --dry-run",
                        "stoker apply lab.yaml --prune",
                        "stoker apply service.yaml"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "FILE",
                "A file of `export`; -o yaml of a queue, reservation or pool; or a job, service or workflow file. - reads standard input.");
        Options.flag(spec, "Check the file, show the difference, and change nothing.", "--dry-run");
        Options.flag(
                spec,
                "Also remove the resources and settings that the file's sections lack.",
                "--prune");
        Options.flag(spec, "Let quotas and limits fall below what jobs use now.", "--below-use");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        SubmittedFile file = SubmittedFile.read(arguments.only("file"), session);
        if (!file.isSettings()) {
            return submit(file, arguments, session);
        }
        Query query =
                Query.NONE
                        .with("dryRun", arguments.has("--dry-run") ? "true" : null)
                        .with("prune", arguments.has("--prune") ? "true" : null)
                        .with("belowUse", arguments.has("--below-use") ? "true" : null);
        Reply<LabChanges> reply = Servers.client(arguments, session).applyLab(file.text(), query);
        Listing.printDocument(
                session,
                Listing.format(arguments),
                reply.json(),
                () -> print(reply.value(), session));
        return ExitCode.OK;
    }

    private static int submit(SubmittedFile file, Arguments arguments, Session session)
            throws IOException {
        if (arguments.has("--prune") || arguments.has("--below-use")) {
            throw CliFailure.usage(
                    "%s: expected `kind: Lab` for --prune and --below-use, found a file to submit; `stoker export` prints such a file"
                            .formatted(file.name()));
        }
        // Standard input has been read already.
        var in = new ByteArrayInputStream(file.text().getBytes(StandardCharsets.UTF_8));
        return new SubmitVerb().run(arguments, SessionBuilder.builder(session).in(in).build());
    }

    private static void print(LabChanges result, Session session) {
        result.losses()
                .forEach(loss ->
                        session.out().println(session.ink().yellow("loss of access: " + loss)));
        for (LabChanges.Change change : result.changes()) {
            session.out()
                    .println(
                            String.join(" ", change.action(), change.kind(), change.name())
                                    .strip());
            change.settings().forEach(setting -> session.out().println("  " + setting));
        }
        String count = Plural.of(result.changes().size(), "change");
        session.out()
                .println(
                        result.changes().isEmpty()
                                ? "Nothing to change."
                                : result.applied()
                                        ? "Applied " + count + "."
                                        : "Would apply " + count + ".");
        session.out().flush();
        result.notes().forEach(note -> session.say("note: " + note));
    }
}
