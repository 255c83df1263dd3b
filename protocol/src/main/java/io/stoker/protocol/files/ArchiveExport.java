package io.stoker.protocol.files;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Converts what an [ArchiveWriter] wrote for a browser: a file to its bytes, a folder to a ZIP
/// file without links.
public final class ArchiveExport {
    /// A ZIP file's index stays in memory until its end.
    private static final int MAX_ZIP_ENTRIES = 10_000;

    private static final int MAX_NAME_CHARS = 1 << 20;

    private final DataInputStream in;
    private final boolean folder;
    private final byte[] buffer = new byte[64 << 10];

    /// Reads the head of the first entry.
    public ArchiveExport(InputStream archive) throws IOException {
        in = new DataInputStream(archive);
        folder = in.readUnsignedByte() == ArchiveWriter.FOLDER;
        readPath();
    }

    public boolean isFolder() {
        return folder;
    }

    /// Leaves `out` open. After a failure, what was written is incomplete.
    ///
    /// @param modifiedAt the time of all entries, so that a repeated download has the same bytes
    public void writeTo(OutputStream out, long modifiedAt) throws IOException {
        if (!folder) {
            copyContent(out);
            return;
        }
        // Not closed: that would complete a ZIP file whose source has failed.
        var zip = new ZipOutputStream(new BufferedOutputStream(out, buffer.length));
        zip.setLevel(Deflater.NO_COMPRESSION);
        int entries = 0;
        int nameChars = 0;
        for (int kind = in.read(); kind != ArchiveWriter.END; kind = in.read()) {
            // Windows reads a backslash as a separator.
            String name = String.join("/", ArchiveReader.names(readPath())).replace("\\", "%5C");
            nameChars += name.length();
            if (++entries > MAX_ZIP_ENTRIES || nameChars > MAX_NAME_CHARS) {
                throw new IOException(
                        "expected at most 10,000 files with 1 MiB of names; use `stoker cp`");
            }
            switch (kind) {
                case ArchiveWriter.FOLDER -> zip.putNextEntry(entry(name + "/", modifiedAt));
                case ArchiveWriter.FILE -> {
                    zip.putNextEntry(entry(name, modifiedAt));
                    copyContent(zip);
                }
                case ArchiveWriter.LINK -> in.readUTF();
                default -> throw new IOException("'%s': unknown kind %d".formatted(name, kind));
            }
        }
        zip.finish();
        zip.flush();
    }

    private static ZipEntry entry(String name, long modifiedAt) {
        var entry = new ZipEntry(name);
        entry.setTime(modifiedAt);
        return entry;
    }

    private String readPath() throws IOException {
        String path = in.readUTF();
        in.skipNBytes(Short.BYTES);
        return path;
    }

    private void copyContent(OutputStream out) throws IOException {
        for (long left = in.readLong(); left > 0; left -= buffer.length) {
            int count = (int) Math.min(left, buffer.length);
            in.readFully(buffer, 0, count);
            out.write(buffer, 0, count);
        }
    }
}
