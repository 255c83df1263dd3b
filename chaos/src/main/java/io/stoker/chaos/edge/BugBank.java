package io.stoker.chaos.edge;

import io.stoker.chaos.SeedRunner;
import io.stoker.chaos.TrialRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/// Plants one bug after the other, and counts the trials until one of them sees it.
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
    }

    private BugBank() {}

    /// {@return what came of these bugs, in their order; of fewer when somebody wants an end}
    ///
    /// @param mostSeeds trials after which a bug counts as not found
    public static List<Found> run(
            List<PlantedBug> bugs, int mostSeeds, int threads, BooleanSupplier endsNow) {
        List<Found> found = new ArrayList<>();
        try (ExecutorService workers =
                Executors.newFixedThreadPool(
                        threads, Thread.ofPlatform().daemon().name("bug-", 0).factory())) {
            List<Future<Found>> searches = new ArrayList<>();
            for (PlantedBug bug : bugs) {
                searches.add(workers.submit(() -> search(bug, mostSeeds, endsNow)));
            }
            for (Future<Found> search : searches) {
                found.add(search.get());
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException broken) {
            throw new IllegalStateException("a bug could not be planted", broken.getCause());
        }
        return found;
    }

    private static Found search(PlantedBug bug, int mostSeeds, BooleanSupplier endsNow) {
        var loader = new MutantLoader(BugBank.class.getClassLoader(), bug.edits());
        loader.prepare();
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
            seeds++;
            String reported = runner.run(seeds);
            violation = reported.startsWith(bug.check()) ? reported : "";
        }
        return new Found(bug, seeds, violation);
    }
}
