package io.stoker.cli.verb.job;

import io.stoker.api.cluster.ClusterEvent;
import io.stoker.api.cost.JobCost;
import io.stoker.api.explain.LastError;
import io.stoker.api.history.GpuUse;
import io.stoker.api.job.GpuSeconds;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobOutputs;
import io.stoker.api.job.JobSpecification;
import io.stoker.api.job.JobStatus;
import io.stoker.api.result.ResultStatus;
import io.stoker.api.table.CellText;
import io.stoker.api.table.JobListColumn;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Ink;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.EventFilter;
import io.stoker.cli.output.JobTerms;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.RequestText;
import io.stoker.cli.output.Table;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.array.SearchText;
import io.stoker.cli.verb.files.CpVerb;
import io.stoker.client.Jobs;
import io.stoker.client.Query;
import io.stoker.client.RecordJson;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.files.JobFiles;
import io.stoker.model.gang.WholeNodes;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.interactive.Interactive;
import io.stoker.model.text.HostList;
import io.stoker.model.text.Plural;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker job`: everything about one job.
public final class JobVerb extends NamedVerb {
    private static final int MAX_EVENTS = 10;
    private static final int MAX_RANKS = 64;
    private static final int MAX_NODE_CHARS = 400;

    public JobVerb() {
        super(
                "job",
                Group.JOBS,
                "Show one job: summary, why it waits, ranks, attempts, events.",
                List.of(
                        "stoker job 12",
                        "stoker job 12 -o yaml",
                        "stoker job 12 -o json | jq .status.workers"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB", JobNames.HELP + ".");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        String word = arguments.only("job id or name");
        StokerClient client = Servers.client(arguments, session);
        String id = new JobNames(client, session).one(word, JobNames.Match.NEWEST);
        Jobs jobs = client.jobs();
        Reply<Job> reply = jobs.get(id);
        JobColumns.print(
                arguments,
                session,
                reply,
                () -> {
                    JobStatus status = reply.value().status();
                    Printer printer =
                            new Printer(session, Listing.format(arguments) == OutputFormat.WIDE);
                    printer.summary(reply.value());
                    if (!Cells.items(status.workers()).isEmpty()
                            && "real".equals(reply.value().spec().realm())) {
                        printer.line("outputs", outputs(jobs, id));
                    }
                    if (status.result() instanceof ResultStatus result) {
                        printer.line("result", result(result));
                    }
                    if (status.reason() != null
                            || Cells.items(status.flags()).contains("REPLACING")) {
                        printer.section("Why");
                        WhyVerb.print(jobs.why(id).value(), printer.wide(), session);
                    }
                    printer.workers(Cells.items(status.workers()));
                    ReplacementTable.print(Cells.items(status.attempts()), session);
                    printer.attempts(Cells.items(status.attempts()));
                    printer.checkpoints(Cells.items(status.checkpoints()));
                    Query newest = Query.NONE.with("limit", 1_000);
                    printer.events(EventFilter.visible(jobs.events(id, newest).values()));
                    printer.log(jobs, id, status);
                });
        return ExitCode.OK;
    }

    private static String result(ResultStatus result) {
        if (!result.missing().isEmpty()) {
            return result.state() + ": " + String.join("; ", result.missing());
        }
        String places = String.join(", ", result.places());
        return result.state().equals("sealed")
                ? "sealed: %s (%s) on %s"
                        .formatted(
                                Plural.of(result.files(), "file"),
                                CpVerb.size(result.bytes()),
                                places)
                : "open, on " + places;
    }

    /// Empty when the node does not answer, or the job is another user's.
    private static String outputs(Jobs jobs, String id) {
        try {
            JobOutputs outputs = jobs.outputs(id, Query.NONE).value();
            if (outputs.missing() != null) {
                return "%s:%s  (%s)".formatted(outputs.node(), outputs.path(), outputs.missing());
            }
            return "%s:%s  (stoker cp %s: DIR)".formatted(outputs.node(), outputs.path(), id);
        } catch (ClientException unknown) {
            return "";
        }
    }

    /// Prints the sections.
    private record Printer(Session session, boolean wide) {

        void summary(Job job) {
            JobSpecification spec = job.spec();
            JobStatus status = job.status();
            Ink ink = session.ink();
            session.out()
                    .println(
                            ink.bold("Job " + JobListColumn.id(job) + "  " + job.metadata().name())
                                    + "  "
                                    + ink.state(status.state()));
            line("queue", spec.queue() + ", user " + spec.user());
            String realm = "real".equals(spec.realm()) ? "" : ", " + spec.realm() + " nodes";
            line("request", RequestText.of(status.request(), status.virtual()) + realm);
            line("size", size(spec.elastic(), status.size()));
            JobTerms.requested(spec).forEach(this::line);
            JobTerms.limits(job).forEach(this::line);
            line("priority", spec.priority());
            if (status.tasks() != null) {
                line("array", spec.array());
                line("tasks", tasksOf(status.tasks()));
                line("search", SearchText.rules(spec.search()));
                line("best", SearchText.best(spec.search(), status.tasks().best()));
            }
            line("waits for", spec.dependencies());
            List<JobSpecification.WorkerRole> own =
                    Cells.items(spec.roles()).stream()
                            .filter(role ->
                                    role.program() != null && role.program().workload() != null)
                            .toList();
            if (own.isEmpty() || own.size() < spec.roles().size()) {
                line("runs", workload(spec.workload()));
            }
            own.forEach(role ->
                    line(
                            "runs",
                            role.name()
                                    + ": "
                                    + workload(
                                            Objects.requireNonNull(
                                                    Objects.requireNonNull(role.program())
                                                            .workload()))));
            line("commit", commit(Objects.requireNonNullElse(spec.env(), Map.of())));
            line("labels", labels(job.metadata().labels()));
            line("submitted", Cells.time(status.submittedAt()));
            line("started", Cells.time(status.firstStartedAt()));
            line("finished", Cells.time(status.finishedAt()));
            line("waited", CellText.clock((long) status.waitSeconds()));
            line("ran", CellText.clock((long) status.runSeconds()));
            line("cost", cost(status.cost()));
            Optional.ofNullable(status.gpuUse()).ifPresent(this::gpuUse);
            line("nodes", nodes(status));
            line("progress", CheckpointText.progress(status.progress()));
            if (status.protection() instanceof JobStatus.Protection protection) {
                line("protection", protection.level() + ": " + protection.reason());
                line(
                        "unsaved",
                        (protection.unsavedSteps() instanceof Long steps
                                        ? Plural.of(steps, "step") + ", "
                                        : "")
                                + CellText.clock((long) protection.unsavedSeconds()));
            }
            if (status.checkpoint() != null) {
                line("saved", CheckpointText.newest(status.checkpoint()));
                line("kept", CheckpointText.kept(status.checkpoint()));
            }
            line("cause", status.cause());
            line("exit code", status.exitCode());
            line("message", Table.printable(Cells.text(status.message())));
            GpuSeconds gpu = status.gpuSeconds();
            if (gpu.held() > 0) {
                line(
                        "GPU time",
                        "%.1f s held: %.1f useful, %.1f startup, %.1f lost"
                                .formatted(gpu.held(), gpu.useful(), gpu.startup(), gpu.lost()));
            }
        }

        /// {@return the size of an elastic gang now and its rules; empty for others}
        private static String size(JobSpecification.@Nullable Elastic rules, int now) {
            if (rules == null) {
                return "";
            }
            return "%s%s, elastic %s to %s in steps of %s, %s s between changes"
                    .formatted(
                            now == 0 ? "not running" : Plural.of(now, "worker"),
                            rules.wanted() == null ? "" : " (" + rules.wanted() + " requested)",
                            rules.min(),
                            rules.max(),
                            rules.step(),
                            rules.pauseSeconds());
        }

        private static String commit(Map<String, String> env) {
            return env.getOrDefault(JobFiles.GIT_COMMIT, "")
                    + ("1".equals(env.get(JobFiles.GIT_DIRTY)) ? " with uncommitted changes" : "");
        }

        private static String tasksOf(JobStatus.Tasks tasks) {
            StringBuilder out = new StringBuilder().append(tasks.count());
            RecordJson.write(tasks)
                    .fields()
                    .forEach((state, count) -> {
                        if (!state.equals("count") && !state.equals("best") && count.whole() > 0) {
                            out.append(", ").append(count.text()).append(' ');
                            out.append(state.replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT));
                        }
                    });
            return out.toString();
        }

        void section(String title) {
            session.out().println();
            session.out().println(session.ink().bold(title));
        }

        void workers(List<JobStatus.Worker> workers) {
            if (workers.isEmpty()) {
                return;
            }
            section("Ranks");
            var headings =
                    new ArrayList<>(
                            List.of(
                                    Table.Heading.right("  RANK"),
                                    Table.Heading.left("NODE"),
                                    Table.Heading.left("GPUS"),
                                    Table.Heading.left("STATE"),
                                    Table.Heading.right("EXIT"),
                                    Table.Heading.left("MESSAGE")));
            if (workers.getFirst().role() != null) {
                headings.add(1, Table.Heading.left("ROLE"));
            }
            Table table = new Table(headings);
            // Replaced workers have a table of their own.
            List<JobStatus.Worker> present =
                    workers.stream()
                            .filter(one ->
                                    one.memberNumber() == null
                                            || one.member() && !one.state().equals("SPARE")
                                            || one.holding())
                            .sorted(Comparator.comparingInt(JobStatus.Worker::rank))
                            .toList();
            for (JobStatus.Worker worker :
                    present.size() > MAX_RANKS && !wide ? summarize(present) : present) {
                String gpus =
                        String.join(",", worker.gpus().stream().map(String::valueOf).toList());
                var cells =
                        new ArrayList<>(
                                List.of(
                                        worker.memberNumber() == null
                                                ? Integer.toString(worker.rank())
                                                : "  "
                                                        + worker.rank()
                                                        + " (m"
                                                        + worker.memberNumber()
                                                        + ")",
                                        worker.node(),
                                        gpus.isEmpty() ? "-" : gpus,
                                        worker.state(),
                                        Objects.toString(worker.exitCode(), "-"),
                                        Cells.text(worker.message())));
                Optional.ofNullable(worker.role()).ifPresent(role -> cells.add(1, role));
                table.row(cells);
            }
            table.print(session.out(), session.ink(), 0);
        }

        /// Prints how many workers are in each state.
        ///
        /// @return some of each kind, the rarest first: a failed rank is usually one of those
        private List<JobStatus.Worker> summarize(List<JobStatus.Worker> workers) {
            Map<String, List<JobStatus.Worker>> kinds = new TreeMap<>();
            workers.forEach(one ->
                    kinds.computeIfAbsent(
                                    one.state()
                                            + (one.exitCode() == null
                                                    ? ""
                                                    : " with " + one.exitCode()),
                                    _ -> new ArrayList<>())
                            .add(one));
            var counts = new StringJoiner(", ");
            kinds.forEach((kind, some) -> counts.add(some.size() + " " + kind));
            session.out().printf("  %s; -o wide lists all%n", counts);
            return kinds.values().stream()
                    .sorted(Comparator.comparingInt(List::size))
                    .flatMap(some -> some.stream().limit(MAX_RANKS / 8))
                    .limit(MAX_RANKS)
                    .toList();
        }

        private String nodes(JobStatus status) {
            if (status.nodeCount() <= MAX_RANKS || wide) {
                return JobListColumn.nodes(status);
            }
            String list = HostList.of(status.nodes().stream().sorted().toList());
            return status.nodeCount()
                    + ": "
                    + (list.length() > MAX_NODE_CHARS
                            ? list.substring(0, MAX_NODE_CHARS) + "..."
                            : list);
        }

        void attempts(List<JobStatus.Attempt> attempts) {
            if (attempts.size() < 2) {
                return;
            }
            section("Attempts");
            for (JobStatus.Attempt attempt : attempts) {
                session.out()
                        .printf(
                                "  %s  started %s  %s%s%n",
                                attempt.number(),
                                Cells.time(attempt.startedAt()),
                                Objects.toString(attempt.cause(), "running"),
                                attempt.message().isEmpty()
                                        ? ""
                                        : ": " + Table.printable(attempt.message()));
            }
        }

        void checkpoints(List<JobStatus.CheckpointOutcome> reports) {
            if (reports.isEmpty()) {
                return;
            }
            section("Checkpoints");
            for (JobStatus.CheckpointOutcome report : reports) {
                session.out()
                        .printf(
                                "  %s  %s%n",
                                Cells.time(report.at()), CheckpointText.report(report));
            }
        }

        void events(List<ClusterEvent> events) {
            if (events.isEmpty()) {
                return;
            }
            // The events of a restart would push the choice out of the last ones.
            events.reversed().stream()
                    .filter(event -> event.type().equals("RecoveryChosen"))
                    .findFirst()
                    .ifPresent(event -> {
                        section("Recovery");
                        session.out()
                                .printf(
                                        "  %s  %s%n",
                                        Cells.time(event.time()), Table.printable(event.message()));
                    });
            section("Events");
            for (ClusterEvent event :
                    events.subList(Math.max(0, events.size() - MAX_EVENTS), events.size())) {
                session.out()
                        .printf(
                                "  %s  %s%s%n",
                                Cells.time(event.time()),
                                event.message(),
                                event.decision() == null
                                        ? ""
                                        : "  (decision " + event.decision() + ")");
            }
        }

        void log(Jobs jobs, String id, JobStatus status) {
            if (JobWatch.lastError(jobs, id, status).orElse(null) instanceof LastError error
                    && !error.lastLines().isEmpty()) {
                section(
                        "End of the log (job %s, attempt %s, rank %s)"
                                .formatted(
                                        JobColumns.name(
                                                jobs.get(Long.toString(error.job())).value()),
                                        error.attempt(),
                                        error.rank()));
                if (error.line() != null && !error.lastLines().contains(error.line())) {
                    session.out().printf("  %s%n  ...%n", error.line());
                }
                error.lastLines().forEach(line -> session.out().println("  " + line));
            }
        }

        private void gpuUse(GpuUse use) {
            var parts = new StringJoiner(", ");
            if (use.idleGpuHours() != null) {
                parts.add(
                        String.format(
                                Locale.ROOT,
                                "%.3f of %.3f GPU-hours idle",
                                use.idleGpuHours(),
                                use.measuredGpuHours()));
            }
            if (use.measuredEnergyKwh() != null) {
                parts.add(String.format(Locale.ROOT, "%.3f kWh", use.measuredEnergyKwh()));
            }
            line("measured", parts.toString());
            line("warning", Objects.requireNonNullElse(use.idleWarning(), ""));
        }

        private void line(String name, @Nullable Object value) {
            if (!Cells.text(value).isEmpty()) {
                session.out().printf("  %-10s %s%n", name, value);
            }
        }

        private static String cost(@Nullable JobCost cost) {
            if (cost == null || cost.gpuHours() == 0) {
                return "";
            }
            Double rate = cost.dollarsPerHour();
            return CellText.dollars(cost.dollars())
                    + (rate == null || rate == 0
                            ? ""
                            : ", now " + CellText.dollars(rate) + " an hour")
                    + String.format(
                            Locale.ROOT,
                            " (%.3f GPU-hours, about %.3f kWh",
                            cost.gpuHours(),
                            cost.energyKwh())
                    + (cost.carbonKg() == null
                            ? ")"
                            : String.format(Locale.ROOT, ", %.3f kg CO2)", cost.carbonKg()));
        }

        private static String workload(JobSpecification.Workload workload) {
            return switch (workload.type()) {
                case "exec" -> String.join(" ", Cells.items(workload.argv()));
                case "script" -> firstLine(Cells.text(workload.text()));
                default ->
                        workload.executor()
                                + " "
                                + labels(
                                        Objects.requireNonNullElse(
                                                workload.parameters(), Map.of()));
            };
        }

        private static String firstLine(String script) {
            List<String> lines = script.strip().lines().toList();
            return lines.size() > 1
                    ? "%s  (line 1 of %d)".formatted(lines.getFirst(), lines.size())
                    : script.strip();
        }

        private static String labels(Map<String, String> labels) {
            return String.join(
                    ", ",
                    labels.entrySet().stream()
                            .filter(label ->
                                    !List.of(
                                                    WorkerRetries.LABEL,
                                                    WholeNodes.LABEL,
                                                    Interactive.INPUT,
                                                    JobFiles.RELATIVE_WORKDIR)
                                            .contains(label.getKey()))
                            .map(label -> label.getKey() + "=" + label.getValue())
                            .toList());
        }
    }
}
