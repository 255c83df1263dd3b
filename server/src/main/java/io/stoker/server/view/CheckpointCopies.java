package io.stoker.server.view;

import com.google.protobuf.ByteString;
import io.stoker.control.Input;
import io.stoker.protocol.proto.CheckpointPlaces;
import io.stoker.protocol.proto.KeptCheckpoint;
import io.stoker.protocol.proto.StoreTraffic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Which connected nodes keep which checkpoints, as they say themselves; nothing of it is
/// journalled. From that follow the checkpoint that an attempt goes on from, and who shall have a
/// copy. Safe for use by several threads.
public final class CheckpointCopies {

    /// A copy that was asked for and is not there after this long is asked for again. Asking twice
    /// does no harm.
    private static final long REPEAT_MILLIS = 30_000;

    private static final StoreTraffic NOTHING = StoreTraffic.getDefaultInstance();

    /// A node that can hand out what it keeps.
    ///
    /// @param endpoint where others read from it
    /// @param rack empty when unknown
    /// @param traffic what went through its store
    public record Shelf(
            int nodeId, String name, String rack, String endpoint, StoreTraffic traffic) {}

    /// What a worker that is to be started goes on from.
    public sealed interface Resume {

        /// These parts; none when it starts from nothing, or from what lies on its own node.
        record From(List<CheckpointPlaces> parts) implements Resume {}

        /// A newer one is on its way into a node's store.
        record Wait() implements Resume {}
    }

    /// A node shall fetch a copy.
    public record Wanted(int nodeId, CheckpointPlaces places) {}

    private record Copy(Shelf shelf, KeptCheckpoint checkpoint, boolean believed) {

        boolean there() {
            return !checkpoint.getId().isEmpty();
        }
    }

    /// All that a job saved at one point of its work.
    private record Point(long epoch, long step, int parts) {}

    private record Decided(long epoch, List<KeptCheckpoint> parts) {}

    private static final Comparator<Map.Entry<Point, List<Copy>>> NEWEST_LAST =
            Comparator.comparingLong((Map.Entry<Point, List<Copy>> one) -> one.getKey().epoch())
                    .thenComparingLong(one ->
                            one.getValue().stream()
                                    .mapToLong(CheckpointCopies::savedAt)
                                    .max()
                                    .orElse(0));

    private final Map<Integer, Shelf> shelves = new TreeMap<>();
    private final Map<Long, List<Copy>> byJob = new HashMap<>();
    private final Map<Integer, Set<Long>> endedByNode = new HashMap<>();
    private final Map<Long, Decided> decided = new HashMap<>();
    private final Map<ByteString, Long> askedAt = new HashMap<>();
    private final Map<Integer, StoreTraffic> traffic = new HashMap<>();
    private StoreTraffic total = NOTHING;

    /// A node says all that it keeps.
    ///
    /// @param doubted what nothing speaks for; the node is only told when their jobs are over
    public synchronized void set(
            Shelf shelf, Collection<KeptCheckpoint> believed, Collection<KeptCheckpoint> doubted) {
        removeCopies(shelf.nodeId());
        shelves.put(shelf.nodeId(), shelf);
        StoreTraffic now = shelf.traffic();
        StoreTraffic before = Optional.ofNullable(traffic.put(shelf.nodeId(), now)).orElse(NOTHING);
        total = plus(total, now, before);
        believed.forEach(one -> add(new Copy(shelf, one, true)));
        doubted.forEach(one -> add(new Copy(shelf, one, false)));
    }

    private void add(Copy copy) {
        byJob.computeIfAbsent(copy.checkpoint().getJobId(), _ -> new ArrayList<>()).add(copy);
    }

    /// {@return where other nodes read from a node; empty until it has said so}
    public synchronized String endpoint(int nodeId) {
        return shelves.get(nodeId) instanceof Shelf shelf ? shelf.endpoint() : "";
    }

    /// A node is gone, and what it keeps cannot be read now.
    public synchronized void remove(int nodeId) {
        endedByNode.remove(nodeId);
        removeCopies(nodeId);
    }

