package io.stoker.agent.slurm;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.launch.FilePattern;
import io.stoker.protocol.gang.GangCodec;
import io.stoker.protocol.gang.PackedSteps;
import io.stoker.protocol.proto.StepStart;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// What an `srun` means for each worker of its gang.
///
/// @param parts what each worker runs, by its rank
/// @param hosts name of each worker's node, by its rank
/// @param endsTogether whether all tasks end when one fails
/// @param graceMillis time between TERM and KILL
/// @param limitMillis how long the step may run, 0 for no limit of its own
record StepPlan(
        SortedMap<Integer, StepStart> parts,
        List<String> hosts,
        boolean endsTogether,
        long graceMillis,
        long limitMillis) {

    /// @param number the step's number in the job
    /// @param relayed whether the command prints what its tasks on other nodes do
    /// @param input the fields that all parts share: what its tasks read, and MPI
    static StepPlan of(
            Ask ask,
            SrunRequest request,
            int number,
            List<String> hosts,
            long grace,
            boolean relayed,
            StepStart input) {
        SortedMap<Integer, StepStart> parts = new TreeMap<>();
        StepStart.Builder all =
                input.toBuilder()
                        .addAllArgv(request.argv())
                        .setDirectory(
                                ask.directory().resolve(request.directory().orElse("")).toString())
                        .setGpusPerTask(request.gpus().perTask())
                        .setGpuBind(request.gpus().binding())
                        .setOverlap(request.gpus().overlap())
                        .setGoOn(!request.endsTogether())
                        .setGraceMillis(grace)
                        .setLabel(request.label())
                        .setUnbuffered(request.unbuffered())
                        .setRelayed(relayed)
                        .setStartsRanks(request.startsRanks())
                        .setOutput(request.files().output())
                        .setError(request.files().error());
        StepVariables.sent(request, number, ask.environment(), hosts)
                .forEach((name, value) -> all.addEnvironment(name + "=" + value));
        StepStart shared =
                request.tasks().size() < GangCodec.LARGE_GANG
                        ? all.build()
                        : PackedSteps.pack(all.build());
        request.tasks()
                .forEach((worker, tasks) ->
                        parts.put(
                                worker,
                                shared.toBuilder()
                                        .addAllTasks(tasks)
                                        .setGpus(request.gpusOn(worker))
                                        .addAllEnvironment(
                                                StepVariables.ofPart(parts.size(), tasks))
                                        .build()));
        return new StepPlan(parts, hosts, request.endsTogether(), grace, request.limitMillis());
    }

    /// Empties the files that the tasks will append to. One place does it for all, before any task
    /// starts, because several tasks may share a file.
    ///
    /// @param root the file system as the script sees it
    void truncateFiles(Path root, UserFiles files) throws IOException {
        Map<String, String> variables = new TreeMap<>();
        for (Map.Entry<Integer, StepStart> entry : parts.entrySet()) {
            StepStart part = entry.getValue();
            variables.putAll(
                    StepVariables.received(variables.isEmpty() ? PackedSteps.unpack(part) : part));
            variables.put("SLURMD_NODENAME", hosts.get(entry.getKey()));
            for (int task : part.getTasksList()) {
                variables.put("SLURM_PROCID", Integer.toString(task));
                for (String pattern : List.of(part.getOutput(), part.getError())) {
                    Path file =
                            Path.of(part.getDirectory())
                                    .resolve(FilePattern.fill(pattern, variables));
                    Path seen = Path.of(root + file.toString());
                    if (files.test(
                            seen, one -> Files.isRegularFile(one, LinkOption.NOFOLLOW_LINKS))) {
                        truncate(seen, files);
                    }
                }
            }
        }
    }

    private static void truncate(Path file, UserFiles files) throws IOException {
        try {
            files.write(file, new byte[0], StandardOpenOption.TRUNCATE_EXISTING);
        } catch (FileSystemException readOnly) {
            // The task reports it when it opens the file.
        }
    }
}
