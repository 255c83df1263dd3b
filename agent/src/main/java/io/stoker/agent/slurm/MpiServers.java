package io.stoker.agent.slurm;

import com.google.protobuf.ByteString;
import io.stoker.agent.account.UserFiles;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.launch.RankStarter;
import io.stoker.agent.mpi.MpiServer;
import io.stoker.agent.mpi.MpiStep;
import io.stoker.agent.mpi.StepFiles;
import io.stoker.agent.process.StepProcesses;
import io.stoker.protocol.proto.MpiStanding;
import io.stoker.protocol.proto.StepMpi;
import io.stoker.protocol.proto.StepStanding;
import io.stoker.protocol.proto.StepStart;
import io.stoker.spec.sbatch.ContainerOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs an [MpiServer] beside each part of an MPI step. The server is a part itself, so it has the
/// job's user and limits, and outlives the agent.
final class MpiServers {
    /// Added to a step's number to give that of its server.
    private static final int SERVER = 1_000_000_000;

    private static final int START_SECONDS = 300;

    /// Ranks wait in `MPI_Finalize` while one writes results, and in `MPI_Init` while a node
    /// unpacks an image.
    private static final int LONG_SECONDS = 3_600;

    private static final int MAX_BYTES = 1 << 16;
    private static final Pattern OUTCOME = Pattern.compile("(?s)(\\d{1,3}) (.*)");

    private final StepProcesses processes;

    MpiServers(StepProcesses processes) {
        this.processes = processes;
    }

    /// {@return the words in front of each task of a part}
    List<String> before(WorkerKey key, int step, StepStart order, List<String> task)
            throws IOException {
        return order.hasMpi()
                ? Stream.concat(files(key, step).taskWrapper().stream(), task.stream()).toList()
                : task;
    }

    private StepFiles files(WorkerKey key, int step) throws IOException {
        return new StepFiles(folder(key, step).resolve("ranks"));
    }

    private Path folder(WorkerKey key, int step) throws IOException {
        return processes
                .folder(key, step)
                .orElseThrow(() -> new IOException("the worker has ended"));
    }

    /// Starts the server of a part whose tasks wait for it, unless it was started before.
    void start(WorkerKey key, int step, StepStart order)
            throws IOException, StepProcesses.NotStarted {
        Map<String, String> worker = processes.environment(key).orElseGet(TreeMap::new);
        Map<String, String> script = StepVariables.received(order);
        Map<String, String> variables = new TreeMap<>(script);
        variables.keySet().retainAll(List.of("PATH", "LD_LIBRARY_PATH", "HOME"));
        variables.put("LC_ALL", "C.UTF-8");
        // Clients of another version cannot read the library's shared memory.
        variables.put("PMIX_MCA_gds", "hash");
        variables.put(MpiServer.CONTACT, order.getMpi().getContact());
        for (String name : List.of(MpiServer.LIBRARY, "STOKER_NOTIFY")) {
            variables.put(name, worker.getOrDefault(name, ""));
        }
        Path folder = folder(key, SERVER + step);
        String address =
                worker.getOrDefault(
                        "STOKER_NODE_ADDRESS", worker.getOrDefault("SLURMD_NODENAME", ""));
        StepFiles files = files(key, step);
        Path log = folder.resolve(StepProcesses.ERRORS);
        processes.start(
                key,
                SERVER + step,
                new StepProcesses.Part(
                        List.of(),
                        MpiServer.command(folder.resolve(StepProcesses.INPUT), files, address),
                        variables,
                        files.folder(),
                        new TreeMap<>(Map.of(0, new TreeMap<>())),
                        -1,
                        RankStarter.Lines.DIRECT,
                        List.of(),
                        ByteString.copyFromUtf8(
                                describe(key.jobId() + "." + step, order, script).text()),
                        log,
                        log));
    }

    private static MpiStep describe(String name, StepStart order, Map<String, String> script) {
        StepMpi mpi = order.getMpi();
        boolean contained = order.getArgv(0).equals(ContainerOptions.PROGRAM);
        Optional<Integer> seconds =
                Optional.ofNullable(script.get(MpiChoice.TIMEOUT)).map(Integer::valueOf);
        return new MpiStep(
                name,
                mpi.getType(),
                mpi.getHostsList(),
                mpi.getNodesList(),
                mpi.getNodes(order.getTasks(0)),
                !order.getGoOn(),
                seconds.orElse(contained ? LONG_SECONDS : START_SECONDS),
                seconds.orElse(LONG_SECONDS),
                contained && order.getArgv(1).lines().anyMatch("remap-root=1"::equals));
    }

    /// {@return how a part stands: it has ended when its tasks and its server have}
    StepStanding look(WorkerKey key, int step, StepStanding tasks) {
        StepProcesses.Standing server = processes.look(key, SERVER + step);
        if (server instanceof StepProcesses.Standing.Unknown) {
            return tasks;
        }
        StepStanding.Builder all = tasks.toBuilder();
        MpiStanding.Builder mpi = all.getMpiBuilder();
        try {
            StepFiles files = files(key, step);
            UserFiles user = processes.files(key);
            mpi.setContact(read(user, files.contact()));
            Matcher outcome = OUTCOME.matcher(read(user, files.outcome()));
            if (processes.stopping(key)) {
                // Ranks end one by one now, and none may be hurried while it saves.
                mark(user, files.stopped(), "");
            } else if (outcome.matches()) {
                mpi.setCode(Integer.parseInt(outcome.group(1))).setMessage(outcome.group(2));
            } else if (server instanceof StepProcesses.Standing.Ended(int code)) {
                String said = read(user, folder(key, SERVER + step).resolve(StepProcesses.ERRORS));
                mpi.setCode(1)
                        .setMessage(
                                "the MPI server on %s ended with code %d: %.500s"
                                        .formatted(node(key), code, said.strip()));
            }
            if (tasks.getState() == StepStanding.State.ENDED
                    && server instanceof StepProcesses.Standing.Running) {
                mark(user, files.ended(), Integer.toString(tasks.getCode()));
                all.setState(StepStanding.State.RUNNING);
            }
        } catch (IOException failed) {
            mpi.setCode(1)
                    .setMessage(
                            "the files of the MPI server on %s: %s"
                                    .formatted(node(key), failed.getMessage()));
            processes.stop(key, SERVER + step, true);
        }
        return all.build();
    }

    private String node(WorkerKey key) {
        return processes
                .environment(key)
                .map(all -> all.getOrDefault("STOKER_NODE", ""))
                .orElse("a node");
    }

    /// Lets a part's server end with its tasks, or ends it.
    void stop(WorkerKey key, int step, boolean kill) {
        try {
            if (kill) {
                processes.stop(key, SERVER + step, true);
            } else if (processes.look(key, SERVER + step)
                    instanceof StepProcesses.Standing.Running) {
                mark(processes.files(key), files(key, step).stopped(), "");
            }
        } catch (IOException diskFull) {
            processes.stop(key, SERVER + step, true);
        }
    }

    private static String read(UserFiles user, Path file) throws IOException {
        return user.exists(file) ? user.text(file, MAX_BYTES) : "";
    }

    private static void mark(UserFiles user, Path file, String text) throws IOException {
        if (!user.exists(file)) {
            user.replace(file, text);
        }
    }
}