    private void removeCopies(int nodeId) {
        if (shelves.remove(nodeId) != null) {
            byJob.values()
                    .removeIf(copies -> {
                        copies.removeIf(copy -> copy.shelf().nodeId() == nodeId);
                        return copies.isEmpty();
                    });
        }
    }

    /// {@return what went through all stores since this controller listens; `used` is what those of
    /// connected nodes take now}
    public synchronized StoreTraffic traffic() {
        long used = shelves.values().stream().mapToLong(one -> one.traffic().getUsed()).sum();
        return total.toBuilder().setUsed(used).build();
    }

    private static StoreTraffic plus(StoreTraffic sum, StoreTraffic now, StoreTraffic before) {
        return StoreTraffic.newBuilder()
                .setRead(sum.getRead() + grown(now.getRead(), before.getRead()))
                .setWritten(sum.getWritten() + grown(now.getWritten(), before.getWritten()))
                .setRestored(sum.getRestored() + grown(now.getRestored(), before.getRestored()))
                .setSent(sum.getSent() + grown(now.getSent(), before.getSent()))
                .setReceived(sum.getReceived() + grown(now.getReceived(), before.getReceived()))
                .build();
    }

    /// An agent that was started again counts from 0; no sum may fall because of it.
    private static long grown(long now, long before) {
        return now < before ? now : now - before;
    }

    /// A node names the jobs that were over when it last heard, and whose checkpoints it still has.
    public synchronized void setEnded(int nodeId, List<Long> jobs) {
        endedByNode.put(nodeId, Set.copyOf(jobs));
        endedByNode.remove(nodeId, Set.of());
    }

    /// {@return those jobs, by node}
    public synchronized Map<Integer, Set<Long>> ended() {
        return Map.copyOf(endedByNode);
    }

    /// {@return whether a node has checkpoints of a job that it takes for ended}
    public synchronized boolean hasEnded(long jobId) {
        return endedByNode.values().stream().anyMatch(jobs -> jobs.contains(jobId));
    }

    /// What a job's attempts up to this one saved is loaded by no later one.
    public synchronized void discard(long jobId, long epoch) {
        byJob.getOrDefault(jobId, new ArrayList<>())
                .replaceAll(copy ->
                        copy.checkpoint().getEpoch() <= epoch
                                ? new Copy(copy.shelf(), copy.checkpoint(), false)
                                : copy);
    }

    /// {@return the jobs of which something is kept, with the nodes that keep it}
    public synchronized SortedMap<Long, List<Integer>> jobs() {
        SortedMap<Long, List<Integer>> jobs = new TreeMap<>();
        byJob.forEach((job, copies) ->
                jobs.put(
                        job,
                        copies.stream().map(copy -> copy.shelf().nodeId()).distinct().toList()));
        return jobs;
    }

    /// {@return the nodes that keep a checkpoint, or a part of it, by name}
    public synchronized List<String> nodes(long jobId, long epoch, long step) {
        return copies(jobId).stream()
                .filter(Copy::there)
                .filter(copy ->
                        copy.checkpoint().getEpoch() == epoch
                                && copy.checkpoint().getStep() == step)
                .map(copy -> copy.shelf().name())
                .distinct()
                .sorted()
                .toList();
    }

    /// {@return what an attempt goes on from: the same for each of its workers}
    ///
    /// @param epoch the attempt; what it saved itself does not count
    /// @param nodeId where the worker will be: nodes near it come first
    /// @param patient whether it may wait for a newer one that a node is still reading
    public synchronized Resume resume(long jobId, long epoch, int nodeId, boolean patient) {
        List<Copy> copies = copies(jobId).stream().filter(copy -> patient || copy.there()).toList();
        Decided known = decided.get(jobId);
        if (known != null && known.epoch() == epoch && allThere(known.parts(), copies)) {
            return from(known.parts(), copies, nodeId);
        }
        Optional<List<Copy>> newest =
                points(copies, epoch).entrySet().stream()
                        .filter(one -> whole(one.getKey(), one.getValue()))
                        .max(NEWEST_LAST)
                        .map(Map.Entry::getValue);
        if (newest.isEmpty()) {
            return new Resume.From(List.of());
        }
        if (!newest.get().stream().allMatch(Copy::there)) {
            boolean liesThere =
                    newest.get().stream().allMatch(copy -> copy.shelf().nodeId() == nodeId);
            return liesThere ? new Resume.From(List.of()) : new Resume.Wait();
        }
        List<KeptCheckpoint> parts = List.copyOf(byPart(newest.get()).values());
        decided.put(jobId, new Decided(epoch, parts));
        return from(parts, copies, nodeId);
    }

