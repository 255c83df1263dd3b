package io.stoker.agent.slurm;

import io.stoker.spec.sbatch.Misuse;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Which of its step's GPUs a task sees, as `--gpu-bind` says.
final class GpuBinding {
    private static final String HEX = "(0x)?[0-9a-f]{1,15}(\\*[1-9]\\d{0,3})?";
    private static final String INDEX = "\\d{1,2}(\\*[1-9]\\d{0,3})?";
    private static final Pattern KNOWN =
            Pattern.compile(
                    "|none|closest|(single|per_task):[1-9]\\d{0,3}|map_gpu:%1$s(,%1$s){0,255}|mask_gpu:%2$s(,%2$s){0,255}"
                            .formatted(INDEX, HEX));

    private GpuBinding() {}

    /// {@return the option's value in the form that [#devices] takes}
    static String parse(String text) throws Misuse {
        String binding = text.toLowerCase(Locale.ROOT).replaceFirst("^verbose(,|$)", "");
        if (!KNOWN.matcher(binding).matches()) {
            throw new Misuse(
                    "--gpu-bind: expected none, closest, single:N, per_task:N, map_gpu:LIST or mask_gpu:LIST, found '%s'"
                            .formatted(text));
        }
        return binding;
    }

    /// {@return the GPUs of one task}
    ///
    /// @param task its index among the step's tasks on this worker
    /// @param all the step's GPUs on this worker
    /// @throws IllegalArgumentException when the binding names a GPU that the step does not have
    static List<String> devices(String binding, int task, List<String> all) {
        String[] words = binding.split(":", 2);
        if (words.length < 2 || all.isEmpty()) {
            return all;
        }
        IntStream chosen =
                switch (words[0]) {
                    case "single" -> IntStream.of(task / Integer.parseInt(words[1]) % all.size());
                    case "per_task" -> {
                        int each = Math.min(all.size(), Integer.parseInt(words[1]));
                        yield IntStream.range(task * each, (task + 1) * each)
                                .map(i -> i % all.size());
                    }
                    case "map_gpu" -> IntStream.of(Integer.parseInt(entry(words[1], task)));
                    default -> {
                        long mask = Long.parseLong(entry(words[1], task).replace("0x", ""), 16);
                        yield BitSet.valueOf(new long[] {mask}).stream();
                    }
                };
        List<Integer> indexes = chosen.boxed().toList();
        if (indexes.stream().anyMatch(index -> index >= all.size())) {
            throw new IllegalArgumentException(
                    "--gpu-bind: expected GPUs 0 to %d, found %s"
                            .formatted(all.size() - 1, binding));
        }
        return indexes.stream().map(all::get).toList();
    }

    /// {@return a task's entry in a list such as `0*2,1`, which repeats when it is too short}
    private static String entry(String list, int task) {
        List<String> entries = new ArrayList<>();
        for (String one : list.split(",")) {
            String[] words = one.split("\\*");
            entries.addAll(
                    Collections.nCopies(
                            words.length > 1 ? Integer.parseInt(words[1]) : 1, words[0]));
        }
        return entries.get(task % entries.size());
    }
}
