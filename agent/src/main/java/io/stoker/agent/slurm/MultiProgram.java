package io.stoker.agent.slurm;

import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.SrunOptions;
import io.stoker.spec.text.ShellText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The file of `srun --multi-prog`: on each line some tasks, and the program that they run. It
/// becomes a shell script that chooses by the task's number.
record MultiProgram(List<Range> ranges) {
    private static final Pattern WORD = Pattern.compile("(?:\\\\.|'[^']*+'|[^\\s\\\\'])++");
    private static final Pattern PIECE = Pattern.compile("\\\\.|'[^']*+'|%[to]|[^\\\\'%]++|%");

    /// Linux takes 128 KiB for one argument.
    private static final int MAX_SCRIPT_BYTES = 100_000;

    /// @param offset of its first task among those of its line
    record Range(int first, int last, int offset, List<String> words) {}

    static MultiProgram parse(String text) throws Misuse {
        List<Range> ranges = new ArrayList<>();
        for (String line : text.replaceAll("\\\\\\R", " ").lines().map(String::strip).toList()) {
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            List<String> words = WORD.matcher(line).results().map(word -> word.group()).toList();
            if (words.size() < 2 || !WORD.matcher(line).replaceAll("").isBlank()) {
                throw wrong(line);
            }
            int offset = 0;
            for (String tasks : words.getFirst().replace("*", "0-9999999").split(",")) {
                if (!tasks.matches("\\d{1,7}(-\\d{1,7})?")) {
                    throw wrong(line);
                }
                int first = Integer.parseInt(tasks.split("-")[0]);
                int last = Integer.parseInt(tasks.substring(tasks.indexOf('-') + 1));
                ranges.add(new Range(first, last, offset, words.subList(1, words.size())));
                offset += last - first + 1;
            }
        }
        if (ranges.isEmpty()) {
            throw wrong("");
        }
        return new MultiProgram(ranges);
    }

    private static Misuse wrong(String line) {
        return new Misuse(
                "--multi-prog: expected lines such as `0,2-3 program %%t`, found '%s'"
                        .formatted(line));
    }

    List<String> first() {
        return ranges.getFirst().words();
    }

    /// Words behind the file's name are appended to every program. Without a number of tasks, the
    /// file gives it.
    SrunOptions applyTo(SrunOptions line, Map<String, String> script) throws Misuse {
        String text =
                ranges.stream()
                        .map(range ->
                                "if [ $t -ge %d ] && [ $t -le %d ]; then o=$((t + %d)); exec %s \"$@\"; fi\n"
                                        .formatted(
                                                range.first(),
                                                range.last(),
                                                range.offset() - range.first(),
                                                range.words().stream()
                                                        .map(MultiProgram::forShell)
                                                        .collect(Collectors.joining(" "))))
                        .collect(Collectors.joining("", "t=$SLURM_PROCID\n", ""));
        if (text.getBytes(StandardCharsets.UTF_8).length > MAX_SCRIPT_BYTES) {
            throw new Misuse(
                    "--multi-prog: expected at most about 1,000 lines, found %d; use ranges with %%t"
                            .formatted(ranges.size()));
        }
        Map<String, String> options = new TreeMap<>(line.options());
        int last = ranges.stream().mapToInt(Range::last).max().orElse(0);
        if (last < 9_999_999
                && !script.containsKey("SLURM_NTASKS")
                && !line.has("ntasks-per-node")) {
            options.putIfAbsent("ntasks", Integer.toString(last + 1));
        }
        return new SrunOptions(
                options,
                Stream.concat(
                                Stream.of("/bin/sh", "-c", text, "srun"),
                                line.argv().stream().skip(1))
                        .toList());
    }

    private static String forShell(String word) {
        return PIECE.matcher(word)
                .results()
                .map(piece -> piece.group())
                .map(piece ->
                        switch (piece.charAt(0)) {
                            case '\\' -> ShellText.quoted(piece.substring(1));
                            case '\'' -> piece;
                            case '%' -> piece.length() == 2 ? "${" + piece.charAt(1) + "}" : "%";
                            default -> ShellText.quoted(piece);
                        })
                .collect(Collectors.joining());
    }

    void requireTasks(int count) throws Misuse {
        for (int task = 0; task < count; task++) {
            int wanted = task;
            if (ranges.stream()
                    .noneMatch(range -> range.first() <= wanted && wanted <= range.last())) {
                throw new Misuse(
                        "--multi-prog: the file has no line for task %d; add one, or lower --ntasks"
                                .formatted(task));
            }
        }
    }
}
