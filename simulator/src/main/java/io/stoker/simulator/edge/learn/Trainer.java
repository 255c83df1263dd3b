package io.stoker.simulator.edge.learn;

import io.stoker.simulator.edge.experiment.Experiment;
import io.stoker.simulator.edge.experiment.ExperimentException;
import io.stoker.simulator.edge.experiment.Simulation;
import io.stoker.simulator.learn.Training;
import io.stoker.simulator.learn.TrainingException;
import io.stoker.simulator.shell.Scenario;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/// Runs [Training] on experiments, with a pool of threads.
public final class Trainer {
    /// Follows a training run.
    public interface Listener {
        /// So many episodes are done.
        void progressed(int episodes);

        /// The learning curve has a new point.
        void validated(Training.Point point);

        /// {@return whether to end now}; asked from every thread
        boolean interrupted();
    }

    private Trainer() {}

    /// Trains on all experiments in turn.
    ///
    /// @throws ExperimentException when an experiment cannot be learned from, or training diverges
    public static Training.Outcome run(
            List<Experiment> experiments,
            Training.Settings settings,
            int threads,
            Listener listener) {
        List<LongFunction<Scenario>> workloads =
                experiments.stream().map(Trainer::workload).toList();
        try (ExecutorService executor = Executors.newFixedThreadPool(threads)) {
            return Training.run(workloads, settings, new Pool(executor, listener));
        } catch (TrainingException | IllegalArgumentException refused) {
            throw new ExperimentException(String.valueOf(refused.getMessage()));
        }
    }

    private static LongFunction<Scenario> workload(Experiment experiment) {
        if (experiment.repack().isPresent() || !experiment.world().services().isEmpty()) {
            throw new ExperimentException(
                    "learn: expected an experiment with jobs alone; remove `engine: repack` and `services`");
        }
        long capacityMilli =
                experiment.world().nodes().stream()
                        .mapToLong(node -> 1_000L * node.gpus().size())
                        .sum();
        return seed ->
                Simulation.scenario(
                        experiment.withSeed(seed),
                        experiment.workload().arrivals(seed, capacityMilli));
    }

    private record Pool(ExecutorService executor, Listener listener) implements Training.Host {
        @Override
        public <T> List<T> runAll(List<Supplier<T>> tasks) {
            List<CompletableFuture<T>> running =
                    tasks.stream()
                            .map(task -> CompletableFuture.supplyAsync(task, executor))
                            .toList();
            try {
                return running.stream().map(CompletableFuture::join).toList();
            } catch (CompletionException failed) {
                throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
            }
        }

        @Override
        public boolean interrupted() {
            return listener.interrupted();
        }

        @Override
        public void progressed(int episodes) {
            listener.progressed(episodes);
        }

        @Override
        public void validated(Training.Point point) {
            listener.validated(point);
        }
    }
}
