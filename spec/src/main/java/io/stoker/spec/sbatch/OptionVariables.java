package io.stoker.spec.sbatch;

import io.stoker.model.feature.JobFeature;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.jobfile.SiteGpuNames;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The variables that `sbatch` sets only for options that were given. They travel in the job's
/// `env`, where the script and its `srun` find them.
public final class OptionVariables {

    /// Set for every script. By it an agent knows that the submission has set the variables that
    /// depend on options; a job file with `launcher: batch` gets them from its size instead.
    public static final String SUBMIT_DIR = "SLURM_SUBMIT_DIR";

    /// Who gets the signal of `--signal`: `batch` or `steps`.
    public static final String SIGNAL_TO = JobFeature.SIGNAL_TARGET.reservedNames().getFirst();

    /// The pattern of `--error`, where it differs from that of `--output`.
    public static final String ERROR_FILE = JobFeature.ERROR_FILE.reservedNames().getFirst();

    /// Options whose variable has their name and their value.
    private static final List<String> SAME =
            List.of(
                    "ntasks-per-node",
                    "ntasks-per-gpu",
                    "ntasks-per-core",
                    "ntasks-per-socket",
                    "threads-per-core",
                    "gpu-freq",
                    "profile",
                    "cpus-per-task",
                    "cpus-per-gpu",
                    "gpus",
                    "gpus-per-node",
                    "gpus-per-task",
                    "gpu-bind",
                    "distribution");

    private static final Pattern ARRAY_STEP = Pattern.compile("\\d+-\\d+:(\\d+)(%\\d+)?");

    private OptionVariables() {}

    /// @param directory where the script is submitted
    static SortedMap<String, String> of(Translation all, String directory) {
        SortedMap<String, String> variables = new TreeMap<>(Map.of(SUBMIT_DIR, directory));
        for (String name : SAME) {
            all.text(name).ifPresent(value -> variables.put("SLURM_" + upper(name), value));
        }
        for (String name : List.of("account", "qos", "dependency", "reservation")) {
            all.text(name).ifPresent(value -> variables.put("SLURM_JOB_" + upper(name), value));
        }
        for (String name : List.of("mem", "mem-per-cpu", "mem-per-gpu")) {
            String variable = name.equals("mem") ? "SLURM_MEM_PER_NODE" : "SLURM_" + upper(name);
            all.text(name)
                    .ifPresent(size ->
                            Quantities.memoryMib(size)
                                    .ifPresent(mib -> variables.put(variable, Long.toString(mib))));
        }
        gpuName(all).ifPresent(name -> variables.put(SiteGpuNames.VARIABLE, name));
        if (all.has("overcommit")) {
            variables.put("SLURM_OVERCOMMIT", "1");
        }
        all.text("array")
                .map(ARRAY_STEP::matcher)
                .filter(Matcher::matches)
                .ifPresent(range -> variables.put("SLURM_ARRAY_TASK_STEP", range.group(1)));
        all.text("signal")
                .ifPresent(signal ->
                        variables.put(
                                SIGNAL_TO, signal.matches("(?i)R?BR?:.*") ? "batch" : "steps"));
        return variables;
    }

    /// {@return the type of the GPUs as it is written, where the job file has another}
    private static Optional<String> gpuName(Translation all) {
        Stream<String> gres =
                all.text("gres").stream()
                        .flatMap(text -> Stream.of(text.split(",")))
                        .filter(one -> one.matches("(gres[:/])?gpu:.*"))
                        .map(one -> one.replaceFirst(".*?gpu:", ""));
        return Stream.concat(
                        gres,
                        Stream.of("gpus", "gpus-per-node", "gpus-per-task")
                                .flatMap(option -> all.text(option).stream()))
                .map(one -> one.replaceFirst("(^|:)\\d+$", ""))
                .filter(name ->
                        !name.isEmpty()
                                && AskedGpus.of(name + ":1")
                                        .filter(asked ->
                                                asked.mig().isEmpty()
                                                        && !asked.type().equalsIgnoreCase(name))
                                        .isPresent())
                .findFirst();
    }

    private static String upper(String option) {
        return option.toUpperCase(Locale.ROOT).replace('-', '_');
    }
}
