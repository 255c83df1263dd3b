package io.stoker.chaos.edge;

import io.stoker.chaos.SeedRunner;
import io.stoker.chaos.TrialRunner;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/// Runs trials with one planted bug after the other, until one of them sees it: first the bug's
/// stored seed, then the seeds from 1.
public final class BugBank {

    /// Every planted bug is to be found within so many trials. About one trial in a hundred shows
    /// the rarest, and which one changes with the code.
    public static final int MOST_SEEDS = 500;

    /// What came of one bug.
    ///
    /// @param seeds trials that it took; those that were made in vain when it was not found
    /// @param violation what gave it away, empty when nothing did
    public record Found(PlantedBug bug, int seeds, String violation) {

        /// {@return whether it was found}
        public boolean found() {
            return !violation.isEmpty();
        }

        /// {@return the seed of the last trial}
        public long seed() {
            return seedOf(bug, seeds);
        }
    }

    private BugBank() {}

    /// {@return what came of these bugs, in their order; of fewer when somebody wants an end}
    ///
    /// @param mostSeeds trials after which a bug counts as not found
    public static List<Found> run(
            List<PlantedBug> bugs, int mostSeeds, int threads, BooleanSupplier endsNow) {
        Map<String, List<Edit>> edits = new LinkedHashMap<>();
        bugs.forEach(bug -> edits.put(bug.name(), bug.edits()));
        var loader = new MutantLoader(BugBank.class.getClassLoader(), edits);
        loader.prepare();
        // Without its bug, the trial of a seed is the same for all bugs.
        Map<String, String> withoutBug = new ConcurrentHashMap<>();
        List<Found> found = new ArrayList<>();
        try (ExecutorService workers =
                Executors.newFixedThreadPool(
                        threads, Thread.ofPlatform().daemon().name("bug-", 0).factory())) {
            List<Future<Found>> searches = new ArrayList<>();
            for (PlantedBug bug : bugs) {
                searches.add(
                        workers.submit(() -> search(bug, loader, withoutBug, mostSeeds, endsNow)));
            }
            for (Future<Found> search : searches) {
                found.add(search.get());
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException broken) {
            throw new IllegalStateException("a trial could not be run", broken.getCause());
        }
        return found;
    }

    private static long seedOf(PlantedBug bug, int trial) {
        return trial == 1 ? bug.seed() : trial - 1;
    }

    private static Found search(
            PlantedBug bug,
            MutantLoader loader,
            Map<String, String> withoutBug,
            int mostSeeds,
            BooleanSupplier endsNow) {
        String name = (bug.check().isEmpty() ? TrialRunner.class : Scripts.class).getName();
        SeedRunner runner =
                ServiceLoader.load(SeedRunner.class, loader).stream()
                        .filter(provider -> provider.type().getName().equals(name))
                        .findFirst()
                        .orElseThrow()
                        .get();
        int seeds = 0;
        String violation = "";
        while (seeds < mostSeeds && violation.isEmpty() && !endsNow.getAsBoolean()) {
            long seed = seedOf(bug, ++seeds);
            String reported = ActiveBug.during(bug, () -> runner.run(seed));
            // A seed that fails anyway says nothing about the bug.
            if (!reported.isEmpty()
                    && reported.startsWith(bug.check())
                    && withoutBug.computeIfAbsent(name + seed, _ -> runner.run(seed)).isEmpty()) {
                violation = reported;
            }
        }
        return new Found(bug, seeds, violation);
    }
}
