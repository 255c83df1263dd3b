package io.stoker.server.result.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest extends StoreContract {
    @TempDir Path folder;

    @Override
    ObjectStore open() {
        return ObjectStore.open(folder.resolve("store").toString(), Map.of());
    }

    @Test
    void isClosedToOtherAccounts() throws IOException {
        open().put(ONE + "/0", BYTES);

        for (String path : List.of("store", "store/" + ONE, "store/" + ONE + "/0")) {
            var mode = Files.getPosixFilePermissions(folder.resolve(path));
            assertThat(PosixFilePermissions.toString(mode)).endsWith("------");
        }
    }

    @Test
    void aDirectoryThatHasGoneIsAnOutage() throws IOException {
        ObjectStore store = open();
        store.put(ONE + "/0", BYTES);
        Files.move(folder.resolve("store"), folder.resolve("away"));

        assertThatIOException()
                .isThrownBy(() -> store.get(ONE + "/0"))
                .isNotInstanceOf(NoSuchFileException.class);
        assertThatIOException().isThrownBy(() -> store.put(ONE + "/1", BYTES));
        assertThatIOException().isThrownBy(() -> store.deleteAll(ONE));
    }

    @Test
    void refusesAFile() throws IOException {
        Files.createFile(folder.resolve("store"));

        assertThatIllegalArgumentException()
                .isThrownBy(this::open)
                .withMessageContaining("resultStore: expected a directory");
    }
}
