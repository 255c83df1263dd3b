package io.stoker.server.slurm;

import io.stoker.model.JobImage;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Suggestions;
import io.stoker.spec.sbatch.SlurmTimes;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// `sacct`: jobs that ended, and those that did not yet.
///
/// @param now epoch milliseconds
record PastJobs(Views views, long now) {
    private static final String USUAL = "JobID,JobName,Partition,Account,AllocCPUS,State,ExitCode";
    private static final String BRIEF = "JobID,State,ExitCode";

    /// A column.
    ///
    /// @param width characters, as `sacct` has them
    /// @param left whether its values stand left
    private record Column(String name, int width, boolean left) {}

    /// {@return what `sacct` prints}
    ///
    /// @param options by their long names
    /// @param user who asks: without other wishes his own jobs are shown
    /// @param named the jobs that `--jobs` names
    /// @throws IllegalArgumentException that says what is wrong with the options
    String text(Map<String, String> options, String user, List<JobImage> named) {
        Map<String, Function<JobImage, String>> fields = fields();
        if (options.containsKey("helpformat")) {
            return String.join("\n", fields.keySet()) + "\n";
        }
        String format =
                options.getOrDefault("format", options.containsKey("brief") ? BRIEF : USUAL);
        List<Column> columns = columns(format, List.copyOf(fields.keySet()));
        List<List<String>> lines = new ArrayList<>();
        for (JobImage job : options.containsKey("jobs") ? named : chosen(options, user)) {
            lines.add(
                    columns.stream()
                            .map(column -> fields.getOrDefault(column.name(), _ -> "").apply(job))
                            .toList());
        }
        boolean header = !options.containsKey("noheader");
        boolean parsable = options.containsKey("parsable") || options.containsKey("parsable2");
        return parsable ? parsable(options, columns, lines, header) : table(columns, lines, header);
    }

    private static String parsable(
            Map<String, String> options,
            List<Column> columns,
            List<List<String>> lines,
            boolean header) {
        String between = options.getOrDefault("delimiter", "|");
        String end = options.containsKey("parsable") ? between + "\n" : "\n";
        StringBuilder text = new StringBuilder();
        if (header) {
            text.append(String.join(between, columns.stream().map(Column::name).toList()))
                    .append(end);
        }
        lines.forEach(line -> text.append(String.join(between, line)).append(end));
        return text.toString();
    }

