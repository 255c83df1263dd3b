package io.stoker.agent.probe;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.ReplicaTemplate.Probe;
import io.stoker.model.edge.SocketOwners;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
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
            Optional<PortCheck.Failure> failure = check(probe);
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

    /// Another user of the node can listen on the port before the engine does. That program must
    /// get the key neither from the probe, nor from gateways after a probe that has passed.
    private Optional<PortCheck.Failure> check(Probe probe) {
        if (note.engineKey().isEmpty() || !SocketOwners.areListed()) {
            return PortCheck.failure(host, note.port(), probe, note.engineKey());
        }
        OptionalInt uid = SocketOwners.listener(new InetSocketAddress(host, note.port()));
        if (uid.isPresent() && isTrusted(uid.getAsInt())) {
            return PortCheck.failure(host, note.port(), probe, note.engineKey());
        }
        var refusal =
                new PortCheck.Failure(
                        "%s listens on port %d; the program must run under the job's account"
                                .formatted(SocketOwners.describe(uid), note.port()),
                        false);
        return uid.isPresent()
                ? Optional.of(refusal)
                : PortCheck.failure(host, note.port(), probe, "").or(() -> Optional.of(refusal));
    }

    private boolean isTrusted(int uid) {
        try {
            return SocketOwners.isOwnOrRoot(uid)
                    || new WorkerDirectory(directory)
                            .files()
                            .account()
                            .filter(account -> account.uid() == uid)
                            .isPresent();
        } catch (IOException unreadable) {
            return false;
        }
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
            Optional<PortCheck.Failure> failure = note.wasReady() ? check(probe) : Optional.empty();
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
