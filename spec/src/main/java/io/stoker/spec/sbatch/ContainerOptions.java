package io.stoker.spec.sbatch;

import io.stoker.model.feature.JobFeature;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The `--container-*` options of `srun` and `sbatch`, as NVIDIA's Pyxis defines them.
///
/// @param values by the name behind `--container-`; a switch is `1` or `0`
public record ContainerOptions(SortedMap<String, String> values) {

    /// The job variable that holds [#encoded] for a batch script.
    public static final String VARIABLE = JobFeature.SCRIPT_CONTAINER.reservedNames().getFirst();

    /// Stands before the options in the words of a step. No such program exists, so an older agent
    /// fails instead of running the step outside of its container.
    public static final String PROGRAM = "stoker-container-needs-a-newer-agent";

    private static final List<String> TEXTS =
            List.of("image", "mounts", "workdir", "name", "env", "save");
    private static final List<String> SWITCHES =
            List.of(
                    "mount-home",
                    "remap-root",
                    "entrypoint",
                    "entrypoint-log",
                    "writable",
                    "readonly");
    private static final String MOUNT_FLAG =
            "ro|rw|r?bind|r?(private|slave|shared|unbindable)|(no)?(suid|dev|exec|atime)|relatime|nofail|silent"
                    + "|x-create=(auto|dir|file)|(size|mode)=\\d+[kmgKMG%]?";
    private static final int MAX_LENGTH = 16_384;
    private static final int MAX_MOUNTS = 128;

    /// One entry of `--container-mounts`.
    ///
    /// @param source a path, `tmpfs` or `umount`
    public record Mount(String source, String target, List<String> flags) {}

    /// {@return an option's value after it was given once more: lists add up}
    static String repeated(String option, String before, String value) {
        return option.matches("container-(mounts|env)") ? before + "," + value : value;
    }

    /// Reads options by their long names, and `PYXIS_CONTAINER_*` for those that are absent.
    public static ContainerOptions of(Map<String, String> options, Map<String, String> environment)
            throws Misuse {
        SortedMap<String, String> values = new TreeMap<>();
        for (String name : TEXTS) {
            String inherited = environment.getOrDefault(variable(name), "");
            if (options.containsKey("container-" + name) || !inherited.isEmpty()) {
                values.put(name, options.getOrDefault("container-" + name, inherited));
            }
        }
        for (String name : SWITCHES) {
            String inherited = environment.getOrDefault(variable(name), "");
            if (inherited.matches("(?i)1|y|yes|true|0|n|no|false")) {
                set(values, name, inherited.matches("(?i)[1yt].*"));
            }
        }
        for (String name : SWITCHES) {
            String opposite =
                    name.equals("writable") ? "container-readonly" : "no-container-" + name;
            boolean on = options.containsKey("container-" + name);
            if (on && options.containsKey(opposite)) {
                throw new Misuse(
                        "--container-%s: cannot be combined with --%s".formatted(name, opposite));
            }
            if (on || options.containsKey(opposite)) {
                set(values, name, on);
            }
        }
        return new ContainerOptions(values).checked();
    }

    private static void set(Map<String, String> values, String name, boolean on) {
        boolean inverse = name.equals("writable");
        values.put(inverse ? "readonly" : name, on != inverse ? "1" : "0");
    }

    private static String variable(String name) {
        return "PYXIS_CONTAINER_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /// Reads what [#encoded] wrote; an empty text has no options.
    public static ContainerOptions decode(String text) throws Misuse {
        SortedMap<String, String> values = new TreeMap<>();
        text.lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> values.put(pair[0], pair[1]));
        return new ContainerOptions(values).checked();
    }

    /// {@return a line `name=value` for each option}
    public String encoded() {
        return values.entrySet().stream()
                .map(one -> one.getKey() + "=" + one.getValue())
                .collect(Collectors.joining("\n"));
    }

    /// {@return the words of a step, behind [#PROGRAM] and the options if it has a container}
    ///
    /// @param script what the script exports; a step that names no container gets the script's
    ///   options
    public static List<String> stepWords(SrunOptions line, Map<String, String> script)
            throws Misuse {
        ContainerOptions own = of(line.options(), script);
        SortedMap<String, String> values =
                new TreeMap<>(decode(script.getOrDefault(VARIABLE, "")).values);
        values.remove("save");
        if (own.wanted()) {
            values.remove("name");
        }
        values.computeIfPresent("name", (_, name) -> name.split(":")[0]);
        own.values.forEach((name, value) ->
                values.merge(name, value, (a, b) -> repeated("container-" + name, a, b)));
        ContainerOptions all = new ContainerOptions(values);
        return all.wanted()
                ? Stream.concat(Stream.of(PROGRAM, all.encoded()), line.argv().stream()).toList()
                : line.argv();
    }

