package io.stoker.agent;

import io.stoker.agent.checkpoints.CheckpointKeeper;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.TaskQueue;
import io.stoker.agent.workdir.Directories;
import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.SmallFile;
import io.stoker.model.identity.Timeline.Fork;
import io.stoker.protocol.proto.FileVerdict;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.Registered;
import io.stoker.protocol.proto.Runs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets aside the files of jobs that the cluster does not know under their numbers: those of
/// another cluster, or of the time after a backup or copy to which the controller has returned.
/// Otherwise a new job would get an old one's result, log or checkpoint.
final class ForeignFiles {
    private static final Logger LOG = LoggerFactory.getLogger(ForeignFiles.class);
    private static final int MAX_LINEAGE_BYTES = 4_096;

    /// As many as a registration has room for.
    private static final int MAX_RUNS = 100_000;

    private static final long SHARED_READ_MILLIS = 1_000;

    /// A job's folder or an entry beside it, a worker's folder, or a note about a job's folders.
    private static final Pattern NUMBERED =
            Pattern.compile(
                    "(?:\\.keep-|\\.user-)?(\\d{1,18})(?:\\.(\\d{1,18})\\.\\d+|\\.[a-z].*)?");

    private final Path data;
    private final Directories directories;
    private final CheckpointKeeper checkpoints;
    private final boolean sharesOutputs;
    private final HighestJob highest;
    private final long place;

    /// A copy that registered whenever its original is away would stop that node's jobs.
    private volatile boolean copy;

    private final Supplier<String> cluster;
    private final Executor reader = TaskQueue.pool("stoker-lineage", 1, 1);
    private Optional<String> failure = Optional.empty();
    private String lineage;

    /// Ahead of [#lineage] while the disk is slow. Orders of the new timeline are taken meanwhile,
    /// and another registration must not have them set aside.
    private volatile String claimed;

    /// What an earlier registration could not set aside.
    private Fork unfinished = Fork.NONE;

    private boolean stored = true;
    private volatile String sharedLineage;

    /// From when a restored controller asks for them until it has taken the registration.
    private volatile Optional<Runs> runs = Optional.empty();

    ForeignFiles(
            Path data,
            Directories directories,
            CheckpointKeeper checkpoints,
            Supplier<String> cluster) {
        this.cluster = cluster;
        this.data = data;
        this.directories = directories;
        this.checkpoints = checkpoints;
        this.sharesOutputs = !directories.outputs().equals(data.resolve("outputs"));
        this.lineage = read(data.resolve("timelines"));
        this.claimed = lineage;
        this.highest =
                new HighestJob(data.resolve("highest-job"), highestIn(directories.workers()));
        this.place = place(data);
        this.sharedLineage = sharesOutputs ? read(sharedFile()) : "";
    }

