package io.stoker.agent.workdir;

import io.stoker.agent.core.WorkerKey;
import io.stoker.model.Order;
import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Keeps the file that tells a worker where it stands in its gang: there from its start, and
/// replaced in one step whenever the gang grows or shrinks. One line of JSON:
///
/// ```
/// {"rank":1,"worldSize":3,"member":1,"members":[0,1,4],"nodes":["a","a","b"],
///  "masterAddress":"10.0.0.1","masterPort":20001}
/// ```
///
/// `nodes` has the node of each rank, `members` who has it. A worker's rank does not change while
/// it runs, because those with the highest ranks leave first. Who joins later may get the rank of
/// one that left, but never its number as a member: so two gangs of a job never have the same line.
///
/// Safe for use by several threads.
public final class GangFile {

    private final Path workers;
    private final Map<WorkerKey, Order.Gang> newest = new ConcurrentHashMap<>();

    /// @param workers the directory that holds the workers' directories
    public GangFile(Path workers) {
        this.workers = workers;
    }

    /// The worker's gang is this from now on.
    public void set(WorkerKey key, Order.Gang gang) {
        newest.put(key, gang);
    }

    /// The worker is gone.
    public void forget(WorkerKey key) {
        newest.remove(key);
    }

    /// Writes the newest gang of a worker, if its directory is there.
    public synchronized void write(WorkerKey key) throws IOException {
        Order.Gang gang = newest.get(key);
        WorkerDirectory directory = WorkerDirectory.of(workers, key);
        if (gang == null || !Files.isDirectory(directory.path())) {
            return;
        }
        AtomicFile.of(directory.gang()).write(json(gang, key.rank()));
    }

    /// Writes down which gang a worker knows from its start: `stoker-notify wait-membership` tells
    /// it every later one.
    public void know(WorkerKey key, Order.Gang gang) throws IOException {
        WorkerDirectory directory = WorkerDirectory.of(workers, key);
        Files.writeString(directory.knownGang(), json(gang, key.rank()));
    }

    private static String json(Order.Gang gang, int rank) {
        String nodes =
                gang.nodes().stream()
                        .map(name -> "\"" + name + "\"")
                        .collect(Collectors.joining(","));
        String members =
                IntStream.range(0, gang.nodes().size())
                        .map(place -> gang.ranks().isEmpty() ? place : gang.ranks().get(place))
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(","));
        return "{\"rank\":%d,\"worldSize\":%d,\"member\":%d,\"members\":[%s],\"nodes\":[%s],\"masterAddress\":\"%s\",\"masterPort\":%d}%n"
                .formatted(
                        gang.placeOf(rank),
                        gang.nodes().size(),
                        rank,
                        members,
                        nodes,
                        gang.masterAddress(),
                        gang.masterPort());
    }
}
