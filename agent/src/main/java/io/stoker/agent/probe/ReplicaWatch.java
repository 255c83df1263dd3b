package io.stoker.agent.probe;

import io.stoker.agent.core.WorkerKey;
import io.stoker.model.ReplicaTemplate.Probe;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Probes one replica, each probe on a virtual thread of its own.
final class ReplicaWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaWatch.class);

    /// A starting replica is probed this often, so that a cold start is not made longer.
    private static final long STARTING_PERIOD_MILLIS = 200;

    private final WorkerKey key;
    private final String host;
    private final Path directory;
    private final List<Thread> threads = new ArrayList<>();
    private volatile ReplicaNote note;
    private volatile Optional<ReplicaProbes.Result> readiness = Optional.empty();
    private volatile Optional<PortCheck.Failure> death = Optional.empty();

    ReplicaWatch(WorkerKey key, String host, Path directory, ReplicaNote note) {
        this.key = key;
        this.host = host;
        this.directory = directory;
        this.note = note;
    }

    ReplicaWatch start() {
        threads.add(Thread.startVirtualThread(this::watchReadiness));
        note.liveness()
                .ifPresent(probe ->
                        threads.add(Thread.startVirtualThread(() -> watchLiveness(probe))));
        return this;
    }

    void stop() {
        threads.forEach(Thread::interrupt);
    }

    Optional<ReplicaProbes.Result> result() {
        return death.map(why ->
                        new ReplicaProbes.Result(
                                key, note.port(), false, true, why.message(), why.timedOut()))
                .or(() -> readiness);
    }

    private void watchReadiness() {
        Probe probe = note.readiness();
        int failures = 0;
        do {
            Optional<PortCheck.Failure> failure =
                    PortCheck.failure(host, note.port(), probe, note.engineKey());
            failures = failure.isEmpty() ? 0 : failures + 1;
            if (failure.isEmpty() || !note.wasReady() || failures >= probe.failures()) {
                readiness =
                        Optional.of(
                                new ReplicaProbes.Result(
                                        key,
                                        note.port(),
                                        failure.isEmpty(),
                                        false,
                                        failure.map(PortCheck.Failure::message).orElse(""),
                                        failure.filter(PortCheck.Failure::timedOut).isPresent()));
            }
            if (failure.isEmpty() && !note.wasReady()) {
                rememberReady();
            }
        } while (sleep(
                note.wasReady()
                        ? probe.periodMillis()
                        : Math.min(probe.periodMillis(), STARTING_PERIOD_MILLIS)));
    }

    private void rememberReady() {
        note = note.ready();
        try {
            note.write(directory);
        } catch (IOException failed) {
            LOG.warn("{}: its readiness could not be recorded: {}", key, failed.toString());
        }
    }

    private void watchLiveness(Probe probe) {
        int failures = 0;
        // The controller may spare an overloaded replica, which can then recover.
        while (sleep(probe.periodMillis())) {
            Optional<PortCheck.Failure> failure =
                    note.wasReady()
                            ? PortCheck.failure(host, note.port(), probe, note.engineKey())
                            : Optional.empty();
            failures = failure.isEmpty() ? 0 : failures + 1;
            death = failures >= probe.failures() ? failure : Optional.empty();
        }
    }

    private static boolean sleep(long millis) {
        try {
            Thread.sleep(millis);
            return true;
        } catch (InterruptedException stopped) {
            return false;
        }
    }
}
