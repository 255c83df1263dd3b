package io.stoker.agent.workdir;

import io.stoker.agent.core.WorkerKey;
import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.SmallFile;
import io.stoker.model.worker.Membership;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Keeps the file that tells a worker where it stands in its gang: there from its start, and
/// replaced in one step whenever the gang grows or shrinks. One line of JSON:
///
/// ```
/// {"rank":1,"worldSize":3,"member":1,"members":[0,1,4],"nodes":["a","a","b"],
///  "masterAddress":"10.0.0.1","masterPort":20001,"generation":3}
/// ```
///
/// `nodes` has the node of each rank, `members` who has it. A worker's rank does not change while
/// it runs, because those with the highest ranks leave first. Who joins later may get the rank of
/// one that left, but never its number as a member: so two gangs of a job never have the same line.
///
/// Under `retries.scope: worker` any member may leave, so `rank` can change, and the line also has
/// the rest of the [Membership].
///
/// Where roles have programs, the gang is the workers of this worker's program, and `addresses` has
/// the ports of all roles, as `{"server":{"http":["10.0.0.2:20731"]}}`.
///
/// Safe for use by several threads.
public final class GangFile {

    private static final Pattern VERSION =
            Pattern.compile("\"generation\":(\\d{1,9})(,[^\\[]{0,80}\"finishing\":true)?");
    private static final int MAX_BYTES = 16 << 20;

    private final Path workers;
    private final Map<WorkerKey, Order.Gang> newest = new ConcurrentHashMap<>();

    /// @param workers the directory that holds the workers' directories
    public GangFile(Path workers) {
        this.workers = workers;
    }

    /// The worker's gang is this from now on, unless a newer one is known.
    public void set(WorkerKey key, Order.Gang gang) {
        newest.merge(
                key,
                gang,
                (known, next) ->
                        isOlder(next.membership(), version(known.membership())) ? known : next);
    }

    /// A leader of an earlier release sends no generation; its order always counts.
    private static boolean isOlder(Membership next, long version) {
        return !next.equals(Membership.FIRST) && version(next) < version;
    }

    private static long version(Membership membership) {
        return 2L * membership.generation() + (membership.finishing() ? 1 : 0);
    }

    /// The file may be from an earlier agent.
    private static long version(Path file) {
        try {
            Matcher found = VERSION.matcher(SmallFile.regularText(file, MAX_BYTES));
            return found.find()
                    ? 2 * Long.parseLong(found.group(1)) + (found.group(2) == null ? 0 : 1)
                    : 0;
        } catch (IOException absent) {
            return 0;
        }
    }

    /// The worker is gone.
    public void forget(WorkerKey key) {
        newest.remove(key);
    }

    /// Writes the newest gang of a worker, if its directory is there.
    public synchronized void write(WorkerKey key) throws IOException {
        Order.Gang gang = newest.get(key);
        WorkerDirectory directory = WorkerDirectory.of(workers, key);
        if (gang == null
                || !Files.isDirectory(directory.path())
                || isOlder(gang.membership(), version(directory.gang()))) {
            return;
        }
        AtomicFile.of(directory.gang()).write(json(gang, key.rank()));
    }

    /// Writes down which gang a worker knows from its start: `stoker-notify wait-membership` tells
    /// it every later one.
    public void know(WorkerKey key, Order.Gang gang) throws IOException {
        WorkerDirectory directory = WorkerDirectory.of(workers, key);
        Files.writeString(directory.knownGang(), json(gang, key.rank()));
        if (!gang.membership().peers().isEmpty()) {
            directory.replaceableRank(
                    gang.membership().hasRoles()
                            ? gang.placeOf(key.rank())
                            : gang.rankOf(key.rank()));
        }
    }

    private static String json(Order.Gang gang, int rank) {

        String members =
                IntStream.range(0, gang.nodes().size())
                        .map(place -> gang.ranks().isEmpty() ? place : gang.ranks().get(place))
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(","));
        return "{\"rank\":%d,\"worldSize\":%d,\"member\":%d,\"members\":[%s],\"nodes\":%s,\"masterAddress\":\"%s\",\"masterPort\":%d,%s}%n"
                .formatted(
                        gang.placeOf(rank),
                        gang.nodes().size(),
                        rank,
                        members,
                        array(gang.nodes()),
                        gang.masterAddress(),
                        gang.masterPort(),
                        json(gang.membership()));
    }

    private static String json(Membership membership) {
        String generation = "\"generation\":" + membership.generation();
        if (membership.peers().isEmpty()) {
            return generation;
        }
        if (membership.hasRoles()) {
            return generation
                    + ",\"addresses\":"
                    + object(membership.addressesByRole(), ports -> object(ports, GangFile::array));
        }
        return "%s,\"minWorkers\":%d,\"group\":%d,\"finishing\":%b,\"peers\":[%s]"
                .formatted(
                        generation,
                        membership.minWorkers(),
                        membership.group(),
                        membership.finishing(),
                        membership.peers().stream()
                                .map(GangFile::json)
                                .collect(Collectors.joining(",")));
    }

    private static String json(Membership.Peer peer) {
        return "{\"member\":%d,\"rank\":%d,\"address\":\"%s\",\"port\":%d,\"replaces\":%d}"
                .formatted(
                        peer.member(), peer.rank(), peer.address(), peer.port(), peer.replaces());
    }

    private static <T> String object(Map<String, T> entries, Function<T, String> value) {
        return entries.entrySet().stream()
                .map(one -> "\"" + one.getKey() + "\":" + value.apply(one.getValue()))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String array(List<String> texts) {
        return texts.stream()
                .map(text -> "\"" + text + "\"")
                .collect(Collectors.joining(",", "[", "]"));
    }
}
