package io.stoker.control.watch;

import io.stoker.control.loop.SilentWorker;
import io.stoker.control.loop.SilentWorker.Rank;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Tells hung ranks from those that wait for them. A rank waits for another that has entered fewer
/// collectives of a common process group. The culprits are awaited, and wait for nobody.
///
/// @param members the workers with such a rank; empty when it is not clear
/// @param step the highest that a rank has finished
record HangCulprits(List<Integer> members, long step) {

    static HangCulprits among(List<SilentWorker> workers) {
        List<Rank> ranks = workers.stream().flatMap(one -> one.ranks().stream()).toList();
        Predicate<Rank> hangs =
                ranks.stream().anyMatch(Rank::frozen) ? Rank::frozen : behind(ranks);
        List<Integer> members =
                workers.stream()
                        .filter(one -> one.ranks().stream().anyMatch(hangs))
                        .map(one -> one.worker().rank())
                        .toList();
        boolean clear =
                2 * members.size() <= workers.size()
                        && ranks.stream().filter(hangs).noneMatch(Rank::inPhase)
                        && workers.stream()
                                .allMatch(one ->
                                        one.ranks().size() == workers.getFirst().ranks().size());
        return new HangCulprits(
                clear ? members : List.of(), ranks.stream().mapToLong(Rank::step).max().orElse(0));
    }

    private static Predicate<Rank> behind(List<Rank> ranks) {
        var lowest = new TreeMap<Long, Long>();
        var highest = new TreeMap<Long, Long>();
        for (Rank rank : ranks) {
            rank.collectives()
                    .forEach((group, count) -> {
                        lowest.merge(group, count, Math::min);
                        highest.merge(group, count, Math::max);
                    });
        }
        return rank ->
                lowest.entrySet().containsAll(rank.collectives().entrySet())
                        && !highest.entrySet().containsAll(rank.collectives().entrySet());
    }
}
