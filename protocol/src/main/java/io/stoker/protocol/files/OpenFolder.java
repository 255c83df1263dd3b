package io.stoker.protocol.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.stoker.model.edge.FileModes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Set;

/// A folder whose entries are opened relative to it where the system can, so that a link which
/// replaces it meanwhile is not followed. Windows cannot, and opens them by their paths.
public record OpenFolder(Path path, DirectoryStream<Path> entries) implements Closeable {

    /// Only a user's own files may be read by their paths.
    public static OpenFolder of(Path path, FileRights rights) throws IOException {
        DirectoryStream<Path> entries = rights.run(() -> Files.newDirectoryStream(path));
        if (entries instanceof SecureDirectoryStream<Path> || rights == FileRights.OWN) {
            return new OpenFolder(path, entries);
        }
        entries.close();
        throw new IOException("this operating system cannot read folders without following links");
    }

    public BasicFileAttributes attributes(Path name) throws IOException {
        if (!FileModes.supported(path)) {
            return Files.readAttributes(
                    path.resolve(name), BasicFileAttributes.class, NOFOLLOW_LINKS);
        }
        return entries instanceof SecureDirectoryStream<Path> secure
                ? secure.getFileAttributeView(name, PosixFileAttributeView.class, NOFOLLOW_LINKS)
                        .readAttributes()
                : Files.readAttributes(
                        path.resolve(name), PosixFileAttributes.class, NOFOLLOW_LINKS);
    }

    public OpenFolder folder(Path name) throws IOException {
        return new OpenFolder(
                path.resolve(name),
                entries instanceof SecureDirectoryStream<Path> secure
                        ? secure.newDirectoryStream(name, NOFOLLOW_LINKS)
                        : Files.newDirectoryStream(path.resolve(name)));
    }

    public SeekableByteChannel file(Path name) throws IOException {
        Set<OpenOption> options = Set.of(StandardOpenOption.READ, NOFOLLOW_LINKS);
        return entries instanceof SecureDirectoryStream<Path> secure
                ? secure.newByteChannel(name, options)
                : Files.newByteChannel(path.resolve(name), options);
    }

    @Override
    public void close() throws IOException {
        entries.close();
    }
}
