package io.stoker.agent.notify;

import io.stoker.agent.core.WorkerKey;
import io.stoker.model.search.TrialReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The newest values of each worker, on their way to the controller: each is handed over once, and
/// all of them again when the controller may have forgotten them. Soft state. Safe for use by
/// several threads.
public final class ProgressBoard {

    /// Numbers by name that one worker may have; further names are not heard.
    static final int MOST_SCALARS = 64;

    private static final int LONGEST_NAME = 100;

    /// An exit is repeated until the leader has it, so trials are kept beyond their end.
    private static final int MAX_TRIALS = 4_096;

    /// What a worker said last.
    ///
    /// @param step the step it is at, -1 when it did not say
    /// @param of steps in all, 0 when it did not say
    /// @param scalars its numbers that are new: of each name the lowest, highest and newest, in the
    ///   order in which it said them
    public record Newest(WorkerKey key, long step, long of, List<Said.Scalar> scalars) {
        public Newest {
            scalars = List.copyOf(scalars);
        }
    }

    private static final class Values {
        final Map<String, Said.Scalar> scalars = new TreeMap<>();
        final Map<String, List<Said.Scalar>> news = new TreeMap<>();
        long step = -1;
        long of;
        boolean fresh;
        boolean gone;
    }

    private final Map<WorkerKey, Values> workers = new LinkedHashMap<>();
    private final SequencedMap<WorkerKey, TrialReadings> trials = new LinkedHashMap<>();
    private final Set<WorkerKey> joined = new ConcurrentSkipListSet<>();
    private final Consumer<WorkerKey> onJoin;

    /// @param onJoin hears of each join at once, because a gang may wait for it
    public ProgressBoard(Consumer<WorkerKey> onJoin) {
        this.onJoin = onJoin;
    }

    void join(WorkerKey key) {
        if (joined.add(key)) {
            onJoin.accept(key);
        }
    }

    /// {@return the live workers that have reported that they joined their gang}
    public List<WorkerKey> joined() {
        return List.copyOf(joined);
    }

    synchronized void add(WorkerKey key, Said.Progress said) {
        Values values = workers.computeIfAbsent(key, _ -> new Values());
        values.step = said.step();
        // A total that has been passed was that of something else, such as one epoch.
        values.of = said.of() == 0 && said.step() <= values.of ? values.of : said.of();
        values.fresh = true;
    }

    synchronized void add(WorkerKey key, Said.Scalar said) {
        if (said.name().length() > LONGEST_NAME) {
            return;
        }
        Values values = workers.computeIfAbsent(key, _ -> new Values());
        if (!trials.isEmpty() && trials.get(key) instanceof TrialReadings trial) {
            trial.add(said, values.step, values.of);
            values.fresh = true;
        }
        if (values.scalars.size() < MOST_SCALARS || values.scalars.containsKey(said.name())) {
            values.scalars.put(said.name(), said);
            values.news.merge(said.name(), List.of(said), ProgressBoard::extremesAndNewest);
            values.fresh = true;
        }
    }

    /// The worker is a trial of a search by this metric.
    synchronized void follow(WorkerKey key, String metric) {
        trials.putIfAbsent(key, new TrialReadings(metric));
        if (trials.size() > MAX_TRIALS) {
            trials.keySet().stream()
                    .filter(one -> !workers.containsKey(one))
                    .findFirst()
                    .ifPresent(trials::remove);
        }
    }

    /// {@return what a worker has said of its search's metric; empty unless it is a trial}
    ///
    /// @param succeeded whether it has exited with 0, so that its newest value is its last
    public synchronized Optional<TrialReport> trial(WorkerKey key, boolean succeeded) {
        return Optional.ofNullable(trials.get(key)).map(one -> one.report(succeeded));
    }

    /// A spike between two heartbeats belongs in the curve.
    private static List<Said.Scalar> extremesAndNewest(
            List<Said.Scalar> earlier, List<Said.Scalar> newest) {
        List<Said.Scalar> all = new ArrayList<>(earlier);
        all.addAll(newest);
        // Of equal values, these find the first, which is the newest.
        Comparator<Said.Scalar> byValue = Comparator.comparingDouble(Said.Scalar::value);
        Said.Scalar lowest = Collections.min(all.reversed(), byValue);
        Said.Scalar highest = Collections.max(all.reversed(), byValue);
        all.subList(0, earlier.size()).removeIf(one -> !one.equals(lowest) && !one.equals(highest));
        return all.reversed().stream().distinct().toList().reversed();
    }

    /// A worker is gone; what it said last is still handed over.
    synchronized void forget(WorkerKey key) {
        joined.remove(key);
        Values values = workers.get(key);
        if (values != null) {
            values.gone = true;
        }
    }

    /// Drops the values of workers whose numbers the cluster hands out again.
    public synchronized void drop(Predicate<WorkerKey> foreign) {
        workers.keySet().removeIf(foreign);
        trials.keySet().removeIf(foreign);
    }

    /// {@return what is new since the last call}
    public synchronized List<Newest> take() {
        List<Newest> all = new ArrayList<>();
        workers.forEach((key, values) -> {
            if (values.fresh) {
                List<Said.Scalar> news =
                        values.news.values().stream().flatMap(List::stream).toList();
                all.add(new Newest(key, values.step, values.of, news));
                values.fresh = false;
                values.news.clear();
            }
        });
        workers.values().removeIf(values -> values.gone);
        return all;
    }

    /// The controller may have missed or forgotten everything: the next [#take] has it all.
    public synchronized void repeat() {
        for (Values values : workers.values()) {
            values.fresh = true;
            values.scalars.forEach((name, one) -> values.news.putIfAbsent(name, List.of(one)));
        }
    }
}
