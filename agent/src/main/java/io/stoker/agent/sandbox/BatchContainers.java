package io.stoker.agent.sandbox;

import io.stoker.agent.container.Image;
import io.stoker.agent.container.ImageCache;
import io.stoker.agent.container.ImageExport;
import io.stoker.agent.container.ImageName;
import io.stoker.agent.container.ImagePulls;
import io.stoker.agent.container.RootlessContainer;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.device.NodeDevices;
import io.stoker.agent.os.Trees;
import io.stoker.agent.workdir.Notifier;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.Workload;
import io.stoker.model.worker.Order;
import io.stoker.spec.sbatch.ContainerOptions;
import io.stoker.spec.sbatch.Misuse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares the containers of steps and batch scripts. Safe for any thread.
public final class BatchContainers {
    private static final Logger LOG = LoggerFactory.getLogger(BatchContainers.class);

    /// What puts a program into its container, from the inside out.
    ///
    /// @param enter around each task
    /// @param hold around all tasks, as the job's user
    /// @param export around everything, as the agent's user
    public record Wrappers(
            UnaryOperator<List<String>> enter,
            UnaryOperator<List<String>> hold,
            UnaryOperator<List<String>> export) {
        /// No container.
        public static final Wrappers NONE = new Wrappers(argv -> argv, argv -> argv, argv -> argv);
    }

    private record Wanted(WorkerKey worker, String image) {}

    private final ImagePulls pulls;
    private final NodeDevices devices;
    private final Path tools;
    private final ImageCache cache;
    private final Map<Wanted, CompletableFuture<ImageExport>> images = new ConcurrentHashMap<>();

    public BatchContainers(ImagePulls pulls, NodeDevices devices, Path tools) {
        this.pulls = pulls;
        this.devices = devices;
        this.tools = tools;
        this.cache = new ImageCache(tools.resolveSibling("image-cache"), pulls.cacheMib());
    }

    /// Looks for a named image, and pulls it, in the background.
    ///
    /// @return done when [#prepare] will not wait; that reports a failure
    public CompletableFuture<?> fetch(WorkerKey key, ContainerOptions options) {
        return lookUp(key, options)
                .<CompletableFuture<?>>map(image -> image.handle((_, _) -> true))
                .orElse(CompletableFuture.completedFuture(true));
    }

    /// The same for the script of a worker that is about to start.
    public CompletableFuture<?> fetch(WorkerKey key, Order.StartWorker order) {
        try {
            return fetch(
                    key,
                    decode(
                            runsScript(order)
                                    ? order.spec()
                                            .environment()
                                            .getOrDefault(ContainerOptions.VARIABLE, "")
                                    : ""));
        } catch (Program.NotRunnable reportedAtTheStart) {
            return CompletableFuture.completedFuture(true);
        }
    }

    private Optional<CompletableFuture<ImageExport>> lookUp(
            WorkerKey key, ContainerOptions options) {
        return Optional.of(options.text("image"))
                .filter(name -> !name.isEmpty() && !options.imageIsPath())
                .map(name ->
                        images.computeIfAbsent(
                                new Wanted(key, name),
                                _ -> pulls.export(new ImageName(name), key)));
    }

    /// A script that only becomes `srun` leaves the container to its step.
    private static boolean runsScript(Order.StartWorker order) {
        return order.spec().launch().launcher() == LaunchRules.Launcher.BATCH
                && order.gang().placeOf(order.allocation().rank()) == 0
                && !(order.spec().workload() instanceof Workload.Script script
                        && script.text().startsWith("#!/bin/sh\nexec srun "));
    }

    public static ContainerOptions decode(String text) throws Program.NotRunnable {
        try {
            return ContainerOptions.decode(text);
        } catch (Misuse wrong) {
            throw Program.NotRunnable.onAnyNode(1, wrong.words());
        }
    }

