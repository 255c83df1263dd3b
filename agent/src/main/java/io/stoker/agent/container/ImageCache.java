package io.stoker.agent.container;

import io.stoker.agent.cleanup.Cleanup;
import io.stoker.agent.os.DiskSpace;
import io.stoker.model.edge.EarlyDeletions;
import io.stoker.model.edge.EarlyDeletions.Subject;
import io.stoker.model.edge.Eviction.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The unpacked images of batch jobs, in a folder for each account. `images.sh` keeps an account
/// within the limit, with that account's rights; [#prune] keeps all of them together within it.
/// Safe for any thread.
public final class ImageCache {
    private static final Logger LOG = LoggerFactory.getLogger(ImageCache.class);
    private static final String FILES = "files";

    /// `images.sh` makes this file when it deletes an image to make room for another.
    private static final String DELETED = ".deleted-early";

    private final Path top;
    private final long limitMib;

    public ImageCache(Path top, long limitMib) {
        this.top = top;
        this.limitMib = limitMib;
    }

    public long limitMib() {
        return limitMib;
    }

    /// {@return an account's folder, which stays for as long as `containers` exists}
    public synchronized Path open(int uid, Path containers) throws IOException {
        Path account = Files.createDirectories(top.resolve(Integer.toString(uid)));
        for (Path folder : List.of(top, account)) {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
        }
        for (Path link : list(account)) {
            if (Files.isSymbolicLink(link)
                    && (!Files.exists(link) || Files.readSymbolicLink(link).equals(containers))) {
                Files.delete(link);
            }
        }
        Files.createSymbolicLink(account.resolve(UUID.randomUUID().toString()), containers);
        return Files.createDirectories(
                account.resolve(FILES),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /// Deletes the folders of accounts without containers while all are too large.
    public void prune() throws IOException {
        round().enforce("nodeImageCache", limitMib << 20, DiskSpace.of(top));
    }

    /// {@return the folders of all accounts}
    public Cleanup round() throws IOException {
        var cleanup = new Cleanup(top.resolveSibling(""), Subject.IMAGES);
        if (!Files.isDirectory(top)) {
            return cleanup;
        }
        for (Path account : list(top)) {
            if (account.resolve(FILES).resolve(DELETED).toFile().delete()) {
                new EarlyDeletions(top.resolveSibling("")).note(Subject.IMAGES);
                LOG.warn(
                        "deleted unused images of uid {} early, because a new one did not fit into nodeImageCache or the disk",
                        account.getFileName());
            }
            cleanup.add(
                    Cleanup.Target.ofCache(account, this::moveIfUnused),
                    "uid " + account.getFileName(),
                    inUse(account) ? Kind.PINNED : Kind.CACHE,
                    account.toFile().lastModified());
        }
        return cleanup;
    }

    private synchronized boolean moveIfUnused(Path account, Path to) throws IOException {
        if (inUse(account)) {
            return false;
        }
        Files.move(account, to);
        return true;
    }

    private static boolean inUse(Path account) throws IOException {
        return list(account).stream().anyMatch(link -> !link.endsWith(FILES) && Files.exists(link));
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.toList();
        }
    }
}
