package io.stoker.agent.cleanup;

import io.stoker.agent.os.Inode;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Measures the blocks that deleting folders would free. A file with hard links counts once, and
/// not at all if one of its links lies outside these folders. Neither does what cannot be read, or
/// is mounted there.
public final class DiskUse {
    private final Map<Id, Linked> linked = new HashMap<>();

    private record Id(long device, long number) {}

    /// A set of measurements. Files with the same holders share one, since thousands of
    /// environments may link to the same thousands of files.
    private static final class Holders {
        final Map<Object, Long> last;
        final @Nullable Holders others;

        Holders(Map<Object, Long> last, @Nullable Holders others) {
            this.last = last;
            this.others = others;
        }
    }

    private static final class Linked {
        long bytes;
        int linksFound;
        int links;
        @Nullable Holders holders;
    }

    /// {@return the blocks that deleting one folder would free}
    public static long bytes(Path folder) {
        var use = new DiskUse();
        Map<Object, Long> blocks = use.measure(List.of(folder), List.of());
        use.finish();
        return blocks.values().stream().mapToLong(Long::longValue).sum();
    }

    /// {@return the blocks of a folder's files that have changed since a time} A new hard link
    /// changes a file too, so files with several do not count.
    public static long changedBytes(Path folder, long sinceAt) {
        long[] bytes = {0};
        walk(
                List.of(folder),
                List.of(),
                file ->
                        bytes[0] +=
                                file.links() == 1 && file.changedAt() >= sinceAt
                                        ? file.bytes()
                                        : 0);
        return bytes[0];
    }

    /// {@return the blocks of these folders, which lack those of linked files until [#finish]}
    Map<Object, Long> measure(List<Path> folders, Collection<Path> except) {
        Map<Object, Long> blocks = new HashMap<>(2);
        Map<@Nullable Holders, Holders> joined = new HashMap<>();
        long[] ownBytes = {0};
        walk(
                folders,
                except,
                file -> {
                    if (file.directory() || file.links() <= 1) {
                        ownBytes[0] += file.bytes();
                        return;
                    }
                    Linked one =
                            linked.computeIfAbsent(
                                    new Id(file.device(), file.number()), _ -> new Linked());
                    one.bytes = file.bytes();
                    one.links = file.links();
                    one.linksFound++;
                    if (one.holders == null || one.holders.last != blocks) {
                        one.holders =
                                joined.computeIfAbsent(
                                        one.holders, others -> new Holders(blocks, others));
                    }
                });
        blocks.put(new Object(), ownBytes[0]);
        return blocks;
    }

    /// Adds the linked files to all measurements.
    void finish() {
        Map<Holders, Long> shared = new HashMap<>();
        for (Linked one : linked.values()) {
            if (one.linksFound >= one.links && one.holders != null) {
                shared.merge(one.holders, one.bytes, Long::sum);
            }
        }
        linked.clear();
        shared.forEach((all, bytes) -> {
            for (Holders one = all; one != null; one = one.others) {
                one.last.put(all, bytes);
            }
        });
    }

    static void walk(List<Path> roots, Collection<Path> except, Consumer<Inode> visitor) {
        Deque<Path> folders = new ArrayDeque<>();
        BiConsumer<Path, Inode> visit =
                (path, file) -> {
                    visitor.accept(file);
                    if (file.directory()) {
                        folders.push(path);
                    }
                };
        roots.forEach(root -> Inode.of(root).ifPresent(file -> visit.accept(root, file)));
        while (!folders.isEmpty()) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(folders.pop())) {
                for (Path entry : entries) {
                    Inode.of(entry)
                            .filter(file -> !file.mountPoint() && !except.contains(entry))
                            .ifPresent(file -> visit.accept(entry, file));
                }
            } catch (IOException | DirectoryIteratorException unreadable) {
                // What is not known is no reason to delete anything.
            }
        }
    }
}