    /// {@return what a worker goes on from that joins a running attempt: the newest of any attempt}
    ///
    /// @param step of the checkpoint that is waited for while a node still reads it
    public synchronized Resume resumeLate(long jobId, long step, int nodeId, boolean mayWait) {
        List<Copy> copies = copies(jobId);
        if (mayWait
                && copies.stream()
                        .anyMatch(one -> !one.there() && one.checkpoint().getStep() == step)) {
            return new Resume.Wait();
        }
        return from(
                newestStored(copies)
                        .map(one -> List.copyOf(byPart(one.getValue()).values()))
                        .orElse(List.of()),
                copies,
                nodeId);
    }

    /// {@return whether a node has said what it keeps}
    public synchronized boolean heard(int nodeId) {
        return shelves.containsKey(nodeId);
    }

    /// {@return whether it is known where all is that a job saved after this step}
    public synchronized boolean knows(long jobId, long step) {
        return points(copies(jobId), Long.MAX_VALUE).entrySet().stream()
                .anyMatch(
                        one -> one.getKey().step() == step && whole(one.getKey(), one.getValue()));
    }

    private List<Copy> copies(long jobId) {
        return byJob.getOrDefault(jobId, List.of()).stream().filter(Copy::believed).toList();
    }

    private static Map<Point, List<Copy>> points(List<Copy> copies, long before) {
        Map<Point, List<Copy>> points = new LinkedHashMap<>();
        for (Copy copy : copies) {
            KeptCheckpoint one = copy.checkpoint();
            if (one.getEpoch() < before) {
                points.computeIfAbsent(
                                new Point(one.getEpoch(), one.getStep(), one.getParts()),
                                _ -> new ArrayList<>())
                        .add(copy);
            }
        }
        return points;
    }

    private static boolean whole(Point point, List<Copy> copies) {
        return copies.stream().mapToInt(copy -> copy.checkpoint().getPart()).distinct().count()
                == point.parts();
    }

    /// One that is still being read was saved last.
    private static long savedAt(Copy copy) {
        return copy.there() ? copy.checkpoint().getSavedAtMillis() : Long.MAX_VALUE;
    }

    /// {@return each part once, the newest where a worker saved it twice}
    private static SortedMap<Integer, KeptCheckpoint> byPart(List<Copy> copies) {
        SortedMap<Integer, KeptCheckpoint> parts = new TreeMap<>();
        copies.stream()
                .sorted(Comparator.comparingLong(CheckpointCopies::savedAt))
                .forEach(copy -> parts.put(copy.checkpoint().getPart(), copy.checkpoint()));
        return parts;
    }

    private static boolean allThere(List<KeptCheckpoint> parts, List<Copy> copies) {
        return parts.stream()
                .allMatch(part -> copies.stream().anyMatch(copy -> copy.checkpoint().equals(part)));
    }

    private Resume from(List<KeptCheckpoint> parts, List<Copy> copies, int nodeId) {
        return new Resume.From(parts.stream().map(part -> places(part, copies, nodeId)).toList());
    }

