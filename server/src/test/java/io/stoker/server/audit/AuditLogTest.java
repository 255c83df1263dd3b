package io.stoker.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {

    @TempDir private Path folder;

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
        write("a", "b");
        String whole = Files.readString(files().newest());
        Files.writeString(files().newest(), whole.substring(0, whole.length() - 20));
        write("c");

        assertThat(files().verify().damage()).isEmpty();
        assertThat(lines()).hasSize(2).last().asString().contains("\"number\":2", "\"c\"");
    }
}
