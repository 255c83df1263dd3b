package io.stoker.simulator.edge.table;

import io.stoker.model.JobSpec;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/// Slurm's lists of resources in the cells of a table.
public final class ResourceLists {
    private static final String GPU = "gres/gpu";
    private static final Pattern GRES = Pattern.compile("\\bgpu(?::[^:,=(]+)?[:=](\\d{1,6})\\b");

    private ResourceLists() {}

    /// {@return a list of Slurm's database, such as `1=8,4=1,1001=2`, as `sacct` prints it}
    ///
    /// @param gpuIds a pattern for the numbers of GPUs, which differ by site; the first match
    ///   counts
    public static String named(String numbered, String gpuIds) {
        return ("," + numbered)
                .replace(",1=", ",cpu=")
                .replaceFirst(",2=(\\d+)", ",mem=$1M")
                .replace(",3=", ",energy=")
                .replace(",4=", ",node=")
                .replace(",5=", ",billing=")
                .replaceFirst(",(?:" + gpuIds + ")=(?!0)", "," + GPU + "=")
                .substring(1);
    }

    /// {@return the GPUs in a list such as `gpu:a100:2`; empty for other texts}
    public static OptionalInt gres(String text) {
        return GRES.matcher(text)
                .results()
                .mapToInt(one -> Integer.parseInt(one.group(1)))
                .reduce(Integer::sum);
    }

    /// {@return the GPUs in a list such as `cpu=8,gres/gpu=2,gres/gpu:a100=2,node=1`: the total, or
    /// the sum over types where there is none}
    public static int gpus(String resources) {
        long total = 0;
        long typed = 0;
        for (String resource : resources.split(",")) {
            int equals = resource.indexOf('=');
            String name = resource.substring(0, Math.max(0, equals));
            if (name.equals(GPU)) {
                total += count(resource, equals);
            } else if (name.startsWith(GPU + ":")) {
                typed += count(resource, equals);
            }
        }
        long gpus = total > 0 ? total : typed;
        if (gpus < (resources.contains("cpu=") ? 0 : 1) || gpus > JobSpec.MAX_WORKERS) {
            throw new IllegalArgumentException(
                    "AllocTRES: expected cpu, or gres/gpu=1 to %d, found \"%s\""
                            .formatted(JobSpec.MAX_WORKERS, resources));
        }
        return (int) gpus;
    }

    private static long count(String resource, int equals) {
        try {
            return Long.parseLong(resource.substring(equals + 1));
        } catch (NumberFormatException notANumber) {
            throw new IllegalArgumentException(
                    "AllocTRES: expected a whole number of GPUs, found \"%s\"".formatted(resource),
                    notANumber);
        }
    }
}
