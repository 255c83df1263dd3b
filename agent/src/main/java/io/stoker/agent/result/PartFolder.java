package io.stoker.agent.result;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stoker.agent.workdir.Directories;
import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.FileModes;
import io.stoker.model.result.JobResult;
import io.stoker.model.worker.Order;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.result.ResultException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/// Where one part of a result lies on this node. Below `outputs`, all that belongs to job 12 is:
///
/// | path | holds |
/// | --- | --- |
/// | `12`, `12.run2` | `STOKER_OUTPUT_DIR` of each run; of an array, a folder for each task |
/// | `12.meta/TASK.RUN.beside/RANK` | what a worker wrote beside its code |
/// | `12.meta/TASK.RUN.start` | the files at the start of the last attempt, with their attempts |
/// | `12.meta/TASK.RUN.ATTEMPT.manifest` | the seal; its time is that of the last check |
/// | `12.copies/DIGEST` | a part that came from another node, closed to all jobs |
/// | `12.views` | merged folders for readers, in a shared `nodeOutputs` |
///
/// A version of a named result is `named/KEY`, beside the agent's own `outputs`. No clean-up
/// touches it.
///
/// @param notes the beginning of the names of the files that describe it
public record PartFolder(Path outputs, Path beside, Path notes) {

    public static PartFolder of(Directories directories, String jobFolder, int run) {
        String task = jobFolder.contains("/") ? jobFolder.replaceFirst(".*/", "") : "job";
        Path notes = ofJob(directories, jobFolder, "meta").resolve(task + "." + run);
        return new PartFolder(
                directories.outputs().resolve(JobResult.folder(jobFolder, run)),
                Path.of(notes + ".beside"),
                notes);
    }

    /// {@return the folder that a worker writes into}
    public static PartFolder of(Directories directories, Order.StartWorker order) {
        String first = JobResult.empty(order.jobId(), order.spec(), 0).folder();
        return of(directories, first, order.recovery().result().run());
    }

    static PartFolder of(Directories directories, ResultFolder folder) throws IOException {
        if (folder.getKind() == ResultFolder.Kind.NAMED
                && folder.getJobFolder().matches("\\p{XDigit}{32}")) {
            return whole(
                    directories.workers().resolveSibling("named").resolve(folder.getJobFolder()));
        }
        if (!folder.getJobFolder().matches("\\d{1,18}(/\\d{1,10})?")
                || !folder.getDigest().matches("(\\p{XDigit}{64})?")) {
            throw new IOException("the request for a result is malformed");
        }
        return folder.getKind() == ResultFolder.Kind.COPY
                ? whole(
                        ofJob(directories, folder.getJobFolder(), "copies")
                                .resolve(folder.getDigest()))
                : of(directories, folder.getJobFolder(), folder.getRun());
    }

    /// {@return a part that is all in one folder}
    static PartFolder whole(Path folder) {
        return new PartFolder(
                folder.resolve("outputs"), folder.resolve("beside"), folder.resolve("part"));
    }

    static Path ofJob(Directories directories, String jobFolder, String kind) {
        return directories.outputs().resolve(jobFolder.replaceFirst("/.*", "") + "." + kind);
    }

    /// Makes a folder of the agent's through which jobs may pass to their own.
    static Path passable(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            FileModes.set(Files.createDirectories(folder), 0711);
        }
        return folder;
    }

    Path note(String kind) {
        return Path.of(notes + "." + kind);
    }

    Path manifest(int attempt) {
        return note(attempt + ".manifest");
    }

    public Path beside(int rank) {
        return beside.resolve(Integer.toString(rank));
    }

    /// {@return the folder in which an entry's path begins}
    Path root(ResultEntry entry) {
        return entry.getBeside() == 0 ? outputs : beside(entry.getBeside() - 1);
    }

    static Optional<ResultManifest> read(Path manifest) throws IOException {
        try {
            return Optional.of(ResultManifest.parseFrom(Files.readAllBytes(manifest)));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (InvalidProtocolBufferException damaged) {
            throw new ResultException(ResultException.Kind.DAMAGED, manifest + " is damaged");
        }
    }

    static void write(Path file, ResultManifest manifest) throws IOException {
        passable(file.resolveSibling(""));
        AtomicFile.secret(file).writeDurably(next -> Files.write(next, manifest.toByteArray()));
    }
}
