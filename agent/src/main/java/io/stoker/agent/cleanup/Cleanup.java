package io.stoker.agent.cleanup;

import io.stoker.agent.os.DiskSpace;
import io.stoker.agent.os.Trees;
import io.stoker.model.edge.ClockSteps;
import io.stoker.model.edge.EarlyDeletions;
import io.stoker.model.edge.EarlyDeletions.Subject;
import io.stoker.model.edge.Eviction;
import io.stoker.model.edge.Eviction.Item;
import io.stoker.model.edge.Eviction.Kind;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One round that brings folders on one disk within one limit, or makes room, as [Eviction] says.
public final class Cleanup {
    /// Begins the name of a cache entry that is being deleted.
    public static final String REMOVED = "removed-";

    private static final Logger LOG = LoggerFactory.getLogger(Cleanup.class);

    private final DiskUse use = new DiskUse();
    private final List<Item<Target>> items = new ArrayList<>();
    private final EarlyDeletions early;
    private final Subject caches;

    /// @param data the agent's directory
    /// @param caches what the metric calls the items that are no results
    public Cleanup(Path data, Subject caches) {
        this.early = new EarlyDeletions(data);
        this.caches = caches;
    }

    /// Deletes folders.
    @FunctionalInterface
    public interface Deleter {
        /// {@return whether they are gone}
        boolean delete(String why) throws IOException;
    }

    /// Renames a cache entry, so that no worker finds a part of it.
    @FunctionalInterface
    public interface Mover {
        /// {@return false if a worker uses it by now}
        boolean moveIfUnused(Path entry, Path to) throws IOException;
    }

    /// @param except what lies in the folders and is added by itself
    public record Target(List<Path> folders, Collection<Path> except, Deleter deleter) {
        public Target(List<Path> folders, Deleter deleter) {
            this(folders, List.of(), deleter);
        }

        public static Target ofCache(Path entry, Mover mover) {
            Path removed = entry.resolveSibling(REMOVED + UUID.randomUUID());
            return new Target(
                    List.of(entry),
                    _ -> mover.moveIfUnused(entry, removed) && Trees.deleteIfPossible(removed));
        }
    }

    public void add(Target target, String account, Kind kind, long usedAt) {
        items.add(
                new Item<>(
                        target, account, kind, usedAt, use.measure(target.folders, target.except)));
    }

    /// {@return how many results it deleted}
    ///
    /// @param setting the name of the limit
    public int enforce(String setting, long limitBytes, DiskSpace disk) throws IOException {
        if (disk.totalBytes() == 0 && limitBytes == 0) {
            return 0; // The limit is a part of a size that is not known.
        }
        use.finish();
        long lackingBytes = disk.shortOf(0);
        long usedBytes = Eviction.bytes(items);
        int results =
                deleteDownTo(
                        limitBytes,
                        lackingBytes,
                        "early, because such files took %s there and %s allows %s"
                                .formatted(size(usedBytes), setting, size(limitBytes)));
        if (Eviction.bytes(items) > limitBytes) {
            LOG.warn(
                    "{} allows {}, but {} stay: too much of that is in use, has keepOutputs or cannot be deleted",
                    setting,
                    size(limitBytes),
                    size(Eviction.bytes(items)));
        }
        if (disk.nearlyFull()) {
            // Caches go within their limit too, before a worker is stopped for the disk.
            pinAllBut(Kind.CACHE);
            deleteDownTo(
                    usedBytes - lackingBytes,
                    lackingBytes - (usedBytes - Eviction.bytes(items)),
                    "early, because the disk was nearly full");
        }
        return results;
    }

    /// Frees a fifth of a disk, with caches before results. If all of them are too little for that,
    /// it aims at the room below which the alert fires. If they are too little for that too, others
    /// have filled the disk, and they stay until it is nearly full.
    ///
    /// @param caches rounds on the same disk, whose results stay
    /// @return how many results it deleted
    public int makeRoom(DiskSpace disk, List<Cleanup> caches) throws IOException {
        long freeableBytes = pinAllBut(Kind.RESULT);
        for (Cleanup round : caches) {
            freeableBytes += round.pinAllBut(Kind.CACHE);
        }
        long goalBytes =
                freeableBytes >= disk.shortOfAFifth() ? disk.shortOfAFifth() : disk.shortOf(0);
        if (freeableBytes < goalBytes && !disk.nearlyFull()) {
            return 0;
        }
        String why =
                "early, because less than a fifth of the disk was free (%s of %s)"
                        .formatted(size(disk.freeBytes()), size(disk.totalBytes()));
        for (Cleanup round : caches) {
            long usedBytes = Eviction.bytes(round.items);
            round.deleteDownTo(usedBytes - goalBytes, goalBytes, why);
            goalBytes -= usedBytes - Eviction.bytes(round.items);
        }
        return deleteDownTo(Eviction.bytes(items) - goalBytes, goalBytes, why);
    }

    /// {@return what deleting all items of this kind would free}
    private long pinAllBut(Kind kind) {
        use.finish();
        items.replaceAll(one -> one.kind() == kind ? one : pinned(one));
        return Eviction.bytes(items)
                - Eviction.bytes(items.stream().filter(one -> one.kind() != kind).toList());
    }

    private int deleteDownTo(long limitBytes, long lackingBytes, String why) throws IOException {
        long usedBytes = Eviction.bytes(items);
        int results = 0;
        for (boolean done = false; !done; ) {
            done = true;
            long freedBytes = usedBytes - Eviction.bytes(items);
            Set<Item<Target>> gone = Collections.newSetFromMap(new IdentityHashMap<>());
            for (Item<Target> one : Eviction.choose(items, limitBytes, lackingBytes - freedBytes)) {
                if (!one.subject().deleter().delete(why)) {
                    // The rest was chosen on the assumption that this one goes.
                    items.set(items.indexOf(one), pinned(one));
                    done = false;
                    break;
                }
                gone.add(one);
                results += one.kind() == Kind.RESULT ? 1 : 0;
                early.note(one.kind() == Kind.RESULT ? Subject.RESULTS : caches);
                LOG.warn("deleted {} of {} {}", one.subject().folders(), one.account(), why);
            }
            items.removeIf(gone::contains);
        }
        return results;
    }

    private static Item<Target> pinned(Item<Target> one) {
        return new Item<>(one.subject(), one.account(), Kind.PINNED, one.usedAt(), one.blocks());
    }

    /// {@return whether a time to keep is over, apart from steps of the clock}
    public static boolean expired(long since, long keepMillis, long now) {
        return now - since > ClockSteps.SYSTEM.extend(keepMillis);
    }

    /// {@return the newest time of change in these folders that is not in the future}
    public static long changedAt(List<Path> folders, long now) {
        long[] newest = {0};
        DiskUse.walk(
                folders,
                List.of(),
                file ->
                        newest[0] =
                                Math.max(
                                        newest[0],
                                        file.modifiedAt() <= now ? file.modifiedAt() : 0));
        return newest[0];
    }

    /// {@return the account of a folder for which no user was noted}
    public static String owner(Path folder) {
        try {
            return Files.getOwner(folder).getName();
        } catch (IOException gone) {
            return "an unknown user";
        }
    }

    public static String size(long bytes) {
        int shift = bytes >= 1L << 30 ? 30 : 20;
        return new BigDecimal((double) bytes / (1L << shift), new MathContext(4))
                        .stripTrailingZeros()
                        .toPlainString()
                + (shift == 30 ? " GiB" : " MiB");
    }
}
