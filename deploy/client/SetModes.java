import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/// Gives the entries of a ZIP file Unix permissions, which `jar` cannot. Without them BusyBox
/// unpacks folders that everybody may write to.
final class SetModes {
    private SetModes() {}

    static void main(String[] arguments) throws IOException {
        var options = Map.of("enablePosixFileAttributes", true);
        try (var zip = FileSystems.newFileSystem(Path.of(arguments[0]), options);
                var entries = Files.walk(zip.getPath("/"))) {
            // Children first: the JDK loses those of a folder that has been changed.
            for (Path entry : entries.skip(1).toList().reversed()) {
                boolean executable = Files.isDirectory(entry) || entry.endsWith("bin/stoker");
                Files.setPosixFilePermissions(
                        entry,
                        PosixFilePermissions.fromString(executable ? "rwxr-xr-x" : "rw-r--r--"));
            }
        }
    }
}
