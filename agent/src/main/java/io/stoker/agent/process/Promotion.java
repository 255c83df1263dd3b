package io.stoker.agent.process;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.launch.HostFile;
import io.stoker.agent.launch.LongVariables;
import io.stoker.agent.launch.MasterPort;
import io.stoker.agent.os.ProcessMemory;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.sandbox.ApiToken;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.sandbox.WorkerEnvironment;
import io.stoker.agent.start.Launcher;
import io.stoker.agent.start.PendingStart;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.checkpoint.CheckpointInterval;
import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.SmallFile;
import io.stoker.model.feature.ImexChannel;
import io.stoker.model.feature.VariablePrefix;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Makes the program of a spare a worker. Its directory gets the worker's name, and the old name
/// stays as a link, because its processes know that one.
///
/// @param spare the order with which the program was started
record Promotion(Launcher launch, Order.StartWorker spare, LiveWorker program) {
    /// Names the file for which the program waits.
    static final String VARIABLE = "STOKER_SPARE_FILE";

    private static final int MAX_BYTES = 4 << 20;

    static Path file(WorkerDirectory directory) {
        return directory.path().resolve("promoted");
    }

    /// {@return the variables that a takeover changed for all ranks; none without one}
    static Map<String, String> changes(WorkerDirectory directory) throws IOException {
        Map<String, String> variables = new TreeMap<>();
        if (Files.exists(file(directory))) {
            for (String entry : SmallFile.regularText(file(directory), MAX_BYTES).split("\0")) {
                int equals = entry.indexOf('=');
                if (entry.startsWith(":") && equals > 1) {
                    variables.put(entry.substring(1, equals), entry.substring(equals + 1));
                }
            }
        }
        return variables;
    }

    LiveWorker to(PendingStart start, Order.StartWorker order)
            throws IOException, Program.NotRunnable, MasterPort.Taken {
        WorkerKey key = start.key();
        Path old = program.directory().path();
        WorkerDirectory directory = launch.directory(key);
        directory.deleteLeftover();
        Files.move(old, directory.path());
        Files.createSymbolicLink(old, directory.path().getFileName());
        directory.spareName(old.getFileName().toString());
        long intervalMillis =
                CheckpointInterval.advise(
                        order.recovery().saveMillis(), order.recovery().failureMillis());
        launch.node().attachments().adopt(key, directory);

        var places =
                new WorkerEnvironment.Places(
                        old, old, "", intervalMillis, launch.node().directories().tools());
        long now = System.currentTimeMillis();
        SortedMap<String, String> variables = launch.node().environment().of(order, places, now);
        // The spare's cores and memory are the worker's.
        launch.node().cgroups().release(old.getFileName().toString());
        Cell cell = launch.takeOver(start, order, variables);
        start.step("its warm spare", "");
        HostFile.write(order, old, variables);
        // Only what differs, which leaves out the secrets and the token.
        variables
                .entrySet()
                .removeAll(launch.node().environment().of(spare, places, now).entrySet());
        variables.remove(ApiToken.VARIABLE);
        variables
                .keySet()
                .removeIf(name ->
                        order.spec().environment().containsKey(name)
                                && !name.equals(ImexChannel.VARIABLE));
        VariablePrefix.users(order.spec())
                .forEach((name, text) -> {
                    if (variables.containsKey(VariablePrefix.of(text).orElseThrow().name())) {
                        variables.put(name, VariablePrefix.replaced(name, text, variables));
                    }
                });
        // The spare has a short list of its own.
        LongVariables.moveToFiles(variables, old).forEach(name -> variables.put(name, ""));

        moveProcesses(cell);
        directory.explain("it takes over the program of a warm spare");
        start.commit();
        AtomicFile.of(file(directory)).write(text(variables, order));
        return new LiveWorker(
                directory,
                program.spec(),
                cell,
                program.shim(),
                program.child(),
                new ProcessMemory());
    }

    /// An import may start a process meanwhile, which the next round finds.
    private void moveProcesses(Cell cell) throws IOException {
        var moved = new HashSet<Long>();
        for (List<Long> pids = program.cell().members();
                moved.addAll(pids);
                pids = program.cell().members()) {
            for (long pid : pids) {
                for (Path join : cell.joins()) {
                    try {
                        Files.writeString(join, Long.toString(pid));
                    } catch (IOException failed) {
                        if (ProcessStat.of(pid).filter(ProcessStat::alive).isPresent()) {
                            throw failed;
                        }
                    }
                }
            }
        }
    }

    /// {@return entries `INDEX:NAME=VALUE`, each ended by NUL} Without an index, one is for all
    /// ranks.
    private String text(Map<String, String> variables, Order.StartWorker order) {
        var text = new StringBuilder();
        variables.forEach((name, value) -> text.append(":%s=%s\0".formatted(name, value)));
        int index = 0;
        for (Map<String, String> rank : launch.node().environment().ranks(order).values()) {
            for (Map.Entry<String, String> variable : rank.entrySet()) {
                text.append(index)
                        .append(':')
                        .append(variable.getKey())
                        .append('=')
                        .append(variable.getValue())
                        .append('\0');
            }
            index++;
        }
        return text.toString();
    }
}