    /// Adds to a registration in which timelines the folders were used. If the shared folder hangs,
    /// its last known lineage counts.
    CompletableFuture<FromAgent> describe(FromAgent message) {
        if (!sharesOutputs) {
            return CompletableFuture.completedFuture(withLineage(message));
        }
        return CompletableFuture.supplyAsync(() -> read(sharedFile()), reader)
                .completeOnTimeout(sharedLineage, SHARED_READ_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(found -> {
                    sharedLineage = found;
                    return withLineage(message);
                });
    }

    private FromAgent withLineage(FromAgent message) {
        FromAgent.Builder described = message.toBuilder();
        described
                .getRegisterBuilder()
                .setPlace(place)
                .setIsCopy(copy)
                .getFilesBuilder()
                .setHighestJobId(highest.number())
                .setCluster(cluster.get())
                .setLineage(claimed)
                .setListsRuns(true)
                .setOutputsLineage(sharedLineage);
        runs.ifPresent(described.getRegisterBuilder().getFilesBuilder()::setRuns);
        return described.build();
    }

    /// Notes a job that starts here. Runs on the queue of [DiskActions].
    void ran(long jobId) {
        highest.ran(jobId);
    }

    /// Makes the next registration name the jobs that ran here last.
    void listRuns() {
        Map<Long, Long> epochs = new HashMap<>();
        numbered(directories.workers())
                .filter(name -> name.group(2) != null)
                .map(name -> Map.entry(Long.valueOf(name.group(1)), Long.valueOf(name.group(2))))
                .sorted(Map.Entry.<Long, Long>comparingByValue().reversed())
                .limit(MAX_RUNS)
                .forEach(run -> epochs.putIfAbsent(run.getKey(), run.getValue()));
        runs = Optional.of(Runs.newBuilder().putAllEpochs(epochs).build());
    }

    /// A controller has found that this directory is a copy of a connected node's.
    void refusedAsCopy() {
        copy = true;
    }

    private static long place(Path data) {
        try {
            Object inode = Files.readAttributes(data, BasicFileAttributes.class).fileKey();
            return (long) ProcessStat.bootId().hashCode() << 32
                    | Objects.hashCode(inode) & 0xffffffffL;
        } catch (IOException unknown) {
            return 0;
        }
    }

    private static long highestIn(Path folder) {
        return numbered(folder).mapToLong(name -> Long.parseLong(name.group(1))).max().orElse(0);
    }

    private static Stream<Matcher> numbered(Path folder) {
        return Stream.of(Objects.requireNonNullElse(folder.toFile().list(), new String[0]))
                .map(NUMBERED::matcher)
                .filter(Matcher::matches);
    }

    /// Moves the files. Runs on the queue of [DiskActions], before any order of the same stream.
    void setAside(Registered answer) {
        runs = Optional.empty();
        try {
            if (answer.hasFiles()) {
                moveAll(answer);
            }
            failure = Optional.empty();
        } catch (IOException | UncheckedIOException failed) {
            failure =
                    Optional.of(
                            "files of an earlier cluster or journal cannot be set aside (%s); move them by hand"
                                    .formatted(failed));
        }
    }

    /// {@return why files remain that new jobs would find}
    Optional<String> failure() {
        return failure;
    }

    private void moveAll(Registered answer) throws IOException {
        Fork fork = unfinished.earliest(Wire.fork(answer.getFiles()));
        unfinished = fork;
        List<Path> found = new ArrayList<>(beyond(directories.workers(), fork));
        found.addAll(beyond(directories.checkpoints(), fork));
        if (!sharesOutputs) {
            found.addAll(beyond(directories.outputs(), fork));
        }
        if (!found.isEmpty() || checkpoints.hasFrom(fork.jobId())) {
            Path target = move(found, data, fork);
            checkpoints.setAside(fork.jobId(), target.resolve("checkpoint-store"));
        }
        directories.deletions().forget(fork);
        unfinished = Fork.NONE;
        long next = answer.getFiles().getNextJobId();
        if (next > 0 && highest.number() >= next) {
            // The controller has not skipped these numbers, so they were another cluster's.
            highest.set(next - 1);
        }
        if (sharesOutputs) {
            setAsideShared(answer.getOutputs());
        }
    }

    /// The first node that registers in a timeline does this for all that use the folder.
    private void setAsideShared(FileVerdict verdict) throws IOException {
        if (verdict.getLineage().equals(sharedLineage)) {
            return;
        }
        Fork fork = Wire.fork(verdict);
        try (FileChannel file =
                        FileChannel.open(
                                directories.outputs().resolve(".timelines.lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                FileLock _ = file.lock()) {
            if (read(sharedFile()).equals(sharedLineage)) {
                List<Path> found = beyond(directories.outputs(), fork);
                if (!found.isEmpty()) {
                    move(found, directories.outputs(), fork);
                }
                write(sharedFile(), verdict.getLineage());
            }
        } catch (IOException | OverlappingFileLockException failed) {
            if (read(sharedFile()).equals(sharedLineage)) {
                if (!beyond(directories.outputs(), fork).isEmpty()) {
                    throw new IOException(directories.outputs() + ": " + failed, failed);
                }
                write(sharedFile(), verdict.getLineage());
            }
        }
    }

    /// Takes the lineage of a registration, without waiting for the disk.
    void claim(String next) {
        claimed = next;
    }

    /// Makes the next registration try again to set files aside.
    void dropClaim() {
        claimed = lineage;
    }

    /// Stores the lineage, after the agent's journal has forgotten what was set aside.
    void remember(String next) {
        if (!stored || !next.equals(lineage)) {
            lineage = next;
            stored = write(data.resolve("timelines"), next);
        }
    }

    private Path sharedFile() {
        return directories.outputs().resolve(".timelines");
    }

    private static List<Path> beyond(Path parent, Fork fork) throws IOException {
        try (Stream<Path> entries = Files.list(parent)) {
            return entries.filter(entry -> excluded(entry, fork)).toList();
        }
    }

    private static boolean excluded(Path entry, Fork fork) {
        Matcher name = NUMBERED.matcher(String.valueOf(entry.getFileName()));
        return name.matches()
                && fork.excludes(
                        Long.parseLong(name.group(1)),
                        name.group(2) == null ? 0 : Long.parseLong(name.group(2)));
    }

    /// {@return the new folder, which is closed to other accounts}
    private static Path move(List<Path> entries, Path root, Fork fork) throws IOException {
        Path target =
                Files.createTempDirectory(
                        Files.createDirectories(root.resolve("set-aside")),
                        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "")
                                + "-",
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rwx------")));
        for (Path entry : entries) {
            Path moved = target.resolve(root.relativize(entry));
            Files.createDirectories(moved.resolveSibling(""));
            Files.move(entry, moved);
        }
        LOG.warn(
                "the controller is new, restored or an older copy, and numbers jobs from {} and"
                        + " epochs from {} anew; the earlier files with these numbers are now in {},"
                        + " where nothing deletes them",
                fork.jobId(),
                fork.epoch(),
                target);
        return target;
    }

    private static String read(Path file) {
        try {
            return SmallFile.regularText(file, MAX_LINEAGE_BYTES);
        } catch (IOException missing) {
            return "";
        }
    }

    /// A folder without the file is adopted, while an outdated file would have newer work set
    /// aside. So a file that cannot be replaced, as on a full disk, is deleted.
    private static boolean write(Path file, String text) {
        try {
            AtomicFile.of(file).writeDurably(text);
            return true;
        } catch (IOException failed) {
            LOG.warn(
                    "{} could not be written and is {}: {}",
                    file,
                    file.toFile().delete() ? "deleted" : "unchanged",
                    failed.toString());
            return false;
        }
    }
}
