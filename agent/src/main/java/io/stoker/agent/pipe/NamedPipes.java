package io.stoker.agent.pipe;

import io.stoker.agent.os.Descriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// Makes a worker's named pipes. Their folder keeps other users out, so their own mode can let the
/// job's user open `/dev/stdin` or `/dev/stdout`.
final class NamedPipes {

    private NamedPipes() {}

    static void createFolder(Path folder) throws IOException {
        Files.createDirectories(
                folder,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    static void create(Path pipe, String mode) throws IOException {
        Descriptor.createPipe(pipe);
        Files.setPosixFilePermissions(pipe, PosixFilePermissions.fromString(mode));
    }
}
