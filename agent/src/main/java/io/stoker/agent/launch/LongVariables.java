package io.stoker.agent.launch;

import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Linux starts no program that has a variable of 128 KiB, as the node list of a large gang can be.
public final class LongVariables {
    private static final int MAX_BYTES = 128 << 10;
    private static final int MAX_FILE_BYTES = 16 << 20;
    private static final String STEP_LIST = "SLURM_STEP_NODELIST";
    private static final List<String> NODE_LISTS =
            List.of("STOKER_NODELIST", "SLURM_JOB_NODELIST", "SLURM_NODELIST", STEP_LIST);

    private LongVariables() {}

    /// Replaces each such list by `NAME_FILE`, which names a file in the worker's folder.
    ///
    /// @return their names
    public static List<String> moveToFiles(Map<String, String> variables, Path folder)
            throws IOException {
        List<String> names =
                NODE_LISTS.stream()
                        .filter(name -> isLong(name, variables.getOrDefault(name, "")))
                        .toList();
        for (String name : names) {
            variables.put(
                    name + "_FILE",
                    Files.writeString(folder.resolve(name), variables.getOrDefault(name, ""))
                            .toString());
            variables.remove(name);
        }
        return names;
    }

    /// {@return a worker's variables with those from its files} The job may have set `NAME_FILE`
    /// itself, so that path is not followed.
    public static SortedMap<String, String> withFiles(
            SortedMap<String, String> variables, Path folder) {
        SortedMap<String, String> all = new TreeMap<>(variables);
        for (String name : NODE_LISTS) {
            if (all.containsKey(name + "_FILE")
                    && Files.isRegularFile(folder.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                try {
                    all.put(name, SmallFile.text(folder.resolve(name), MAX_FILE_BYTES));
                } catch (IOException unreadable) {
                    throw new UncheckedIOException(unreadable);
                }
            }
        }
        return all;
    }

    /// {@return the variables of a step, without the lists that are too long}
    ///
    /// @param folder the step's, where [#writeStepList] puts its own list
    public static Map<String, String> ofStep(Map<String, String> variables, Path folder) {
        Map<String, String> rest = new TreeMap<>(variables);
        rest.remove(STEP_LIST + "_FILE");
        if (isLong(STEP_LIST, variables.getOrDefault(STEP_LIST, ""))) {
            rest.put(STEP_LIST + "_FILE", folder.resolve(STEP_LIST).toString());
        }
        rest.entrySet()
                .removeIf(one ->
                        NODE_LISTS.contains(one.getKey()) && isLong(one.getKey(), one.getValue()));
        return rest;
    }

    public static void writeStepList(Map<String, String> variables, Path folder)
            throws IOException {
        String list = variables.getOrDefault(STEP_LIST, "");
        if (isLong(STEP_LIST, list)) {
            Files.writeString(folder.resolve(STEP_LIST), list);
        }
    }

    /// A variable passes to another user under a longer name.
    private static boolean isLong(String name, String value) {
        return name.length() + value.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES - 1_024;
    }
}
