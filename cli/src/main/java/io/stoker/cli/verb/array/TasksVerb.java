package io.stoker.cli.verb.array;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.array.TaskSummary;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Items;
import io.stoker.client.StokerClient;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker tasks`: the results of a sweep as one table.
public final class TasksVerb extends NamedVerb {
    private static final int MAX_METRICS = 64;

    public TasksVerb() {
        super(
                "tasks",
                Group.JOBS,
                "List an array's tasks with their values and last metrics.",
                List.of(
                        "stoker tasks 12",
                        "stoker tasks 12 --sort loss --limit 3",
                        "stoker tasks 12 -o csv > sweep.csv"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "ARRAY", JobNames.HELP + ".");
        Options.text(
                spec,
                "METRIC",
                "Lowest first, or highest first with --sort=-METRIC; NaN and missing values come last.",
                "--sort");
        Options.text(spec, "N", "At most N tasks (default 10000).", "--limit");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        int limit = arguments.whole("--limit", 1, 1_000_000).orElse(10_000L).intValue();
        String word = arguments.only("array id or name");
        StokerClient client = Servers.client(arguments, session);
        String id = new JobNames(client, session).one(word, JobNames.Match.NEWEST);
        Items<TaskSummary> tasks =
                arguments
                        .text("--sort")
                        .map(key ->
                                TaskOrder.first(
                                        client.jobs().tasks(id, Integer.MAX_VALUE), key, limit))
                        .orElseGet(() -> client.jobs().tasks(id, limit));
        List<Listing.Column<TaskSummary>> columns = new ArrayList<>();
        columns.add(right("ID", TaskSummary::name));
        columns.add(left("STATE", TaskSummary::state).painted(session.ink()::state));
        if (tasks.values().stream().anyMatch(TaskSummary::best)) {
            columns.add(left("BEST", task -> task.best() ? "best" : null));
        }
        columns.add(right("EXIT", TaskSummary::exitCode));
        tasks.values().stream()
                .flatMap(task -> task.values().keySet().stream())
                .distinct()
                .forEach(name ->
                        columns.add(
                                left(
                                        title("value:", name, columns),
                                        task -> task.values().get(name))));
        columns.add(right("STEP", TaskSummary::step));
        List<String> metrics =
                tasks.values().stream()
                        .flatMap(task -> task.metrics().keySet().stream())
                        .distinct()
                        .sorted()
                        .toList();
        metrics.stream()
                .limit(MAX_METRICS)
                .forEach(name ->
                        columns.add(
                                right(
                                        title("metric:", name, columns),
                                        task -> metric(task, name))));
        new Listing<>("job", TaskSummary::name, columns)
                .print(session, Listing.format(arguments), tasks);
        if (metrics.size() > MAX_METRICS) {
            session.say(
                    "note: a table has at most %d metrics; -o json has all".formatted(MAX_METRICS));
        }
        return ExitCode.OK;
    }

    /// CSV has titles in lower case, so the value `LR` and the metric `lr` would share one.
    private static String title(
            String prefix, String name, List<Listing.Column<TaskSummary>> columns) {
        return name.equalsIgnoreCase("step")
                        || columns.stream()
                                .anyMatch(column -> column.title().equalsIgnoreCase(name))
                ? title(prefix, prefix + name, columns)
                : name;
    }

    private static @Nullable String metric(TaskSummary task, String name) {
        Double value = task.metrics().get(name);
        if (value == null) {
            return task.metrics().containsKey(name) ? "NaN" : null;
        }
        return number(value);
    }

    static String number(double value) {
        BigDecimal number = BigDecimal.valueOf(value).stripTrailingZeros();
        return Math.abs(number.scale()) > 20 ? number.toString() : number.toPlainString();
    }
}