    /// Prepares the container of a worker's script, if it has one.
    ///
    /// @param variables the worker's; they get the options that its steps inherit
    public Wrappers prepareScript(
            WorkerKey key,
            Order.StartWorker order,
            WorkerDirectory worker,
            Optional<JobUser> user,
            Map<String, String> variables,
            Path work)
            throws IOException, Program.NotRunnable {
        if (!variables.containsKey(ContainerOptions.VARIABLE)) {
            return Wrappers.NONE;
        }
        SortedMap<String, String> values =
                new TreeMap<>(
                        decode(variables.getOrDefault(ContainerOptions.VARIABLE, "")).values());
        if (values.remove("job-file") != null) {
            // As with other launchers, `workdir` is there and `env` wins over the image.
            values.put("workdir", work.toString());
            if (work.getNameCount() > 0) {
                values.put("mounts", work.toString());
            }
            values.put(
                    "env",
                    order.spec().environment().keySet().stream()
                            .map(name -> name.replace(JobSpec.SECRET, ""))
                            .filter(name -> name.matches("\\w+"))
                            .collect(Collectors.joining(",")));
        }
        ContainerOptions options = new ContainerOptions(values).resolvedIn(work.toString());
        variables.put(ContainerOptions.VARIABLE, options.encoded());
        return options.wanted() && runsScript(order)
                ? prepare(
                        key,
                        new ContainerPlan(options, worker, variables, work),
                        worker.path(),
                        user)
                : Wrappers.NONE;
    }

    /// Writes a plan into the folder of its step or worker, which is made unless the image is
    /// missing.
    public Wrappers prepare(WorkerKey key, ContainerPlan plan, Path folder, Optional<JobUser> user)
            throws IOException, Program.NotRunnable {
        Optional<CompletableFuture<ImageExport>> lookup = lookUp(key, plan.options());
        if (lookup.isPresent() && lookup.get().isCompletedExceptionally()) {
            images.values().remove(lookup.get());
            throw new Program.NotRunnable(
                    1, String.valueOf(lookup.get().exceptionNow().getMessage()));
        }
        Optional<ImageExport> image = lookup.map(CompletableFuture::join);
        RootlessContainer container =
                new RootlessContainer(install(), Files.createDirectories(folder));
        int uid = (int) Files.getAttribute(plan.worker().work(), "unix:uid");
        Path containers = Files.createDirectories(ContainerPlan.containers(plan.worker()));
        Path cached = cache.open(uid, containers);
        Optional<String> driver = devices.driverScript();
        Map<String, String> options =
                plan.settings(folder, tools, driver.isPresent(), devices.mounts());
        options.putAll(
                Map.of(
                        "uid",
                        "" + uid,
                        "cache",
                        cached.toString(),
                        "limit_kib",
                        "" + (cache.limitMib() << 10)));
        List<Path> written =
                List.of(
                        containers,
                        cached,
                        Files.write(
                                container.file("mounts"),
                                plan.mounts(
                                        tools,
                                        driver.map(_ -> devices.siteMps()),
                                        devices.mounts())),
                        Files.writeString(container.file("driver"), driver.orElse("")),
                        Files.writeString(
                                container.file("rc"), image.map(ImageExport::rc).orElse("")),
                        Files.write(
                                container.file("environment"),
                                lines(
                                        image.map(ImageExport::image)
                                                .map(Image::environment)
                                                .orElseGet(TreeMap::new))));
        // Root reads this one into the archive, so it stays root's.
        Files.write(container.file("options"), lines(options)).toFile().setReadable(true, false);
        if (user.isPresent()) {
            for (Path path : written) {
                user.get().own(path);
            }
        }
        return new Wrappers(
                container::enter,
                container::hold,
                argv -> image.map(one -> container.export(one, uid, argv)).orElse(argv));
    }

    private static List<String> lines(Map<String, String> values) {
        return values.entrySet().stream()
                .map(one -> one.getKey() + "=" + one.getValue().replace('\n', ' '))
                .toList();
    }

    private synchronized Path install() throws IOException {
        for (String name : RootlessContainer.SCRIPTS) {
            Notifier.install(
                    Files.createDirectories(scripts()), name, RootlessContainer.script(name));
        }
        return scripts();
    }

    private Path scripts() {
        return tools.resolve("containers");
    }

    /// {@return the command that runs `argv` where a worker's script runs}
    public List<String> besideScript(WorkerDirectory worker, List<String> argv) {
        RootlessContainer container = new RootlessContainer(scripts(), worker.path());
        return RootlessContainer.isPlanned(worker.path()) ? container.enter(argv) : argv;
    }

    public ImageCache cache() {
        return cache;
    }

    /// Deletes the containers of a worker that has ended, in the background.
    public void release(WorkerKey key, WorkerDirectory worker) {
        images.keySet().removeIf(wanted -> wanted.worker().equals(key));
        if (Files.exists(ContainerPlan.containers(worker))) {
            Thread.ofPlatform()
                    .daemon()
                    .name("stoker-containers")
                    .start(() -> {
                        Trees.deleteIfPossible(ContainerPlan.containers(worker));
                        try {
                            cache.prune();
                        } catch (IOException failed) {
                            LOG.warn("unpacked images could not be deleted: {}", failed.toString());
                        }
                    });
        }
    }
}
