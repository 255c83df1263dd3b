package io.stoker.agent.slurm;

import io.stoker.spec.sbatch.Misuse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Which numbers the tasks of each worker get, as the first part of `--distribution` says.
final class TaskOrder {
    private TaskOrder() {}

    static boolean isArbitrary(String distribution) {
        return distribution.matches("(?i)arbitrary([:,].*)?");
    }

    /// {@return the numbers of the tasks on each worker}
    ///
    /// @param counts how many tasks each worker has
    /// @param script what the script exports
    static List<List<Integer>> numbers(
            String distribution, List<Integer> counts, Map<String, String> script) throws Misuse {
        int perRound = perRound(distribution, script);
        List<List<Integer>> numbers = new ArrayList<>();
        counts.forEach(_ -> numbers.add(new ArrayList<>()));
        int total = counts.stream().mapToInt(Integer::intValue).sum();
        int next = 0;
        while (next < total) {
            for (int i = 0; i < counts.size(); i++) {
                int here = Math.min(perRound, counts.get(i) - numbers.get(i).size());
                for (int j = 0; j < here; j++) {
                    numbers.get(i).add(next++);
                }
            }
        }
        return numbers;
    }

    /// {@return how many consecutive tasks a worker gets before the next worker does}
    private static int perRound(String distribution, Map<String, String> script) throws Misuse {
        String method = distribution.toLowerCase(Locale.ROOT).split("[:,]", 2)[0];
        if (method.equals("plane")) {
            method = "plane=" + script.getOrDefault("SLURM_DIST_PLANESIZE", "");
        }
        if (method.matches("plane=[1-9]\\d{0,5}")) {
            return Integer.parseInt(method.substring("plane=".length()));
        }
        return switch (method) {
            case "cyclic" -> 1;
            case "block", "*", "", "pack", "nopack" -> Integer.MAX_VALUE;
            default ->
                    throw new Misuse(
                            "--distribution: expected block, cyclic, arbitrary or plane=SIZE, found '%s'"
                                    .formatted(distribution));
        };
    }
}
