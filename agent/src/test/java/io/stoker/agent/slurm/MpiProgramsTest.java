package io.stoker.agent.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.account.UserFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MpiProgramsTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({
        "./linked, CERTAIN",
        "linked, CERTAIN",
        "python3 -u ranks.py, CERTAIN",
        "nice ./linked, POSSIBLE",
        "bash go.sh, POSSIBLE",
        "python -m mpi4py.bench, POSSIBLE",
        "torchrun ranks.py, NONE",
        "nice mpirun ./linked, NONE",
        "/bin/sh /dev/zero . missing.py, NONE",
        "./cut, NONE"
    })
    void findsMpiProgramsInACommand(String command, MpiPrograms.Use expected) throws IOException {
        String shell = Files.readString(Path.of("/bin/sh"), StandardCharsets.ISO_8859_1);
        write("linked", shell.replace("libc.so.6", "libmpi.so"));
        write("cut", shell.substring(0, 100));
        write("ranks.py", "import os\nfrom mpi4py import MPI\n");
        write("go.sh", "# not mpirun\nexec ./linked \"$@\"\n");

        assertThat(
                        new MpiPrograms(Path.of("/"), directory, "/none:.", UserFiles.AGENT)
                                .use(List.of(command.split(" "))))
                .isEqualTo(expected);
    }

    private void write(String name, String text) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), text, StandardCharsets.ISO_8859_1),
                PosixFilePermissions.fromString("rwx------"));
    }
}
