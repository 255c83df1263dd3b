package io.stoker.agent.slurm;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// What the steps of one script hold on each of its workers, and where a further one fits.
final class StepRoom {
    private final StepSize[] free;
    private final int[] steps;

    StepRoom(int workers, StepSize each) {
        free = new StepSize[workers];
        steps = new int[workers];
        Arrays.fill(free, each);
    }

    /// {@return workers with room, ascending; empty when too few have it} Those with the fewest
    /// steps come first.
    ///
    /// @param required the step must have one worker of each list, and takes the first with room
    /// @param others where its further workers may be
    Optional<List<Integer>> find(
            StepSize size, int count, List<List<Integer>> required, List<Integer> others) {
        Set<Integer> chosen = new TreeSet<>();
        Predicate<Integer> usable = worker -> fits(size, worker) && !chosen.contains(worker);
        for (List<Integer> choices : required) {
            Optional<Integer> worker = choices.stream().filter(usable).findFirst();
            if (worker.isEmpty()) {
                return Optional.empty();
            }
            chosen.add(worker.get());
        }
        others.stream()
                .filter(usable)
                .sorted(Comparator.comparingInt(worker -> steps[worker]))
                .limit(count - required.size())
                .forEach(chosen::add);
        return Optional.of(List.copyOf(chosen)).filter(all -> all.size() == count);
    }

    private boolean fits(StepSize size, int worker) {
        return size.equals(StepSize.NONE) || size.fits(free[worker]);
    }

    /// @param sign 1 when a step starts, -1 when it has ended
    void hold(StepSize size, Set<Integer> workers, int sign) {
        for (int worker : workers) {
            free[worker] = free[worker].plus(size, -sign);
            steps[worker] += sign;
        }
    }
}
