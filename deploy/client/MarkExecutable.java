import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/// Makes an entry of a ZIP file executable, which `jar` cannot. Arguments: the file and the entry.
final class MarkExecutable {
    private MarkExecutable() {}

    static void main(String[] arguments) throws IOException {
        var options = Map.of("enablePosixFileAttributes", true);
        try (var zip = FileSystems.newFileSystem(Path.of(arguments[0]), options)) {
            Files.setPosixFilePermissions(
                    zip.getPath(arguments[1]), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }
}