    private static String table(List<Column> columns, List<List<String>> lines, boolean header) {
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
            text.append(columns.get(i).left() ? cut + pad : pad + cut).append(' ');
        }
        text.append('\n');
    }

    private static List<Column> columns(String format, List<String> known) {
        List<Column> columns = new ArrayList<>();
        for (String word : format.split(",")) {
            String[] parts = word.strip().split("%", 2);
            String name =
                    known.stream()
                            .filter(one -> one.equalsIgnoreCase(parts[0]))
                            .findFirst()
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
                                    : name.matches("Start|End|Submit") ? 19 : 10;
            boolean given = width.matches("-?[1-9]\\d{0,3}");
            columns.add(
                    new Column(
                            name,
                            given ? Math.abs(Integer.parseInt(width)) : usual,
                            id && !given || width.startsWith("-")));
        }
        return columns;
    }

    private List<JobImage> chosen(Map<String, String> options, String user) {
        long from = time(options, "starttime").orElse(midnight());
        long to = time(options, "endtime").orElse(now);
        List<String> users = words(options, "user").orElse(List.of(user.toLowerCase(Locale.ROOT)));
        boolean all =
                options.containsKey("allusers")
                        || !options.containsKey("user") && user.equals("root");
        Optional<List<String>> states = words(options, "state");
        Optional<List<String>> names = words(options, "name");
        Optional<List<String>> queues = words(options, "partition");
        return views.jobs().stream()
                .filter(SlurmWords::stillOne)
                .filter(job -> all || users.contains(job.spec().user().toLowerCase(Locale.ROOT)))
                .filter(job -> job.submittedAt() <= to)
                .filter(job -> job.finishedAt() == 0 || job.finishedAt() >= from)
                .filter(job -> holds(names, job.spec().name()))
                .filter(job -> holds(queues, job.spec().queue()))
                .filter(job ->
                        holds(states, SlurmWords.word(job.state()))
                                || holds(states, SlurmWords.letters(job.state())))
                .toList();
    }

    private static boolean holds(Optional<List<String>> wanted, String word) {
        return wanted.isEmpty() || wanted.get().contains(word.toLowerCase(Locale.ROOT));
    }

    private static Optional<List<String>> words(Map<String, String> options, String name) {
        return Optional.ofNullable(options.get(name))
                .map(text -> Arrays.asList(text.toLowerCase(Locale.ROOT).split(",")));
    }

    private Optional<Long> time(Map<String, String> options, String name) {
        return Optional.ofNullable(options.get(name))
                .map(text ->
                        SlurmTimes.at(text, now, ZoneId.systemDefault())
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

    private Map<String, Function<JobImage, String>> fields() {
        Map<String, Function<JobImage, String>> all = new LinkedHashMap<>();
        all.put("JobID", SlurmWords::id);
        all.put("JobIDRaw", job -> Long.toString(job.id()));
        all.put("JobName", job -> job.spec().name());
        all.put("User", job -> job.spec().user());
        all.put("Partition", job -> job.spec().queue());
        all.put("Account", job -> job.spec().labels().getOrDefault("account", job.spec().queue()));
        all.put("QOS", job -> job.spec().labels().getOrDefault("qos", "normal"));
        all.put("State", job -> SlurmWords.ending(job));
        all.put("ExitCode", job -> job.exitCode() + ":0");
        all.put("DerivedExitCode", job -> job.exitCode() + ":0");
        all.put("Submit", job -> SlurmWords.time(job.submittedAt()));
        all.put("Start", job -> SlurmWords.time(job.firstStartedAt()));
        all.put("End", job -> SlurmWords.time(job.finishedAt()));
        all.put("Elapsed", job -> elapsed(SlurmWords.ranMillis(job, now) / 1_000));
        all.put("ElapsedRaw", job -> Long.toString(SlurmWords.ranMillis(job, now) / 1_000));
        all.put("Timelimit", SlurmWords::limit);
        all.put("NNodes", job -> Integer.toString(job.spec().workers()));
        all.put("AllocNodes", job -> started(job, Integer.toString(job.spec().workers())));
        all.put("AllocCPUS", job -> started(job, Integer.toString(SlurmWords.cores(job))));
        all.put("NCPUS", job -> started(job, Integer.toString(SlurmWords.cores(job))));
        all.put("ReqCPUS", job -> Integer.toString(SlurmWords.cores(job)));
        all.put("ReqMem", job -> job.spec().worker().memoryMib() + "M");
        all.put("ReqTRES", PastJobs::resources);
        all.put("AllocTRES", job -> started(job, resources(job)));
        all.put("NodeList", job -> started(job, SlurmWords.nodes(job, views)));
        all.put("Priority", job -> Integer.toString(job.spec().priority()));
        all.put("Reason", job -> SlurmWords.reason(job, views));
        all.put("Restarts", job -> Integer.toString(Math.max(0, job.attemptCount() - 1)));
        all.put("WorkDir", job -> job.spec().workingDirectory().orElse(""));
        all.put("Cluster", _ -> "stoker");
        return all;
    }

    private static String started(JobImage job, String value) {
        boolean never = job.firstStartedAt() == 0;
        return never ? value.matches("\\d+") ? "0" : "None assigned" : value;
    }

    private static String resources(JobImage job) {
        return "cpu=%d,gres/gpu=%d,mem=%dM,node=%d"
                .formatted(
                        SlurmWords.cores(job),
                        job.spec().worker().gpus().count() * job.spec().workers(),
                        job.spec().worker().memoryMib() * job.spec().workers(),
                        job.spec().workers());
    }

    private static String elapsed(long seconds) {
        String clock =
                "%02d:%02d:%02d".formatted(seconds / 3_600 % 24, seconds / 60 % 60, seconds % 60);
        return seconds < 86_400 ? clock : seconds / 86_400 + "-" + clock;
    }
}
