package io.stoker.protocol.result;

import io.stoker.protocol.files.ArchiveWriter;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/// Writes a result in the format of [ArchiveWriter], for `stoker cp` and downloads.
public final class ResultArchive {
    private static final byte[] ZEROS = new byte[64 << 10];

    private final DataOutputStream out;
    private final String root;
    private final boolean exact;

    /// See [ResultSource#read].
    @FunctionalInterface
    public interface Reader {
        InputStream read(ResultFolder folder, List<ResultEntry> files) throws IOException;
    }

    /// @param root the path of the file or folder that is sent; empty for the whole result
    /// @param exact whether the reader knows the entries for times and hard links
    public ResultArchive(OutputStream out, String root, boolean exact) {
        this.out = new DataOutputStream(out);
        this.root = root;
        this.exact = exact;
    }

    /// @param items those at and below the root
    public void write(List<MergedResult.Item> items, Reader source) throws IOException {
        if (root.isEmpty()) {
            head(ArchiveWriter.FOLDER, "", 0755);
        }
        for (MergedResult.Item item : items) {
            if (item.is(ResultEntry.Kind.FOLDER)) {
                head(ArchiveWriter.FOLDER, item);
            } else if (item.is(ResultEntry.Kind.LINK)) {
                head(ArchiveWriter.LINK, item);
                out.writeUTF(ResultPaths.text(item.entry().getTarget()));
            }
        }
        for (var layer : MergedResult.filesByLayer(items).entrySet()) {
            files(layer.getKey().getFolder(), layer.getValue(), source);
        }
        out.write(ArchiveWriter.END);
        out.flush();
    }

    private void files(ResultFolder folder, List<MergedResult.Item> all, Reader source)
            throws IOException {
        var firstNames = new HashMap<Integer, MergedResult.Item>();
        var files = new ArrayList<MergedResult.Item>();
        var further = new ArrayList<MergedResult.Item>();
        for (MergedResult.Item item : all) {
            boolean linked = exact && item.entry().getHashed() && item.entry().getInode() != 0;
            (linked && firstNames.putIfAbsent(item.entry().getInode(), item) != null
                            ? further
                            : files)
                    .add(item);
        }
        try (InputStream bytes =
                source.read(folder, files.stream().map(MergedResult.Item::entry).toList())) {
            var stream = new FileStream(bytes);
            for (MergedResult.Item file : files) {
                file(file, stream);
            }
            stream.finish();
        }
        for (MergedResult.Item name : further) {
            head(ArchiveWriter.HARD_LINK, name);
            out.writeUTF(below(Objects.requireNonNull(firstNames.get(name.entry().getInode()))));
        }
    }

    private void file(MergedResult.Item file, FileStream stream) throws IOException {
        long size = stream.begin(file.entry());
        if (size < 0) {
            return;
        }
        head(ArchiveWriter.FILE, file);
        out.writeLong(size);
        var written = new AtomicLong();
        stream.copy(
                file.entry(),
                size,
                (offset, bytes, length) -> {
                    zeros(offset - written.getAndSet(offset + length));
                    out.write(bytes, 0, length);
                });
        zeros(size - written.get());
    }

    private void zeros(long count) throws IOException {
        for (long left = count; left > 0; left -= ZEROS.length) {
            out.write(ZEROS, 0, (int) Math.min(left, ZEROS.length));
        }
    }

    private String below(MergedResult.Item item) {
        return ResultPaths.text(item.path()).substring(root.length()).replaceFirst("^/", "");
    }

    private void head(int kind, MergedResult.Item item) throws IOException {
        if (exact && kind != ArchiveWriter.LINK && item.entry().getModifiedNanos() != 0) {
            out.write(ArchiveWriter.DETAILS);
            out.writeLong(item.entry().getModifiedNanos());
            out.writeBoolean(item.entry().getSparse());
        }
        head(kind, below(item), item.entry().getMode());
    }

    private void head(int kind, String path, int mode) throws IOException {
        out.write(kind);
        out.writeUTF(path);
        out.writeShort(mode);
    }
}
