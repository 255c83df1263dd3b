package io.stoker.agent.start;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.container.Image;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.device.WorkerGpus;
import io.stoker.agent.launch.WorkerCommand;
import io.stoker.agent.sandbox.BatchContainers.Wrappers;
import io.stoker.agent.sandbox.ChosenFolders;
import io.stoker.agent.sandbox.ContainerFolders;
import io.stoker.agent.sandbox.JobUser;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.checkpoint.CheckpointInterval;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.search.SearchRules;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What the steps of one launch have worked out so far. One thread uses it.
final class Launch {

    final PendingStart start;
    final WorkerKey key;
    final WorkerDirectory directory;

    /// The checkpoint that was put back for the worker.
    final Optional<Restored> restored;

    Order.StartWorker order;

    /// Empty for the agent's own user.
    Optional<JobUser> user = Optional.empty();

    Optional<ChosenFolders> chosen = Optional.empty();
    Optional<Image> image = Optional.empty();
    boolean unpacked;
    Path checkpoints;
    List<Path> inputs = List.of();

    /// The folders of its `setup` and its downloads.
    List<Path> caches = List.of();

    /// Where the program starts.
    Path work;

    SortedMap<String, String> variables = new TreeMap<>();

    /// The variables of each rank that the worker starts; empty if it runs one program.
    SortedMap<Integer, SortedMap<String, String>> ranks = new TreeMap<>();

    WorkerCommand command = WorkerCommand.of(List.of());

    /// The file that the program's name stands for.
    String executable = "";

    Wrappers scriptContainer = Wrappers.NONE;
    Cell cell = Cell.NONE;
    @Nullable WorkerGpus gpus;
    @Nullable ContainerFolders containerFolders;

    private String step = "";

    Launch(
            PendingStart start,
            WorkerDirectory directory,
            Order.StartWorker order,
            Optional<Restored> restored) {
        this.start = start;
        this.key = start.key();
        this.directory = directory;
        this.order = order;
        this.restored = restored;
        this.checkpoints = directory.path();
        this.work = directory.work();
    }

    void enter(LaunchStep next) {
        step = next.name();
        waitsFor("");
    }

    /// Adds a path or a name to the message that this step would get if it hung.
    void waitsFor(Object detail) {
        start.step(step, detail);
    }

    /// @param timeoutMillis the step's own timeout, which the start's deadline must allow
    void waitsFor(Object detail, long timeoutMillis) {
        start.step(step, detail, timeoutMillis);
    }

    /// Touches a path that only a wrapper opens, so that a hang is found early and under its name.
    void probe(Path path) throws IOException {
        waitsFor(path);
        JobUser.filesOf(user).exists(path);
    }

    JobSpec job() {
        return order.spec();
    }

    WorkerGpus gpus() {
        return Objects.requireNonNull(gpus);
    }

    boolean isBatch() {
        return job().launch().launcher() == LaunchRules.Launcher.BATCH;
    }

    boolean hasShell() {
        return image.map(Image::hasShell).orElse(true);
    }

    /// {@return its `STOKER_RANK`}
    int rank() {
        return order.gang().rankOf(order.allocation().rank());
    }

    int place() {
        return order.gang().placeOf(order.allocation().rank());
    }

    long checkpointIntervalMillis() {
        return CheckpointInterval.advise(
                order.recovery().saveMillis(), order.recovery().failureMillis());
    }

    /// {@return the job's `checkpoint.path`} It may name the job, so that several can save below
    /// one directory.
    String sharedCheckpoints() {
        return job().checkpoint()
                .path()
                .replace("${STOKER_JOB_ID}", Long.toString(order.jobId()))
                .replace("${STOKER_JOB_NAME}", job().name());
    }

    /// {@return what a later agent needs to adopt the worker}
    WorkerDirectory.Spec stored(String bootId) {
        long hangMillis = job().failures().hangMillis();
        // After a replacement the leader ends a gang that is silent for `joinTimeout`.
        long silenceMillis =
                hangMillis > 0
                        ? hangMillis
                        : WorkerRetries.of(job()).map(WorkerRetries::joinMillis).orElse(0L);
        return new WorkerDirectory.Spec(
                bootId,
                order.allocation().memoryMib(),
                job().stop().checkpointSignal(),
                job().workingDirectory().orElse(""),
                order.recovery().failureMillis(),
                silenceMillis,
                sharedCheckpoints(),
                job().logs().keepMillis(),
                job().logs().progressPattern(),
                job().search().map(SearchRules::metric).orElse(""));
    }
}
