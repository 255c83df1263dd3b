package io.stoker.agent.start;

import io.stoker.agent.sandbox.Program;
import io.stoker.model.feature.VariablePrefix;
import io.stoker.model.gang.MpiJob;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Replaces each [VariablePrefix]. It follows the steps that set Stoker's variables, and the one
/// that moves shell text out of the command.
record VariablePrefixes() implements LaunchStep {
    @Override
    public String name() {
        return "its variables";
    }

    @Override
    public void setUp(Launch launch) throws IOException, Program.NotRunnable {
        Map<String, String> known = new HashMap<>(launch.variables);
        if (!launch.ranks.isEmpty()) {
            known.putAll(launch.ranks.firstEntry().getValue());
            known.keySet().removeAll(List.of("RANK", "LOCAL_RANK"));
        }
        if (launch.image.isPresent()
                && launch.user.isPresent()
                && !launch.sharedCheckpoints().isEmpty()) {
            // Such a container has the folder under its name without links.
            String named = launch.checkpoints.toString();
            String real =
                    launch.user.get().files().access(launch.checkpoints::toRealPath).toString();
            known.put("STOKER_CHECKPOINT_DIR", real);
            known.computeIfPresent(
                    "STOKER_RESUME_FROM",
                    (_, from) ->
                            from.startsWith(named + "/")
                                    ? real + from.substring(named.length())
                                    : from);
        }
        if (MpiJob.is(launch.job())) {
            // The first worker's command and variables go to the tasks of all.
            known.keySet().removeIf(name -> name.endsWith("RANK"));
        }
        try {
            replaceVariables(launch, known);
            launch.command =
                    launch.command.wrapped(words ->
                            words.stream()
                                    .map(word -> VariablePrefix.replaced("run", word, known))
                                    .toList());
        } catch (IllegalArgumentException unset) {
            throw Program.NotRunnable.onAnyNode(126, String.valueOf(unset.getMessage()));
        }
    }

    private static void replaceVariables(Launch launch, Map<String, String> known) {
        Map<String, String> written = VariablePrefix.users(launch.job());
        if (written.isEmpty()) {
            return;
        }
        var own = new TreeMap<>(launch.job().environment());
        written.forEach((name, text) -> {
            String value = VariablePrefix.replaced("env." + name, text, known);
            own.put(name, value);
            // `PATH` has Stoker's tools before the job's value.
            launch.variables.computeIfPresent(name, (_, all) -> all.replace(text, value));
        });
        launch.order = launch.order.withSpec(launch.job().withEnvironment(own));
    }
}
