package io.stoker.server.upload;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UploadOwnerTest {

    @ParameterizedTest
    @CsvSource({"1,50,true,1", "1,49,false,1", "1,49,true,2", "2,99,false,2"})
    void uploadsOfAnotherClusterOrANewerJournalAreSetAsideOnce(
            int cluster, long index, boolean leads, int copies, @TempDir Path data)
            throws IOException {
        Path folder = data.resolve("uploads");
        Files.writeString(Files.createDirectories(folder.resolve("user")).resolve("chunk"), "code");
        new UploadOwner(folder).check(new UUID(0, 1), 50, true);

        new UploadOwner(folder).check(new UUID(0, cluster), index, leads);
        new UploadOwner(folder).check(new UUID(0, cluster), index, leads);

        try (Stream<Path> files = Files.walk(data)) {
            assertThat(files.filter(file -> file.endsWith("user/chunk")))
                    .hasSize(copies)
                    .allSatisfy(file -> assertThat(file).hasContent("code"));
        }
    }
}
