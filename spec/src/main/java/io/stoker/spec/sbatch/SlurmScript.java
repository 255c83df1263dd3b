package io.stoker.spec.sbatch;

import io.stoker.model.text.Plural;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.PathFields;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.text.PathText;
import io.stoker.spec.text.Umask;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Reads a script that was written for `sbatch`, with its options, as a job file.
///
/// Options in the environment (`SBATCH_PARTITION`) win over those in the script, the command line
/// wins over both, and `#STOKER key=value` lines set keys of the job file after all of them.
public final class SlurmScript {

    /// Longest script: its text travels in the job.
    public static final int MAX_BYTES = 256 << 10;

    /// Where `sbatch` puts the output of a script that does not say.
    public static final String USUAL_OUTPUT = "slurm-%j.out";

    private static final Map<String, String> SAME_KEY =
            Map.of(
                    "nodes",
                    "workers",
                    "ranksPerNode",
                    "ranksPerWorker",
                    "faultTolerance",
                    "retries");

    private final Submission submission;
    private String text;
    private final Translation all = new Translation();
    private final List<String> problems = all.problems();
    private final List<Note> more = new ArrayList<>();
    private final Set<String> inherited = new TreeSet<>();

    private SlurmScript(Submission submission) {
        this.submission = submission;
        this.text = submission.text();
    }

    /// What is submitted, and where.
    ///
    /// @param text of the script; empty beside `--wrap`, which gives a command in its place
    /// @param name of its file, which names the job when nothing else does
    /// @param arguments of the script
    /// @param options of `sbatch`, as words
    /// @param output the file for its output when it names none, such as `slurm-%j.out`; empty for
    ///   none
    /// @param environment of whoever submits
    /// @param directory where it is submitted
    /// @param now epoch milliseconds that times count from
    /// @param zone whose clocks are meant; Java searches every jar before it gives the first zone
    /// @param lenient whether what is not known or not supported is left out
    public record Submission(
            String text,
            String name,
            List<String> arguments,
            List<String> options,
            String output,
            Map<String, String> environment,
            String directory,
            long now,
            Supplier<ZoneId> zone,
            boolean lenient) {}

    /// What came of a script.
    public sealed interface Result {}

    /// A job file that is valid in itself.
    ///
    /// @param notes what became of each option
    public record Job(Tree.Entries file, List<Note> notes, Manner manner) implements Result {

        /// {@return how many options are not done as they were asked, and a line for each warning;
        /// empty when all are}
        ///
        /// @param name of the script's file
        public Optional<String> differences(String name) {
            long near = count(Fate.APPROXIMATED);
            long ignored = count(Fate.IGNORED);
            String warnings =
                    notes.stream()
                            .filter(Note::warns)
                            .map(note ->
                                    "\n  %s: %s: %s"
                                            .formatted(note.origin(), note.what(), note.becomes()))
                            .collect(Collectors.joining());
            return near + ignored == 0
                    ? Optional.empty()
                    : Optional.of(
                            "%s approximated, %d ignored: `stoker submit --explain %s` lists them"
                                            .formatted(Plural.of(near, "option"), ignored, name)
                                    + warnings);
        }

        private long count(Fate fate) {
            return notes.stream().filter(note -> note.fate() == fate).count();
        }
    }

    /// Everything that is wrong; never empty.
    public record Refused(List<String> problems) implements Result {}

    /// {@return the words behind the options of an `sbatch`: a script's name and its arguments}
    ///
    /// @throws Misuse when an option lacks its value
    public static List<String> behindOptions(List<String> words) throws Misuse {
        List<Word> rest = OptionWords.read(Word.of(words, "command line"), false).rest();
        return rest.stream().map(Word::text).toList();
    }

    /// {@return whether the words hold a command in place of a script}
    ///
    /// @throws Misuse when an option lacks its value
    public static boolean wraps(List<String> words) throws Misuse {
        return wrapped(OptionWords.read(Word.of(words, "command line"), false)).isPresent();
    }

    private static Optional<String> wrapped(OptionWords.Read read) {
        return read.given().stream()
                .filter(given -> given.option().name().equals("wrap"))
                .map(GivenOption::value)
                .reduce((_, last) -> last);
    }