    private CheckpointPlaces places(KeptCheckpoint part, List<Copy> copies, int nodeId) {
        String rack = Optional.ofNullable(shelves.get(nodeId)).map(Shelf::rack).orElse("");
        CheckpointPlaces.Builder places = CheckpointPlaces.newBuilder().setCheckpoint(part);
        copies.stream()
                .filter(copy -> copy.checkpoint().getId().equals(part.getId()))
                .map(Copy::shelf)
                .sorted(Comparator.comparing(shelf -> !shelf.rack().equals(rack)))
                .forEach(shelf -> places.addEndpoints(shelf.endpoint()));
        return places.build();
    }

    /// {@return the copies that are missing: of each job's newest whole checkpoint there shall be
    /// one on another node, in another rack where there is one}
    public synchronized List<Wanted> wanted(long nowMillis) {
        askedAt.values().removeIf(at -> nowMillis - at > REPEAT_MILLIS);
        decided.keySet().retainAll(byJob.keySet());
        List<Wanted> wanted = new ArrayList<>();
        for (long job : byJob.keySet()) {
            List<Copy> copies = copies(job);
            newestStored(copies)
                    .ifPresent(newest -> {
                        for (KeptCheckpoint part : byPart(newest.getValue()).values()) {
                            missing(job, part, copies, nowMillis).ifPresent(wanted::add);
                        }
                    });
        }
        return wanted;
    }

    private static Optional<Map.Entry<Point, List<Copy>>> newestStored(List<Copy> copies) {
        return points(copies, Long.MAX_VALUE).entrySet().stream()
                .filter(one ->
                        whole(one.getKey(), one.getValue())
                                && one.getValue().stream().allMatch(Copy::there))
                .max(NEWEST_LAST);
    }

    /// {@return where each job's newest whole checkpoint is}
    public synchronized List<Input.CheckpointStored> stored() {
        List<Input.CheckpointStored> stored = new ArrayList<>();
        for (long job : byJob.keySet()) {
            newestStored(copies(job))
                    .ifPresent(one ->
                            stored.add(
                                    new Input.CheckpointStored(
                                            job,
                                            one.getKey().epoch(),
                                            one.getKey().step(),
                                            holders(one.getValue()))));
        }
        return stored;
    }

    private static List<List<Integer>> holders(List<Copy> copies) {
        return byPart(copies).values().stream()
                .map(part ->
                        copies.stream()
                                .filter(copy -> copy.checkpoint().getId().equals(part.getId()))
                                .map(copy -> copy.shelf().nodeId())
                                .sorted()
                                .toList())
                .toList();
    }

    /// A node was removed or suspended, so its next agent counts from 0.
    public synchronized void forget(int nodeId) {
        remove(nodeId);
        traffic.remove(nodeId);
    }

    private Optional<Wanted> missing(
            long jobId, KeptCheckpoint part, List<Copy> copies, long nowMillis) {
        List<Shelf> holders =
                copies.stream()
                        .filter(copy -> copy.checkpoint().getId().equals(part.getId()))
                        .map(Copy::shelf)
                        .toList();
        if (holders.size() != 1 || askedAt.containsKey(part.getId())) {
            return Optional.empty();
        }
        Shelf holder = holders.getFirst();
        Optional<Shelf> peer =
                shelves.values().stream()
                        .filter(shelf -> shelf.nodeId() != holder.nodeId())
                        .min(
                                Comparator.comparing((Shelf shelf) -> !apart(shelf, holder))
                                        .thenComparing(shelf -> lot(jobId, shelf.nodeId())));
        peer.ifPresent(_ -> askedAt.put(part.getId(), nowMillis));
        return peer.map(shelf -> new Wanted(shelf.nodeId(), places(part, copies, shelf.nodeId())));
    }

    private static boolean apart(Shelf one, Shelf other) {
        return !one.rack().isEmpty() && !other.rack().isEmpty() && !one.rack().equals(other.rack());
    }

    /// A job's copies stay on one node as long as that is there, because it has most chunks of the
    /// next one; different jobs draw different nodes.
    private static long lot(long jobId, int nodeId) {
        long mixed = (jobId * 0x9e3779b97f4a7c15L ^ nodeId) * 0xbf58476d1ce4e5b9L;
        return mixed ^ mixed >>> 31;
    }
}
