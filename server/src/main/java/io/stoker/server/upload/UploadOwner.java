package io.stoker.server.upload;

import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.FileTree;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notes which journal a folder of uploads belongs to, and how far that had come. Under another
/// cluster or an older copy of the journal, the sweep would delete uploads that the former jobs
/// need, so they are set aside first.
final class UploadOwner {

    private static final Logger LOG = LoggerFactory.getLogger(UploadOwner.class);

    private final Path folder;
    private final Path note;
    private boolean checked;

    UploadOwner(Path folder) {
        this.folder = folder;
        this.note = folder.resolveSibling(folder.getFileName() + ".journal");
    }

    /// A folder without a note is adopted.
    ///
    /// @param leads a follower's index may lag without any loss
    synchronized void check(UUID cluster, long index, boolean leads) throws IOException {
        if (!Files.isDirectory(folder)) {
            return;
        }
        String before =
                Files.exists(note)
                        ? new String(SmallFile.bytes(note, 1 << 16), StandardCharsets.UTF_8).strip()
                        : "";
        String present = "%s %019d".formatted(cluster, index);
        if (!checked
                && !before.isEmpty()
                && (!before.startsWith(cluster.toString())
                        || leads && before.compareTo(present) > 0)) {
            setAside();
        }
        checked = true;
        if (!present.equals(before)) {
            AtomicFile.of(note).write(present);
        }
    }

    /// Hard links take no space, and an upload is named by its user and content, so the store can
    /// keep serving those that are needed.
    private void setAside() throws IOException {
        Path aside =
                Files.createTempDirectory(
                        folder.resolveSibling(""), folder.getFileName() + ".set-aside-");
        FileTree.forEachFile(
                folder,
                (file, _) -> {
                    Path link = aside.resolve(folder.relativize(file));
                    Files.createDirectories(link.resolveSibling(""));
                    try {
                        Files.createLink(link, file);
                    } catch (FileSystemException otherDevice) {
                        Files.copy(file, link);
                    }
                });
        LOG.warn(
                "the uploads in {} belong to another cluster or a newer journal; they are kept in {}",
                folder,
                aside);
    }
}
