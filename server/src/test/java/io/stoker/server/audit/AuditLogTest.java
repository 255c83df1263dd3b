package io.stoker.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AuditLogTest {

    private static final AuditEntry ENTRY = new AuditEntry(1_000, "ada", "", "POST /x", 200, "");

    private Path folder;

    @BeforeEach
    void create(@TempDir Path data) throws IOException {
        folder = Files.createDirectory(data.resolve("audit"));
    }

    private AuditFiles files() {
        return new AuditFiles(folder);
    }

    private void write(String... deeds) throws IOException {
        try (AuditLog log = AuditLog.open(folder)) {
            for (String deed : deeds) {
                log.note(new AuditEntry(1_000, "ada", "0badcafe", deed, 200, ""));
            }
        }
    }

    private List<String> lines() throws IOException {
        return new ArrayList<>(Files.readAllLines(files().newest()));
    }

    private void forge(List<String> lines) throws IOException {
        Files.write(files().newest(), lines);
    }

    @ParameterizedTest
    @EnumSource
    void damageIsFoundBeforeAndAfterTheLogGoesOn(FileDamage damage, @TempDir Path elsewhere)
            throws IOException {
        write("a", "b");
        Path older = Files.copy(files().newest(), elsewhere.resolve("older"));
        write("c", "d");
        damage.apply(files().newest(), older, new Random(1));
        assertThat(files().verify().damage()).contains("audit.log");
        write("e");
        assertThat(files().verify().damage()).contains("audit.log");
    }

    @Test
    void aLogThatNobodyTouchedIsWholeOverRestarts() throws IOException {
        write("a", "b");
        write("c");

        assertThat(files().verify().damage()).isEmpty();
        assertThat(files().verify().lines()).isEqualTo(3);
        assertThat(files().newest(2))
                .hasSize(2)
                .last()
                .asString()
                .contains("\"number\":3", "\"c\"");
    }

    @Test
    void anEntryIsInTheFileWhenItHasBeenNoted() throws IOException {
        try (AuditLog log = AuditLog.open(folder)) {
            for (int number = 1; number <= 200; number++) {
                log.note(ENTRY);
                assertThat(lines()).hasSize(number);
            }
        }
    }

    @Test
    void anInterruptedRequestIsLogged() throws IOException {
        try (AuditLog log = AuditLog.open(folder)) {
            Thread.currentThread().interrupt();
            log.note(ENTRY);
            assertThat(Thread.interrupted()).isTrue();
            log.note(ENTRY);
        }

        assertThat(files().verify().lines()).isEqualTo(2);
    }

    @Test
    void concurrentRequestsReadWholeLinesWhileFilesRotate() throws Exception {
        try (AuditLog log = AuditLog.open(folder, 16 << 10);
                var threads = Executors.newFixedThreadPool(4)) {
            log.note(ENTRY);
            Callable<List<String>> request =
                    () -> {
                        log.note(ENTRY);
                        return log.newest(2);
                    };
            for (var reply : threads.invokeAll(Collections.nCopies(999, request))) {
                List<String> two = reply.get();
                assertThat(AuditEntry.follows(two.get(1), AuditEntry.hashOf(two.get(0)))).isTrue();
            }
        }

        assertThat(lines()).hasSizeLessThan(100);
        assertThat(files().verify().lines()).isEqualTo(1_000);
    }

    @Test
    void onlyTheOldestFilesGoAndTheRestIsWhole() throws IOException {
        Path copy = Files.writeString(folder.resolve("audit-000000000000000001.log.gz"), "kept");
        try (AuditLog log = AuditLog.open(folder, 1)) {
            for (int i = 0; i < 20; i++) {
                log.note(ENTRY);
            }
        }

        assertThat(files().verify().damage()).isEmpty();
        assertThat(files().newest(99))
                .hasSize(16)
                .first()
                .matches(line -> AuditEntry.numberOf(line) == 5);
        assertThat(copy).exists();
    }

    @Test
    void aChangedLineIsFound() throws IOException {
        write("a", "b", "c");
        List<String> lines = lines();
        lines.set(2, lines.get(2).replace("ada", "eve"));
        forge(lines);

        assertThat(files().verify().damage()).contains("audit.log:3", "line 3");
        assertThat(files().verify().lines()).isEqualTo(2);
    }

    @Test
    void aRemovedLineIsFound() throws IOException {
        write("a", "b", "c");
        for (int gone = 0; gone < 2; gone++) {
            List<String> lines = lines();
            lines.remove(gone);
            Files.write(folder.resolve("kept"), lines());
            forge(lines);
            assertThat(files().verify().damage()).as("without line %d", gone + 1).isNotEmpty();
            forge(Files.readAllLines(folder.resolve("kept")));
        }
        assertThat(files().verify().damage()).isEmpty();
    }

    @Test
    void linesInAnotherOrderAreFound() throws IOException {
        write("a", "b", "c");
        List<String> lines = lines();
        Collections.swap(lines, 1, 2);
        forge(lines);

        assertThat(files().verify().damage()).contains("line 2");
    }

    @Test
    void aLineWithoutItsEndGoesAtTheNextStart() throws IOException {
        write("a");
        String whole = Files.readString(files().newest());
        Files.writeString(files().newest(), whole + whole.substring(0, whole.length() - 20));
        write("c");

        assertThat(files().verify().damage()).isEmpty();
        assertThat(lines()).hasSize(2).last().asString().contains("\"number\":2", "\"c\"");
    }
}