    /// {@return a value of `--dependency` as a job file has it} A number alone means `afterany`.
    public static String dependencies(String value) {
        return value.replace("afterburstbuffer", "afterany")
                .replaceAll("(^|[,?])(?=\\d)", "$1afterany:");
    }

    /// {@return the script as a job, or what is wrong with it}
    public static Result read(Submission submission) {
        return new SlurmScript(submission).read();
    }

    private Result read() {
        try {
            OptionWords.Read line =
                    OptionWords.read(Word.of(submission.options(), "command line"), false);
            if (text.isEmpty() && wrapped(line).isPresent()) {
                text = "#!/bin/sh\n" + wrapped(line).get() + "\n";
            }
            requireScript();
            ScriptHead head = ScriptHead.read(text);
            options(head, line);
            translate();
            container();
            for (Word word : head.stoker()) {
                stoker(word);
            }
            steps();
            new ScriptRules(all, submission.now(), submission.zone()).putExitCodes();
        } catch (Misuse misuse) {
            problems.add(misuse.words());
        }
        List<Note> notes = new ArrayList<>(all.notes(submission.lenient()));
        notes.addAll(more);
        Tree.Entries file = withPrivateNames(all.job().build());
        if (problems.isEmpty()) {
            check(file);
        }
        return problems.isEmpty() ? new Job(file, notes, manner()) : new Refused(problems);
    }

