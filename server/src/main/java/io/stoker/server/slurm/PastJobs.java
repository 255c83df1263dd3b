package io.stoker.server.slurm;

import io.stoker.model.JobImage;
import io.stoker.server.history.Gap;
import io.stoker.server.history.JobColumn;
import io.stoker.server.history.JobQuery;
import io.stoker.server.port.ScriptCommands;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Suggestions;
import io.stoker.spec.sbatch.SlurmTimes;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// `sacct`: jobs that ended, and those that did not yet.
///
/// @param now epoch milliseconds
record PastJobs(Views views, long now) {
    private static final String USUAL = "JobID,JobName,Partition,Account,AllocCPUS,State,ExitCode";
    private static final int MAX_CHARS = 32 << 20;
    private static final String BRIEF = "JobID,State,ExitCode";
    private static final String LONG =
            "JobID,JobIDRaw,JobName,Partition,MaxRSS,AveRSS,AveCPU,NTasks,AllocCPUS,Elapsed,State,ExitCode,ReqMem,ReqTRES,AllocTRES";

    /// A column.
    ///
    /// @param width characters, as `sacct` has them
    /// @param left whether its values stand left
    private record Column(String name, int width, boolean left) {}

    /// {@return what `sacct` prints}
    ///
    /// @param options by their long names
    /// @param user who asks: without other wishes his own jobs are shown
    /// @throws IllegalArgumentException that says what is wrong with the options
    ScriptCommands.Reply answer(Map<String, String> options, String user) {
        String text = text(options, user);
        long from = time(options, "starttime").orElse(midnight());
        String gaps =
                options.containsKey("jobs")
                        ? ""
                        : views.olderJobs()
                                .flatMap(history ->
                                        Gap.describe(
                                                history.gaps(
                                                        from,
                                                        time(options, "endtime").orElse(now))))
                                .map(note -> "sacct: warning: " + note + "\n")
                                .orElse("");
        return new ScriptCommands.Reply.Answer(0, text, gaps);
    }

    private String text(Map<String, String> options, String user) {
        Map<String, Function<JobImage, String>> fields =
                new AccountingFields(views, now, options).all();
        if (options.containsKey("helpformat")) {
            return String.join("\n", fields.keySet()) + "\n";
        }
        String format =
                options.getOrDefault(
                        "format",
                        options.containsKey("brief")
                                ? BRIEF
                                : options.containsKey("long") ? LONG : USUAL);
        List<Column> columns = columns(format, List.copyOf(fields.keySet()));
        Stream<List<String>> lines =
                chosen(options, user)
                        .map(job ->
                                columns.stream()
                                        .map(column ->
                                                fields.getOrDefault(column.name(), _ -> "")
                                                        .apply(job))
                                        .map(SlurmWords::printable)
                                        .toList());
        boolean header = !options.containsKey("noheader");
        boolean parsable = options.containsKey("parsable") || options.containsKey("parsable2");
        return parsable ? parsable(options, columns, lines, header) : table(columns, lines, header);
    }

    private static String parsable(
            Map<String, String> options,
            List<Column> columns,
            Stream<List<String>> lines,
            boolean header) {
        String between = options.getOrDefault("delimiter", "|");
        String end = options.containsKey("parsable") ? between + "\n" : "\n";
        StringBuilder text = new StringBuilder();
        if (header) {
            text.append(String.join(between, columns.stream().map(Column::name).toList()))
                    .append(end);
        }
        lines.forEach(line -> withRoom(text).append(String.join(between, line)).append(end));
        return text.toString();
    }

    private static String table(List<Column> columns, Stream<List<String>> lines, boolean header) {
        StringBuilder text = new StringBuilder();
        if (header) {
            line(columns, columns.stream().map(Column::name).toList(), text);
            line(
                    columns,
                    columns.stream().map(column -> "-".repeat(column.width())).toList(),
                    text);
        }
        lines.forEach(line -> line(columns, line, text));
        return text.toString();
    }

    private static void line(List<Column> columns, List<String> values, StringBuilder text) {
        for (int i = 0; i < columns.size(); i++) {
            int width = columns.get(i).width();
            String value = values.get(i);
            // What does not fit ends with a plus.
            String cut = value.length() > width ? value.substring(0, width - 1) + "+" : value;
            String pad = " ".repeat(width - cut.length());
            withRoom(text).append(columns.get(i).left() ? cut + pad : pad + cut).append(' ');
        }
        text.append('\n');
    }

