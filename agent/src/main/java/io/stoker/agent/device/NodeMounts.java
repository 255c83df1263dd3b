package io.stoker.agent.device;

import io.stoker.model.edge.SmallFile;
import io.stoker.model.feature.BindMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The files and variables of the node that every container gets.
///
/// @param configured the setting `nodeMounts`
/// @param variables the operator's, never a job's: root mounts the files that they name
/// @param nodeEnv that setting: those of `variables` that are not the agent's own
/// @param ncclConf usually `/etc/nccl.conf`
public record NodeMounts(
        List<BindMount> configured,
        Map<String, String> variables,
        Map<String, String> nodeEnv,
        Path ncclConf) {
    /// In these, the site's folders follow the image's.
    public static final List<String> SEARCH_PATHS = List.of("PATH", "LD_LIBRARY_PATH");

    private static final String CONF = "NCCL_CONF_FILE";
    private static final List<String> NAMES = List.of("NCCL_TOPO_FILE", "NCCL_GRAPH_FILE", CONF);
    private static final String DEFAULT_TOPOLOGY = "/var/run/nvidia-topologyd/virtualTopology.xml";
    private static final int MAX_CONF_BYTES = 1 << 20;

    /// {@return the names of the site's variables that replace an image's}
    public List<String> winningVariables() {
        return variables.keySet().stream()
                .filter(name -> nodeEnv.containsKey(name) || name.matches("(NCCL|GLOO|UCX|FI)_.*"))
                .filter(name -> name.matches("\\w+") && !SEARCH_PATHS.contains(name))
                .toList();
    }

    /// {@return the files from which NCCL learns the machine's topology}
    public List<Path> ncclFiles() {
        List<String> named = new ArrayList<>(List.of(DEFAULT_TOPOLOGY));
        NAMES.forEach(name -> named.add(variables.getOrDefault(name, "")));
        for (Path conf : List.of(ncclConf, Path.of(variables.getOrDefault(CONF, "/")))) {
            try {
                SmallFile.regularText(conf.toRealPath(), MAX_CONF_BYTES)
                        .lines()
                        .map(line -> line.strip().split("=", 2))
                        .filter(pair -> pair.length == 2 && NAMES.contains(pair[0]))
                        .forEach(pair -> named.add(pair[1]));
            } catch (IOException none) {
                // NCCL does without it too.
            }
        }
        return named.stream()
                .filter(name -> name.matches("/\\P{Cntrl}+"))
                .map(Path::of)
                .distinct()
                .filter(Files::isRegularFile)
                .toList();
    }
}
