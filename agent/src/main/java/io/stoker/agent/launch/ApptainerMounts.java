package io.stoker.agent.launch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Tells Apptainer to mount the folders that a worker's variables name. It touches no file.
///
/// Scripts and modules often export `APPTAINER_BINDPATH`, which would drop these folders, or
/// `SINGULARITY_BINDPATH`, which that variable would hide. Apptainer adds [#VARIABLE] to both.
public final class ApptainerMounts {
    public static final String VARIABLE = "APPTAINER_MOUNT";

    /// By this order of fields, the lines of another worker differ from a user's. Apptainer refuses
    /// to start if a source is missing, so those must not be inherited.
    private static final String OF_STOKER = "\"?dst=.*,\"?src=.*,type=bind";

    private ApptainerMounts() {}

    /// @param variables the worker's
    /// @param worker its folder
    /// @param others the node's folders that it uses too
    public static void addTo(Map<String, String> variables, Path worker, Collection<Path> others) {
        String temporary = variables.getOrDefault("STOKER_TMPDIR", "");
        // `mpirun` copies variables to other nodes, where only the short name exists.
        String shortName = temporary.replaceFirst("/tmp$", "");
        List<String> lines = new ArrayList<>(List.of(line(shortName, worker.toString())));
        // A node may name this folder for all workers, but only a share of a GPU is sure to have
        // it.
        boolean mps = variables.containsKey("CUDA_MPS_ACTIVE_THREAD_PERCENTAGE");
        Stream.concat(
                        Stream.of(
                                variables.getOrDefault("STOKER_CHECKPOINT_DIR", ""),
                                variables.getOrDefault("STOKER_OUTPUT_DIR", ""),
                                mps ? variables.getOrDefault("CUDA_MPS_PIPE_DIRECTORY", "") : "",
                                temporary),
                        others.stream().map(Path::toString))
                .filter(path -> path.matches("/.+"))
                .distinct()
                .forEach(path -> lines.add(line(path, path)));
        replace(variables, lines.stream());
    }

    /// Gives a step the folders of the worker that it runs in, instead of its script's.
    public static void addToStep(Map<String, String> step, Map<String, String> worker) {
        replace(
                step,
                worker.getOrDefault(VARIABLE, "").lines().filter(one -> one.matches(OF_STOKER)));
    }

    private static void replace(Map<String, String> variables, Stream<String> own) {
        Stream<String> ofUser =
                variables.getOrDefault(VARIABLE, "").lines().filter(one -> !one.matches(OF_STOKER));
        String all = Stream.concat(own, ofUser).collect(Collectors.joining("\n"));
        variables.compute(VARIABLE, (_, _) -> all.isEmpty() ? null : all);
    }

    private static String line(String source, String target) {
        return field("dst=" + target) + "," + field("src=" + source) + ",type=bind";
    }

    /// A line is a CSV record.
    private static String field(String text) {
        return text.contains(",") || text.contains("\"")
                ? '"' + text.replace("\"", "\"\"") + '"'
                : text;
    }
}
