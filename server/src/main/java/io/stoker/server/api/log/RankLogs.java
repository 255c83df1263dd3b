package io.stoker.server.api.log;

import io.stoker.model.image.WorkerImage;
import io.stoker.model.worker.WorkerState;
import io.stoker.server.view.Ranks;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Which workers' logs make up the logs of some ranks.
///
/// @param workers by member number
/// @param omitted the newest of the earlier workers that are not among them
record RankLogs(List<WorkerImage> workers, Optional<WorkerImage> omitted) {
    private static final int MAX_EARLIER = 32;

    /// @param asked the parameter `rank`; a member number means that worker alone
    /// @param current one worker of each rank
    static RankLogs of(Ranks ranks, String asked, List<WorkerImage> current) {
        if (!ranks.replaceable() || asked.matches("m\\d+")) {
            return new RankLogs(current, Optional.empty());
        }
        Set<Integer> wanted = current.stream().map(ranks::rank).collect(Collectors.toSet());
        List<WorkerImage> all =
                ranks.workers().stream()
                        .filter(one ->
                                one.state() != WorkerState.SPARE
                                        && wanted.contains(ranks.rank(one)))
                        .toList();
        // By the time of leaving, so that a follower never gets a dropped log a second time.
        List<WorkerImage> earlier =
                all.stream()
                        .filter(one -> !one.member())
                        .sorted(Comparator.comparingLong(WorkerImage::leftAt).reversed())
                        .toList();
        return new RankLogs(
                Stream.of(
                                current.stream(),
                                all.stream().filter(WorkerImage::member),
                                earlier.stream().limit(MAX_EARLIER))
                        .flatMap(some -> some)
                        .distinct()
                        .sorted(Comparator.comparingInt(one -> one.allocation().rank()))
                        .toList(),
                earlier.stream()
                        .skip(MAX_EARLIER)
                        .filter(one -> !current.contains(one))
                        .findFirst());
    }

    static String note(WorkerImage omitted) {
        return "only the last %d replaced workers are read; name an earlier one as the rank, such as m%d"
                .formatted(MAX_EARLIER, omitted.allocation().rank());
    }
}