    private static List<Column> columns(String format, List<String> known) {
        List<Column> columns = new ArrayList<>();
        for (String word :
                format.equalsIgnoreCase("ALL") ? known : List.of(format.strip().split("[,\\s]+"))) {
            String[] parts = word.strip().split("%", 2);
            String name =
                    known.stream()
                            // Slurm takes the first field that begins with the word, after an exact
                            // match.
                            .filter(one ->
                                    !parts[0].isEmpty()
                                            && one.regionMatches(
                                                    true, 0, parts[0], 0, parts[0].length()))
                            .min(Comparator.comparing(one -> !one.equalsIgnoreCase(parts[0])))
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "Invalid field requested: \"%s\"%s"
                                                    .formatted(
                                                            parts[0],
                                                            Suggestions.nearest(parts[0], known)
                                                                    .map(near ->
                                                                            "; did you mean "
                                                                                    + near
                                                                                    + "?")
                                                                    .orElse(""))));
            String width = parts.length > 1 ? parts[1] : "";
            boolean id = name.startsWith("JobID");
            int usual =
                    id
                            ? 12
                            : name.equals("ExitCode")
                                    ? 8
                                    : name.matches("Start|End|Submit|Eligible")
                                            ? 19
                                            : name.equals("NodeList") ? 15 : 10;
            boolean given = width.matches("-?[1-9]\\d{0,3}");
            columns.add(
                    new Column(
                            name,
                            given ? Math.abs(Integer.parseInt(width)) : usual,
                            id && !given || width.startsWith("-")));
        }
        return columns;
    }

    private Stream<JobImage> chosen(Map<String, String> options, String user) {
        boolean named = options.containsKey("jobs");
        long from = time(options, "starttime").orElse(named ? 0 : midnight());
        long to = time(options, "endtime").orElse(now);
        boolean anyUser =
                named
                        || options.containsKey("allusers")
                        || options.containsKey("user")
                        || user.equals("root");
        var ids = new JobIds(views);
        Stream<JobImage> jobs =
                named
                        ? ids.rowsWithHistory(
                                JobIds.split(List.of(options.getOrDefault("jobs", ""))))
                        : ids.withHistory(
                                        views.jobs(),
                                        stored(options, anyUser ? "" : user).since(from).until(to))
                                .filter(SlurmWords::stillOne);
        jobs =
                jobs.filter(job -> anyUser || job.spec().user().equalsIgnoreCase(user))
                        .filter(job -> job.submittedAt() <= to)
                        .filter(job -> job.finishedAt() == 0 || job.finishedAt() >= from)
                        .filter(filter(options, user, from, to));
        return options.containsKey("array") ? jobs.flatMap(ids::tasks) : jobs;
    }

    /// Narrows what is read from the history; the filters below decide.
    private static JobQuery stored(Map<String, String> options, String onlyUser) {
        List<String> users =
                onlyUser.isEmpty() ? JobFilter.list(options, "user") : List.of(onlyUser);
        return users.size() == 1
                ? JobQuery.ALL.is(JobColumn.USER_NAME, users.getFirst(), true)
                : JobQuery.ALL;
    }

    /// With a time window, `--state` means the state during that time.
    private Predicate<JobImage> filter(
            Map<String, String> options, String user, long from, long to) {
        var filter = new JobFilter(views, options, user);
        boolean closed = options.containsKey("endtime");
        if (!filter.namesStates() || !closed && !options.containsKey("starttime")) {
            return filter;
        }
        List<String> states = JobFilter.list(options, "state");
        boolean running = states.contains("r") || states.contains("running");
        boolean pending = states.contains("pd") || states.contains("pending");
        JobFilter others = filter.without("state");
        long until = closed ? to : from;
        return job -> {
            long startedAt = job.firstStartedAt();
            boolean ran = startedAt != 0 && startedAt <= until;
            boolean waited = job.submittedAt() <= until && (startedAt == 0 || startedAt >= from);
            return running && ran || pending && waited
                    ? others.test(job)
                    : job.finishedAt() <= to
                            && filter.test(job)
                            && (!closed || job.finishedAt() != 0 || to >= now);
        };
    }

    private Optional<Long> time(Map<String, String> options, String name) {
        return Optional.ofNullable(options.get(name))
                .map(text ->
                        SlurmTimes.past(text, now, ZoneId.systemDefault())
                                .orElseThrow(() ->
                                        new IllegalArgumentException(
                                                "--%s: expected %s, found %s"
                                                        .formatted(name, SlurmTimes.POINT, text))));
    }

    private long midnight() {
        ZoneId zone = ZoneId.systemDefault();
        return Instant.ofEpochMilli(now)
                .atZone(zone)
                .toLocalDate()
                .atStartOfDay(zone)
                .toInstant()
                .toEpochMilli();
    }

    private static StringBuilder withRoom(StringBuilder text) {
        if (text.length() > MAX_CHARS) {
            throw new IllegalArgumentException(
                    "expected at most 32 MiB of output, found more; narrow the list with --starttime, --user or --format");
        }
        return text;
    }
}
