package io.stoker.model.feature;

import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The shell texts of a job: `run` and `setup`. Each runs under `bash -e -o pipefail`, unless its
/// first line names an interpreter.
public final class ShellTexts {
    /// What stands between the options of `map` and its text.
    private static final List<String> BEFORE_MAPPED = List.of("--", "/bin/sh", "-c");

    private static final Pattern ECHO_WITH_ESCAPE = Pattern.compile("echo [^\\n]{0,1000}\\\\\\S");

    private ShellTexts() {}

    /// {@return whether a text of the job leaves the choice of its shell to Stoker}
    public static boolean anyWithoutInterpreter(JobSpec job) {
        return Stream.concat(run(job.workload()).stream(), SetupCommand.of(job).stream())
                .anyMatch(text -> !text.startsWith("#!"));
    }

    /// {@return the key whose text has a byte order mark, or a first line that ends in CRLF}
    public static Optional<String> fromWindows(JobSpec job) {
        return RoleJobs.refusal(job, ShellTexts::markedText);
    }

    private static Optional<String> markedText(JobSpec job) {
        Predicate<String> marked =
                text ->
                        text.startsWith("\uFEFF")
                                || text.startsWith("\r\n", text.indexOf('\n') - 1);
        return run(job.workload())
                .filter(marked)
                .map(_ -> "run")
                .or(() -> SetupCommand.of(job).filter(marked).map(_ -> "setup"));
    }

    /// {@return the index of the text in the command of a job with `map`; none for a `run` list}
    public static OptionalInt mappedText(Workload.Exec exec) {
        List<String> argv = exec.argv();
        if (!argv.getFirst().equals(JobFeature.MAP_PROGRAM)) {
            return OptionalInt.empty();
        }
        int before = Collections.indexOfSubList(argv, BEFORE_MAPPED);
        int at = before + BEFORE_MAPPED.size();
        return before >= 0 && at + 1 < argv.size() && argv.get(at + 1).equals("sh")
                ? OptionalInt.of(at)
                : OptionalInt.empty();
    }

    private static Optional<String> run(Workload workload) {
        return switch (workload) {
            case Workload.Script script -> Optional.of(script.text());
            case Workload.Exec exec ->
                    mappedText(exec).stream().mapToObj(exec.argv()::get).findFirst();
            case Workload.Builtin _ -> Optional.empty();
        };
    }

    /// {@return a job of 0.5.0 or earlier with first lines that keep its rules} Its `run` went on
    /// after a failure, and its `setup` did not. Journals replay this, so it never changes.
    public static JobSpec migrated(JobSpec old) {
        JobSpec job = old;
        Optional<String> run = run(old.workload()).filter(text -> !text.startsWith("#!"));
        if (run.isPresent() && !run.get().equals(JobFeature.BATCH_SCRIPT)) {
            job = job.withWorkload(withText(old.workload(), inBash("#!/bin/bash\n", run.get())));
        }
        Optional<String> setup = SetupCommand.of(old);
        if (setup.isPresent()) {
            var variables = new TreeMap<>(old.environment());
            variables.put(
                    SetupCommand.VARIABLE,
                    setup.get().startsWith("#!/bin/sh")
                            ? "#!/bin/sh -e\n" + setup.get()
                            : inBash("#!/bin/bash -e\n", setup.get()));
            job = job.withEnvironment(variables);
        }
        return job;
    }

    /// The `echo` of those releases expanded backslashes.
    private static String inBash(String firstLine, String text) {
        boolean escapes = ECHO_WITH_ESCAPE.matcher(text).find();
        return firstLine + (escapes ? "shopt -s xpg_echo 2>/dev/null || :\n" : "") + text;
    }

    private static Workload withText(Workload workload, String text) {
        return switch (workload) {
            case Workload.Script script -> new Workload.Script(text, script.arguments());
            case Workload.Exec exec -> {
                List<String> argv = new ArrayList<>(exec.argv());
                argv.set(mappedText(exec).orElseThrow(), text);
                yield new Workload.Exec(argv);
            }
            case Workload.Builtin _ -> workload;
        };
    }
}
