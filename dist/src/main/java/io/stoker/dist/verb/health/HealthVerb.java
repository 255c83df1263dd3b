package io.stoker.dist.verb.health;

import io.stoker.api.health.ClusterHealth;
import io.stoker.api.health.HealthSummary;
import io.stoker.api.health.NodeHealth;
import io.stoker.api.health.RackHealth;
import io.stoker.chaos.journal.Group;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.model.health.Finding;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker health [NODE]`.
public final class HealthVerb extends NamedVerb {
    public HealthVerb() {
        super(
                "health",
                Group.NODES,
                "Show health and the risk of failure, of the cluster or of one node.",
                List.of(
                        "stoker health",
                        "stoker health n01",
                        "stoker health --racks",
                        "stoker health scan kern.log -o json"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "NODE",
                "Name or number of a node; without it, the cluster. Or scan FILE: the GPU incidents in a kernel log (- for standard input).");
        Options.flag(spec, "List the racks.", "--racks");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        if (KernelLogScan.asked(arguments)) {
            return KernelLogScan.run(arguments, session);
        }
        StokerClient client = Servers.client(arguments, session);
        OutputFormat format = Listing.format(arguments);
        boolean text = format == OutputFormat.TABLE || format == OutputFormat.WIDE;
        if (arguments.has("--racks")) {
            if (!arguments.positionals().isEmpty()) {
                throw CliFailure.usage("--racks lists all racks; leave out the node");
            }
            racks().print(session, format, client.rackHealth(Integer.MAX_VALUE));
        } else if (arguments.positionals().isEmpty()) {
            Reply<ClusterHealth> reply = client.health();
            if (text) {
                summary(session, reply.value());
            }
            if (!text || !reply.value().nodes().isEmpty()) {
                nodes().print(session, format, reply.json(), reply.value().nodes());
            }
        } else {
            Reply<NodeHealth> reply = client.health(arguments.only("node"));
            nodes().print(session, format, reply);
            if (text) {
                evidence(session, reply.value());
            }
        }
        return ExitCode.OK;
    }

    private static void summary(Session session, ClusterHealth health) {
        HealthSummary all = health.summary();
        session.out().printf("Cluster:   %s (policy health=%s)%n", all.state(), health.mode());
        session.out()
                .printf(
                        "Nodes:     %d healthy, %d degraded, %d at risk, %d failed; %d of %d GPUs failed%n",
                        all.healthy(),
                        all.degraded(),
                        all.atRisk(),
                        all.failed(),
                        all.failedGpus(),
                        all.gpus());
        if (all.expectedFailures() != null) {
            ClusterHealth.Predictor score = health.predictor();
            session.out()
                    .printf(
                            Locale.ROOT,
                            "Forecast:  %.2f node failures in the next 48 hours%n",
                            all.expectedFailures());
            session.out()
                    .printf(
                            "Warnings:  %d open; %d of %d followed by a failure; %d of %d failures predicted (since %s)%n",
                            score.openWarnings(),
                            score.hits(),
                            score.hits() + score.falseAlarms(),
                            score.hits(),
                            score.failures(),
                            Cells.time(score.since()));
        }
    }

    private static void evidence(Session session, NodeHealth node) {
        node.gpus().stream()
                .filter(gpu -> !"healthy".equals(gpu.state()))
                .forEach(gpu ->
                        line(
                                session,
                                "state",
                                gpu.index(),
                                gpu.state() + " " + percent(gpu.risk())));
        if (node.probationUntil() != null) {
            line(
                    session,
                    "probation",
                    null,
                    "large gangs take it last until " + Cells.time(node.probationUntil()));
        }
        node.openFaults()
                .forEach(one ->
                        line(session, "open fault", one.gpu(), one.kind() + ": " + one.message()));
        node.findings()
                .forEach(one ->
                        line(session, "finding", one.gpu(), one.kind() + ": " + one.evidence()));
        node.history()
                .reversed()
                .forEach(one ->
                        line(
                                session,
                                "incident",
                                one.gpu(),
                                one.kind() + " at " + Cells.time(one.openedAt())));
    }

    private static void line(Session session, String what, @Nullable Integer gpu, String text) {
        session.out()
                .printf(
                        "  %-10s  %-6s  %s%n",
                        what,
                        gpu == null ? "node" : "GPU " + gpu,
                        Finding.line(text, 4 * Finding.MAX_EVIDENCE_CHARS));
    }

    private static String percent(@Nullable Double ratio) {
        return ratio == null ? "" : String.format(Locale.ROOT, "%.1f%%", 100 * ratio);
    }

    private static Listing<NodeHealth> nodes() {
        return new Listing<>(
                "node",
                NodeHealth::name,
                List.of(
                        Listing.Column.left("NODE", NodeHealth::name),
                        Listing.Column.left("RACK", NodeHealth::rack),
                        Listing.Column.left("STATE", NodeHealth::state),
                        Listing.Column.right("RISK", node -> percent(node.risk())),
                        Listing.Column.left("BASIS", NodeHealth::basis),
                        Listing.Column.right("INCIDENTS", NodeHealth::incidents),
                        Listing.Column.right("FINDINGS", node -> node.findings().size())));
    }

    private static Listing<RackHealth> racks() {
        return new Listing<>(
                "rack",
                RackHealth::rack,
                List.of(
                        Listing.Column.left("BLOCK", RackHealth::block),
                        Listing.Column.left("RACK", RackHealth::rack),
                        Listing.Column.left("STATE", rack -> rack.summary().state()),
                        Listing.Column.right("NODES", rack -> rack.summary().nodes()),
                        Listing.Column.right("AT-RISK", rack -> rack.summary().atRisk()),
                        Listing.Column.right("FAILED", rack -> rack.summary().failed()),
                        Listing.Column.right("RISK", rack -> percent(rack.summary().risk()))));
    }
}
