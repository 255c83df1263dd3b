package io.stoker.cli.verb.cluster;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.cluster.Cluster;
import io.stoker.api.cluster.ControllerMember;
import io.stoker.api.cost.ClusterCost;
import io.stoker.api.explain.PolicySummary;
import io.stoker.api.table.CellText;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.AllClusters;
import io.stoker.cli.verb.ClusterOption;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Items;
import io.stoker.client.RecordJson;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.spec.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker status`: the whole cluster in a few lines.
public final class StatusVerb extends NamedVerb {
    public StatusVerb() {
        super(
                "status",
                Group.NODES,
                "Show the cluster in a few lines.",
                List.of(
                        "stoker status",
                        "stoker status -o json | jq .gpus",
                        "stoker status --cluster all"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.outputAndServer(spec);
        ClusterOption.declareTimeout(spec, "all");
    }

    @Override
    public int run(Arguments arguments, Session session) {
        var all = AllClusters.ask(arguments, session, StokerClient::cluster);
        if (all.isPresent()) {
            return all.get()
                    .print(
                            listing(),
                            Listing.format(arguments),
                            reply ->
                                    new Items<>(
                                            List.of(reply.value()),
                                            new Json.Obj(
                                                    Map.of(
                                                            "items",
                                                            new Json.Arr(List.of(reply.json()))))));
        }
        StokerClient client = Servers.client(arguments, session);
        Reply<Cluster> cluster = client.cluster();
        Listing.printDocument(
                session,
                Listing.format(arguments),
                cluster.json(),
                () -> print(cluster.value(), client, session));
        return ExitCode.OK;
    }

    private static Listing<Cluster> listing() {
        return new Listing<>(
                "cluster",
                StatusVerb::state,
                List.of(
                        left("STATE", StatusVerb::state),
                        left("VERSION", Cluster::version),
                        right("NODES", one -> one.nodes().total()),
                        right("UP", one -> one.nodes().up()),
                        right("GPUS", one -> one.gpus().total()),
                        right("ALLOCATED", one -> one.gpus().allocated()),
                        right("IDLE", one -> one.gpus().idle()),
                        right("RUNNING", one -> one.jobs().running()),
                        right("PENDING", one -> one.jobs().pending()),
                        right("FAULTS", Cluster::openFaults)));
    }

    private static String state(Cluster cluster) {
        return cluster.ready() ? "ready" : "not ready";
    }

    private static void print(Cluster cluster, StokerClient client, Session session) {
        String state =
                cluster.ready()
                        ? session.ink().green(state(cluster))
                        : session.ink().yellow(state(cluster));
        session.out()
                .printf(
                        "Stoker %s at %s  %s, up %s%n",
                        cluster.version(),
                        client.connection().server(),
                        state,
                        CellText.age((long) cluster.uptimeSeconds()));
        line(session, "nodes", nodes(cluster.nodes()));
        line(session, "GPUs", gpus(cluster.gpus()));
        line(session, "jobs", jobs(cluster.jobs()));
        ClusterCost cost = cluster.cost();
        if (cost != null && (cost.dollarsPerSecond() != null || cost.knownDollarsPerSecond() > 0)) {
            line(
                    session,
                    "cost",
                    String.format(
                            Locale.ROOT,
                            "$%.4f a second (%s an hour)%s",
                            cost.knownDollarsPerSecond(),
                            CellText.dollars(cost.knownDollarsPerSecond() * 3_600),
                            cost.unpricedGpus() == 0
                                    ? ""
                                    : ", and "
                                            + Cells.gpus(cost.unpricedGpus())
                                            + " in use without a price"));
        }
        Cluster.Waits wait = cluster.waitSeconds();
        if (wait.samples() > 0) {
            line(
                    session,
                    "waits",
                    String.format(
                            Locale.ROOT,
                            "p50 %.1f s, p90 %.1f s, p99 %.1f s",
                            wait.p50(),
                            wait.p90(),
                            wait.p99()));
        }
        PolicySummary policy = cluster.scheduler();
        List<ControllerMember> controllers = cluster.controllers();
        if (controllers.size() > 1) {
            line(session, "control", controllers(controllers));
        }
        line(session, "policy", policy.order() + ", " + policy.place());
        double rate = cluster.generator().jobsPerMinute();
        if (rate > 0) {
            boolean paused = cluster.generator().paused();
            String text = String.format(Locale.ROOT, "%.1f simulated jobs a minute", rate);
            line(session, "generator", paused ? text + ", paused" : text);
        }
        long faults = cluster.openFaults();
        line(
                session,
                "faults",
                faults == 0 ? "none open" : faults + " open (stoker fault list --open)");
        if (cluster.maintenance() instanceof List<Cluster.Maintenance> windows) {
            windows.forEach(window -> session.out().println(maintenance(window)));
        }
    }

    private static String maintenance(Cluster.Maintenance window) {
        return "  maintenance %s on %s, from %s%s%s"
                .formatted(
                        window.name(),
                        window.nodes(),
                        window.startAt(),
                        window.endAt() == null ? "" : " until " + window.endAt(),
                        window.note().isEmpty() ? "" : ": " + window.note());
    }

    private static String nodes(Cluster.NodeCounts nodes) {
        return parts(
                nodes.total() + ": ",
                List.of("up", "suspect", "lost", "drained"),
                nodes,
                " (" + nodes.real() + " real, " + nodes.simulated() + " simulated)");
    }

    private static String gpus(Cluster.GpuCounts gpus) {
        String virtual = gpus.virtual() > 0 ? " (" + gpus.virtual() + " virtual)" : "";
        return parts(
                gpus.total() + ": ",
                List.of("allocated", "idle", "draining", "faulted", "suspect", "down", "notReady"),
                gpus,
                virtual);
    }

    private static String jobs(Cluster.JobCounts jobs) {
        return parts(
                "",
                List.of(
                        "running",
                        "scheduled",
                        "pending",
                        "held",
                        "completed",
                        "failed",
                        "cancelled",
                        "rejected"),
                jobs,
                "");
    }

    private static String parts(String before, List<String> names, Record totals, String after) {
        Json counts = RecordJson.write(totals);
        StringBuilder out = new StringBuilder(before);
        String joint = "";
        for (String name : names) {
            if (counts.at(name).whole() > 0) {
                out.append(joint)
                        .append(counts.at(name).text())
                        .append(' ')
                        .append(name.replace("notReady", "not ready"));
                joint = ", ";
            }
        }
        return (joint.isEmpty() ? out + "none" : out.toString()) + after;
    }

    private static String controllers(List<ControllerMember> all) {
        String leader =
                all.stream()
                        .filter(one -> one.status().role().equals("leader"))
                        .map(one -> "leader " + one.metadata().name())
                        .findFirst()
                        .orElse("no leader");
        long away = all.stream().filter(ControllersVerb::away).count();
        return "%d controllers, %s%s"
                .formatted(all.size(), leader, away == 0 ? "" : ", " + away + " not responding");
    }

    private static void line(Session session, String name, String value) {
        session.out().printf("  %-10s %s%n", name, value);
    }
}
