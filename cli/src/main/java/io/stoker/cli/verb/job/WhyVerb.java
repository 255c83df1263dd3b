package io.stoker.cli.verb.job;

import io.stoker.api.explain.UserShare;
import io.stoker.api.explain.WaitReason;
import io.stoker.api.explain.Why;
import io.stoker.api.table.CellText;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.Table;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker why`: why a job waits, with the number that would change it.
public final class WhyVerb extends NamedVerb {
    public WhyVerb() {
        super(
                "why",
                Group.JOBS,
                "Explain why a job is pending, or show its state.",
                List.of("stoker why 12", "stoker why 12 --priority", "stoker why 12 -o json"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB", JobNames.HELP + ".");
        Options.flag(spec, "Show the job's priority factors and queue position.", "--priority");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        String word = arguments.only("job id or name");
        StokerClient client = Servers.client(arguments, session);
        String id = new JobNames(client, session).one(word, JobNames.Match.NEWEST);
        Reply<Why> reply = client.jobs().why(id);
        Why why = reply.value();

        Listing.printDocument(
                session,
                Listing.format(arguments),
                reply.json(),
                () -> {
                    session.out()
                            .println(
                                    session.ink()
                                                    .bold(
                                                            "Job "
                                                                    + JobColumns.name(
                                                                            client.jobs()
                                                                                    .get(id)
                                                                                    .value()))
                                            + "  "
                                            + session.ink().state(why.state()));
                    if (arguments.has("--priority")) {
                        printPriority(why, session);
                    } else {
                        print(why, Listing.format(arguments) == OutputFormat.WIDE, session);
                    }
                });
        return ExitCode.OK;
    }

    private static void printPriority(Why why, Session session) {
        Why.Priority priority = why.priority();
        if (priority == null) {
            session.out().println("  the job is not queued: " + why.summary());
            return;
        }
        session.out().printf("  class       %10s%n", priority.class_());
        session.out().printf("  priority    %10s%n", priority.priority());
        session.out().printf("  ageing      %s%n", points(priority.ageing()));
        session.out()
                .printf(
                        "  fair share  %s%s%n",
                        points(priority.fairShare()),
                        priority.fairShareCounts()
                                ? ""
                                : "   (not added: only order=multifactor uses it)");
        session.out().printf("  total       %s%n", points(priority.total()));
        printShare(why, 1, session);
        if (why.position() != null) {
            String own =
                    priority.queueOrder().equals(priority.order())
                            ? ""
                            : "; within its queue: " + priority.queueOrder();
            session.out()
                    .printf("  %s (order: %s%s)%n", place(why.position()), priority.order(), own);
        }
    }

    private static void printShare(Why why, int minUsers, Session session) {
        if (why.userShare() instanceof UserShare share && share.users() >= minUsers) {
            session.out()
                    .printf(
                            Locale.ROOT,
                            "  user share: %s has %.0f %% of the queue's use (%.1f GPUs now, %.1f recently); rank %d of %d, lighter users first%n",
                            Table.printable(share.user()),
                            100 * share.useRatio(),
                            share.heldGpus(),
                            share.recentGpus(),
                            share.rank(),
                            share.users());
        }
    }

    private static String points(double value) {
        return String.format(Locale.ROOT, "%10.1f", value);
    }

    private static String place(Why.Position position) {
        return "position %s in its queue, %s of %s overall"
                .formatted(position.queue(), position.overall(), position.of());
    }

    static void print(Why why, boolean wide, Session session) {
        PrintStream out = session.out();
        out.println("  " + Table.printable(why.summary()));
        if (why.position() != null) {
            out.println(
                    "  "
                            + place(why.position())
                            + ", pending for "
                            + CellText.age((long) why.waitingSeconds()));
        }
        printShare(why, 2, session);
        for (WaitReason reason : why.all()) {
            if (!reason.equals(why.primary())) {
                out.println("  and: " + reason.message());
            }
        }
        if (why.deadline() != null) {
            out.println("  " + OutlookText.deadline(why.deadline()).strip());
        }
        if (wide && why.decision() != null) {
            out.println("  last decision: stoker decision %s".formatted(why.decision()));
        }
        OutlookText.printStart(why.estimate(), wide, session);
        OutlookText.printAdvice(
                Cells.items(why.blockers()), Cells.items(why.whatWouldHelp()), session);
        why.history()
                .forEach(past ->
                        out.println("  " + Cells.time(past.time()) + "  " + past.message()));
    }
}