    /// Refuses a step outside the image of these options, whose paths are absolute.
    ///
    /// @param words from [#stepWords]
    /// @param directory where the step starts
    public void requireImageOf(List<String> words, String directory) throws Misuse {
        ContainerOptions step =
                decode(words.size() > 2 && words.getFirst().equals(PROGRAM) ? words.get(1) : "")
                        .resolvedIn(directory);
        if (!step.text("image").replace("/./", "/").equals(text("image").replace("/./", "/"))) {
            throw wrong(
                    "image",
                    "%s, which admitCommand has accepted (submit another image as a job of its own)"
                            .formatted(text("image")),
                    step.text("image"));
        }
    }

    /// {@return whether there is a container; else the other options have no effect}
    public boolean wanted() {
        return values.containsKey("image") || values.containsKey("name");
    }

    /// {@return an option's value, empty when it was not given}
    public String text(String name) {
        return values.getOrDefault(name, "");
    }

    /// {@return whether the image is a file or folder, and not a name}
    public boolean imageIsPath() {
        return text("image").matches("[./].*|[^#]*\\.(sqsh|sqfs|squashfs)");
    }

    public List<Mount> mounts() {
        List<Mount> mounts = new ArrayList<>();
        for (String entry : text("mounts").split(",")) {
            String[] parts = entry.split(":", 3);
            if (!entry.isEmpty()) {
                mounts.add(
                        new Mount(
                                parts[0],
                                parts[parts.length > 1 ? 1 : 0],
                                parts.length > 2 && !parts[2].isEmpty()
                                        ? List.of(parts[2].split("\\+"))
                                        : List.of()));
            }
        }
        return mounts.stream().distinct().toList();
    }

    /// {@return the same, with the node's paths made absolute}
    public ContainerOptions resolvedIn(String directory) {
        SortedMap<String, String> all = new TreeMap<>(values);
        for (String name : imageIsPath() ? List.of("image", "save") : List.of("save")) {
            all.computeIfPresent(
                    name, (_, path) -> path.startsWith("/") ? path : directory + "/" + path);
        }
        if (!mounts().isEmpty()) {
            all.put(
                    "mounts",
                    mounts().stream()
                            .map(one ->
                                    (one.source.startsWith(".") ? directory + "/" : "")
                                            + String.join(
                                                    ":",
                                                    one.source,
                                                    one.target,
                                                    String.join("+", one.flags)))
                            .collect(Collectors.joining(",")));
        }
        return new ContainerOptions(all);
    }

    private ContainerOptions checked() throws Misuse {
        for (String name : TEXTS) {
            require(
                    name,
                    "\\P{Cntrl}{1," + MAX_LENGTH + "}",
                    "one line of 1 to " + MAX_LENGTH + " characters");
        }
        require(
                "name",
                "[^/:]{1,200}(:(auto|create|exec|no_exec)?)?",
                "up to 200 characters without a slash, then at most :create, :exec or :no_exec");
        require("env", "[\\w,]+", "names of variables, joined by commas");
        require("save", ".*[^/]", "the name of a file");
        if (!imageIsPath()) {
            require(
                    "image",
                    "\\w[\\w.:/#@$+-]{0,511}",
                    "[REGISTRY#]IMAGE[:TAG], or the path of a .sqsh file");
        }
        if (mounts().size() > MAX_MOUNTS) {
            throw wrong("mounts", "at most " + MAX_MOUNTS + " mounts", "" + mounts().size());
        }
        for (Mount mount : mounts()) {
            if (!mount.source.matches("[./].*|tmpfs|umount") || !mount.target.matches("[./].*")) {
                throw wrong(
                        "mounts",
                        "SOURCE[:TARGET[:FLAGS]] with paths that begin with / or .",
                        mount.source + ":" + mount.target);
            }
            for (String flag : mount.flags) {
                if (!flag.matches(MOUNT_FLAG)) {
                    throw wrong("mounts", "flags such as ro+rprivate", flag);
                }
            }
        }
        return this;
    }

    private void require(String name, String pattern, String expected) throws Misuse {
        if (values.containsKey(name) && !text(name).matches(pattern)) {
            throw wrong(name, expected, text(name));
        }
    }

    private static Misuse wrong(String name, String expected, String found) {
        return new Misuse(
                "--container-%s: expected %s, found '%.200s'".formatted(name, expected, found));
    }
}
