package io.stoker.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/// What a job leaves for others in its output directory, and takes from them.
///
/// @param promised what must be there when it has succeeded, as paths below that directory: `*`
///   stands for any part of a name, `?` for a letter, `**` for any folders, `{rank}` for the rank
///   of each worker
/// @param keepMillis how long it is kept after the job's end; 0 for as long as nodes keep what jobs
///   left
/// @param inputs how it takes the results of others
/// @param name under which its result is saved when it completes; empty for none
@RecordBuilder
public record ResultRules(List<String> promised, long keepMillis, InputRules inputs, String name) {

    /// It promises nothing.
    public static final ResultRules NONE = new ResultRules(List.of(), 0);

    /// Stands for the rank of each worker.
    public static final String RANK = "{rank}";

    private static final int MOST = 100;
    private static final int LONGEST = 1_000;

    public ResultRules {
        promised = List.copyOf(promised);
        if (promised.size() > MOST) {
            throw new IllegalArgumentException(
                    "outputs: expected at most %d, found %d".formatted(MOST, promised.size()));
        }
        promised.forEach(ResultRules::require);
        if (!name.isEmpty()) {
            VersionName.requireName("result", name);
        }
        if (keepMillis < 0) {
            throw new IllegalArgumentException(
                    "keepOutputs: expected 0 or more milliseconds, found " + keepMillis);
        }
    }

    public ResultRules(List<String> promised, long keepMillis) {
        this(promised, keepMillis, InputRules.DEFAULT, "");
    }

    /// {@return whether the job makes or reads a named result}
    public boolean usesNames() {
        return !name.isEmpty() || !inputs.named().isEmpty();
    }

    /// {@return whether the job asks for anything about its own outputs}
    public boolean concernsOutputs() {
        return !promised.isEmpty() || keepMillis > 0;
    }

    private static void require(String path) {
        JobSpec.requireText("outputs", path, LONGEST);
        boolean below =
                !path.startsWith("/")
                        && List.of(path.split("/", -1)).stream().noneMatch(".."::equals);
        if (!below) {
            throw new IllegalArgumentException(
                    "outputs: expected paths below STOKER_OUTPUT_DIR, such as model.pt or metrics/*.json, found "
                            + path);
        }
    }
}