    private void requireScript() throws Misuse {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_BYTES) {
            throw new Misuse(
                    "expected a script of at most %d KiB, found %d KiB; keep data in a file of its own"
                            .formatted(MAX_BYTES >> 10, bytes >> 10));
        }
        String first = text.lines().findFirst().orElse("");
        if (!first.startsWith("#!")) {
            String program = submission.name().endsWith(".py") ? "python3" : "bash";
            throw new Misuse(
                    "line 1: expected #! and the program that runs the script, such as #!/bin/bash, found %s; put it there, or `stoker submit -- %s %s`"
                            .formatted(
                                    first.isBlank() ? "nothing" : shortened(first),
                                    program,
                                    submission.name()));
        }
        if (text.indexOf('\0') >= 0) {
            throw new Misuse("expected a script, found a file with NUL characters");
        }
        int end = text.indexOf('\n');
        if (end < 0 && text.indexOf('\r') >= 0) {
            throw new Misuse(
                    "line 1: expected lines that end as on Linux, found carriage returns (\\r) alone; `mac2unix` converts the file");
        }
        if (end > 0 && text.charAt(end - 1) == '\r') {
            throw new Misuse(
                    "line 1: expected lines that end as on Linux, found those of Windows (\\r\\n); `dos2unix` converts the file");
        }
    }

    private static String shortened(String line) {
        return line.length() <= 40 ? line : line.substring(0, 37) + "...";
    }

    private void options(ScriptHead head, OptionWords.Read commandLine) throws Misuse {
        for (List<Word> line : head.slurm()) {
            OptionWords.Read read = OptionWords.read(line, true);
            if (!read.rest().isEmpty()) {
                Word word = read.rest().getFirst();
                boolean parts = word.text().matches("hetjob|packjob");
                problems.add(
                        parts
                                ? word.origin()
                                        + ": for a heterogeneous job, use `roles` in a job file"
                                : "%s: expected an option such as --nodes=2, found %s"
                                        .formatted(word.origin(), word.text()));
            }
            add(read);
        }
        all.add(OptionWords.ofEnvironment(submission.environment()));
        add(commandLine);
        Optional<GivenOption> wrap = all.option("wrap");
        if (wrap.isPresent() && !submission.text().isEmpty()) {
            all.problem(wrap.get(), "cannot be combined with a script");
        }
        more.addAll(head.unread());
        for (int line : head.late()) {
            String why = "it stands behind the first command, where it is a comment";
            more.add(new Note(Fate.IGNORED, "line " + line, "#SBATCH", why));
        }
    }

    private void add(OptionWords.Read read) {
        all.add(read.given());
        for (OptionWords.Unknown unknown : read.unknown()) {
            if (submission.lenient()) {
                Word word = unknown.word();
                String why = "unknown" + unknown.hint();
                more.add(new Note(Fate.REFUSED, word.origin(), word.text(), why));
            } else {
                problems.add(unknown.message());
            }
        }
    }

    private void translate() {
        JobTree job = all.job();
        String name = submission.name();
        job.put("", JobTree.text(name.length() > 100 ? name.substring(0, 100) : name), "name");
        all.same("job-name", "name");
        ScriptRules rules = new ScriptRules(all, submission.now(), submission.zone());
        rules.put();
        GangSize.put(all);
        rules.putPlaces();
        rules.putStops();
        rules.putLabels();
        output();
        job.put("", JobTree.text(PathText.escaped(submission.directory())), "workdir");
        all.option("chdir")
                .ifPresent(option ->
                        all.put(
                                option,
                                JobTree.text(
                                        below(
                                                PathText.escaped(submission.directory()),
                                                path(option, Map.of()))),
                                "workdir"));
        environment();

        job.put("", JobTree.text("batch"), "launcher");
        job.put("", JobTree.text(text), "run");
        if (!submission.arguments().isEmpty()) {
            job.put("", JobTree.texts(submission.arguments()), "args");
        }
    }

    private void steps() {
        for (Note note :
                SrunLines.check(text, all.job().has("gpus") || all.job().has("wholeNodes"))) {
            boolean refused = note.fate() == Fate.REFUSED;
            if (refused && !submission.lenient()) {
                problems.add(
                        "%s: %s: not supported; %s"
                                .formatted(note.origin(), note.what(), note.becomes()));
            }
            if (refused) {
                all.job().put("", JobTree.text("1"), "env", SrunOptions.LENIENT);
            }
            more.add(note);
        }
    }

    private void container() throws Misuse {
        ContainerOptions options = ContainerOptions.of(all.values(), submission.environment());
        if (!options.values().isEmpty()) {
            all.job().put("", JobTree.text(options.encoded()), "env", ContainerOptions.VARIABLE);
        }
    }

    private void output() {
        all.option("open-mode")
                .filter(mode -> !mode.value().matches("[aAtT].*"))
                .ifPresent(mode -> all.wrong(mode, "append or truncate"));
        Optional<GivenOption> given = all.option("output");
        String usual =
                all.has("array") ? submission.output().replace("%j", "%A_%a") : submission.output();
        String file =
                given.map(option -> path(option, PathFields.IN_OUTPUT))
                        .orElse(usual)
                        .replaceFirst("(?i)^none$", "/dev/null");
        String errors =
                all.option("error")
                        .map(option -> path(option, PathFields.IN_OUTPUT))
                        .orElse("")
                        .replaceFirst("(?i)^none$", "/dev/null");
        boolean apart = !errors.isEmpty() && !errors.equals(file);
        if (apart) {
            GivenOption error = all.option("error").orElseThrow();
            if (!errors.matches("\\P{Cntrl}{1,4096}")) {
                all.wrong(error, "a name of one line and at most 4096 characters");
            }
            all.put(
                    error,
                    JobTree.text(errors.replace("$$", "$")),
                    "env",
                    OptionVariables.ERROR_FILE);
            file = file.isEmpty() ? "/dev/null" : file;
        } else if (file.isEmpty() || file.equals("/dev/null")) {
            return;
        }
        String origin = given.map(GivenOption::origin).orElse("");
        if (all.text("open-mode").orElse("").matches("[aA].*")) {
            all.job().put(origin, JobTree.text(file), "output", "file");
            all.job().put(origin, JobTree.truth(true), "output", "append");
        } else {
            all.job().put(origin, JobTree.text(file), "output");
        }
    }

    /// No shell reads a `#SBATCH` line, so its `~` and variables are replaced here.
    private String path(GivenOption option, Map<String, String> fields) {
        Map<String, String> variables = submission.environment();
        String path =
                PathText.expanded(option.value(), variables.getOrDefault("HOME", ""), variables);
        try {
            return PathText.escaped(PathText.plain(path, fields));
        } catch (IllegalArgumentException unset) {
            all.wrong(option, "a path whose ~ and variables have values where you submit");
            return "";
        }
    }

    private static String below(String directory, String path) {
        return path.startsWith("/") ? path : directory + "/" + path;
    }

    private void environment() {
        PassedOn passed = PassedOn.of(all.text("export").orElse("ALL"), submission.environment());
        Map<String, String> variables = new TreeMap<>(passed.variables());
        Map<String, String> ofOptions = OptionVariables.of(all, submission.directory());
        inherited.addAll(passed.variables().keySet());
        inherited.add(ShellFunctions.VARIABLE);
        inherited.removeAll(ofOptions.keySet());
        variables.putAll(ofOptions);
        Umask.in(submission.environment()).ifPresent(mask -> variables.put(Umask.VARIABLE, mask));
        ShellFunctions functions = passed.functions();
        if (!functions.text().isEmpty()) {
            variables.put(ShellFunctions.VARIABLE, functions.text());
        }
        variables.forEach((name, value) -> {
            if (!all.job().has("env", name)) {
                all.job().put("", JobTree.text(value), "env", name);
            }
        });
        // Lmod's `BASH_ENV` defines its functions again.
        if (!functions.leftOut().isEmpty() && !variables.containsKey("BASH_ENV")) {
            more.add(
                    Note.warning(
                            "environment",
                            String.join(", ", functions.leftOut()),
                            "not passed on: functions of your shell; define them in the script"));
        }
    }

    /// Comes after the `#STOKER` lines, which may replace `env` or add private names.
    private Tree.Entries withPrivateNames(Tree.Entries file) {
        inherited.retainAll(
                file.get("env").orElse(null) instanceof Tree.Entries env
                        ? env.values().stream().map(Tree.Entry::key).collect(Collectors.toSet())
                        : Set.of());
        if (inherited.isEmpty()) {
            return file;
        }
        List<Tree> names = new ArrayList<>(inherited.stream().map(JobTree::text).toList());
        file.get("privateEnv")
                .ifPresent(own ->
                        names.addAll(
                                own instanceof Tree.Items items ? items.values() : List.of(own)));
        all.job().put("", JobTree.items(names), "privateEnv");
        return all.job().build();
    }

    /// Sets a key of the job file, as `time.limit=2h` or `topology={required: rack}` says.
    private void stoker(Word word) throws Misuse {
        int equals = word.text().indexOf('=');
        String key = equals < 0 ? "" : word.text().substring(0, equals);
        if (key.isEmpty() || key.startsWith(".") || key.endsWith(".") || key.contains("..")) {
            throw new Misuse(
                    "%s: #STOKER: expected key=value, such as time.limit=2h, found %s"
                            .formatted(word.origin(), word.text()));
        }
        String[] path = key.split("\\.");
        path[0] = SAME_KEY.getOrDefault(path[0], path[0]);
        String value = word.text().substring(equals + 1);
        try {
            Tree tree = value.isEmpty() ? JobTree.text("") : Trees.read(value, Format.YAML);
            all.job().put(word.origin(), tree, path);
        } catch (MalformedException malformed) {
            throw new Misuse(
                    "%s: #STOKER: %s: %s"
                            .formatted(word.origin(), key, malformed.problem().message()));
        }
        more.add(
                new Note(
                        Fate.MAPPED,
                        word.origin(),
                        word.text(),
                        "`" + String.join(".", path) + "`"));
    }

    /// Jobs that are named by their task_id are known to the controller alone.
    private void check(Tree.Entries file) {
        AtomicLong someJob = new AtomicLong(Long.MAX_VALUE / 2);
        JobFile.Defaults defaults =
                new JobFile.Defaults(submission.now(), "unknown")
                        .withZone(() -> Optional.of(submission.zone().get()))
                        .withJobs(_ -> OptionalLong.of(someJob.getAndIncrement()));
        if (JobFile.parse(file, defaults) instanceof JobFile.Refused refused) {
            for (FileProblem problem : refused.problems()) {
                String origin = all.job().origin(problem.pointer());
                String at = origin.isEmpty() ? "" : origin + ": ";
                problems.add(at + problem.field() + ": " + problem.message());
            }
        }
    }

    private Manner manner() {
        return new Manner(
                all.has("wait"), all.has("parsable"), all.has("test-only"), all.has("quiet"));
    }
}
