package io.stoker.cli.verb.job;

import io.stoker.api.explain.Estimate;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.CostText;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker estimate`: what would happen to a job, without submitting it.
public final class EstimateVerb extends NamedVerb {
    public EstimateVerb() {
        super(
                "estimate",
                Group.JOBS,
                "Estimate when a job would start, without submitting it.",
                List.of(
                        "stoker estimate job.yaml",
                        "stoker estimate --gpus 8 --workers 4 -- true"));
    }

    @Override
    public boolean takesCommand() {
        return true;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "[FILE]", "A job file (YAML or JSON); - reads standard input.");
        JobRequest.declare(spec);
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        JobRequest request = SubmitVerb.request(arguments, session);
        StokerClient client = Servers.client(arguments, session);
        return estimate(client, request, Listing.format(arguments), session);
    }

    /// Prints when a job would start, and submits nothing.
    public static int estimate(
            StokerClient client, JobRequest request, OutputFormat format, Session session) {
        Reply<Estimate> reply = request.estimate(client, session);
        Listing.printDocument(
                session,
                format,
                reply.json(),
                () -> {
                    print(reply.value(), format == OutputFormat.WIDE, session);
                    CostText.estimate(reply.value().cost()).ifPresent(session.out()::println);
                });
        return ExitCode.OK;
    }

    private static void print(Estimate estimate, boolean wide, Session session) {
        if (estimate.startsNow()) {
            session.out().println("It would start now:");
            for (Estimate.WorkerPlace worker : estimate.place()) {
                session.out()
                        .println(
                                "  rank %s on %s with %s"
                                        .formatted(
                                                worker.rank(),
                                                worker.node(),
                                                Cells.gpus(worker.gpus())));
            }
            return;
        }
        session.out()
                .println(
                        "It would wait: "
                                + (estimate.primary() == null ? "" : estimate.primary().message()));
        estimate.all().stream()
                .skip(1)
                .forEach(more -> session.out().println("  and: " + more.message()));
        OutlookText.printStart(estimate.estimate(), wide, session);
        OutlookText.printAdvice(estimate.blockers(), estimate.whatWouldHelp(), session);
    }
}
