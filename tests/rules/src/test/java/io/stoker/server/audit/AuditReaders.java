package io.stoker.server.audit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Lets the fuzz test reach readers that are not public.
public final class AuditReaders {

    private AuditReaders() {}

    public static String honest() {
        var entry = new AuditEntry(1, "ana", "t", "POST /api/v1/jobs", 201, "");
        String first = entry.line(1, AuditEntry.NOTHING_BEFORE);
        return first + "\n" + entry.line(2, AuditEntry.hashOf(first)) + "\n";
    }

    public static Object log(Path directory, byte[] bytes) throws IOException {
        AuditFiles files = new AuditFiles(directory);
        Files.write(files.newest(), bytes);
        AuditFiles.Finding finding = files.verify();
        files.cutTornLine();
        return List.of(finding, files.tail(), files.newest(5));
    }
}
