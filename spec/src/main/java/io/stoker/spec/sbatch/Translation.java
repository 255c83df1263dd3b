package io.stoker.spec.sbatch;

import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The options that count, and the job file, notes and problems that come of them. What no special
/// note was made of gets the one of the option's own row.
final class Translation {

    /// Options of which a later one takes the place of an earlier one.
    private static final List<List<String>> RIVALS =
            List.of(List.of("mem", "mem-per-cpu", "mem-per-gpu"), List.of("requeue", "no-requeue"));

    private static final Pattern PER_TASK = Pattern.compile("(?:gres[/:])?(cpu|gpu)[:=](.+)");

    private final Map<String, GivenOption> given = new LinkedHashMap<>();
    private final Map<String, Note> notes = new HashMap<>();
    private final List<String> problems = new ArrayList<>();
    private final JobTree job = new JobTree();

    JobTree job() {
        return job;
    }

    List<String> problems() {
        return problems;
    }

    /// Adds options that win over those before.
    void add(List<GivenOption> more) {
        for (GivenOption option : more) {
            String name = option.option().name();
            if (name.equals("tres-per-task")) {
                addPerTask(option);
                continue;
            }
            // Tools pass on the name that `sacctmgr` gave them.
            if (name.equals("clusters") && option.value().matches("stoker|all")) {
                continue;
            }
            RIVALS.stream()
                    .filter(group -> group.contains(name))
                    .forEach(given.keySet()::removeAll);
            GivenOption before = given.remove(name);
            String value =
                    before == null
                            ? option.value()
                            : ContainerOptions.repeated(name, before.value(), option.value());
            given.put(name, new GivenOption(option.option(), value, option.origin()));
        }
    }

    /// {@return the value of each option, by its long name}
    Map<String, String> values() {
        Map<String, String> values = new HashMap<>();
        given.forEach((name, option) -> values.put(name, option.value()));
        return values;
    }

    private void addPerTask(GivenOption option) {
        try {
            add(perTask(option));
        } catch (Misuse misuse) {
            problems.add(misuse.words());
        }
    }

    /// {@return `--tres-per-task` as `--cpus-per-task` and `--gpus-per-task`}
    static List<GivenOption> perTask(GivenOption option) throws Misuse {
        List<GivenOption> options = new ArrayList<>();
        for (String part : option.value().split(",")) {
            Matcher resource = PER_TASK.matcher(part);
            if (!resource.matches()) {
                throw Misuse.of(option, "cores and GPUs, such as cpu=4,gres/gpu=1");
            }
            String count = resource.group(2).replace('=', ':');
            SbatchOptions.all().stream()
                    .filter(one -> one.name().equals(resource.group(1) + "s-per-task"))
                    .forEach(one -> options.add(new GivenOption(one, count, option.origin())));
        }
        return options;
    }

    boolean has(String name) {
        return given.containsKey(name);
    }

    Optional<GivenOption> option(String name) {
        return Optional.ofNullable(given.get(name));
    }

    /// {@return the option's value, empty when it was not given}
    Optional<String> text(String name) {
        return option(name).map(GivenOption::value);
    }

    /// {@return the option's value as a whole number; 0 when it was not given, or is wrong and so
    /// told}
    long whole(String name) {
        Optional<GivenOption> option = option(name);
        if (option.isEmpty()) {
            return 0;
        }
        String value = option.get().value();
        if (!value.matches("\\d{1,7}") || Long.parseLong(value) == 0) {
            wrong(option.get(), "a whole number from 1 up");
            return 0;
        }
        return Long.parseLong(value);
    }

    /// {@return the option's value as a size in MiB; empty when it was not given, or is wrong and
    /// so told}
    OptionalLong mebibytes(String name) {
        Optional<GivenOption> option = option(name);
        if (option.isEmpty()) {
            return OptionalLong.empty();
        }
        OptionalLong size = Quantities.memoryMib(option.get().value());
        if (size.isEmpty()) {
            wrong(option.get(), "a size such as 64G");
        }
        return size;
    }

    void wrong(GivenOption option, String expected) {
        problems.add(Misuse.of(option, expected).words());
    }

    void problem(GivenOption option, String message) {
        problems.add("%s: --%s: %s".formatted(option.origin(), option.option().name(), message));
    }

    /// Sets a key of the job file.
    void put(GivenOption by, Tree value, String... path) {
        job.put(by.origin(), value, path);
    }

    /// Sets a key to an option's value as it stands.
    void same(String name, String... path) {
        option(name).ifPresent(option -> put(option, JobTree.text(option.value()), path));
    }

    /// Says that the nearest thing is asked for, and how it differs.
    void approximated(String name, String becomes) {
        option(name)
                .ifPresent(option ->
                        notes.put(
                                name,
                                new Note(
                                        Fate.APPROXIMATED,
                                        option.origin(),
                                        option.text(),
                                        becomes)));
    }

    /// Says the same, and has it printed at the submission.
    void warn(String name, String becomes) {
        option(name)
                .ifPresent(option ->
                        notes.put(name, Note.warning(option.origin(), option.text(), becomes)));
    }

    /// {@return what became of each option, in the order they were given}
    ///
    /// @param lenient whether what would be refused is left out
    List<Note> notes(boolean lenient) {
        List<Note> all = new ArrayList<>();
        for (GivenOption option : given.values()) {
            SbatchOption known = option.option();
            if (known.fate() == Fate.REFUSED && !lenient && !notes.containsKey(known.name())) {
                problem(option, "not supported; " + known.becomes());
            }
            Note usual = new Note(known.fate(), option.origin(), option.text(), known.becomes());
            all.add(notes.getOrDefault(known.name(), usual));
        }
        return all;
    }
}
