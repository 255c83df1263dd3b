package io.stoker.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.model.edge.FileTree;
import io.stoker.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// After any damage, a controller starts with the same keys and revocations, or names the file.
class DamagedAuthorityTest {

    @TempDir Path folder;

    /// As a controller does.
    private static Authority start(Path data) throws IOException {
        Authority authority = Authority.open(data.resolve("ca"), InstantSource.system());
        authority.repair();
        new EncryptionKeys(data).adopt();
        new EncryptionKeys(data).ensureFile();
        authority.issued();
        return authority;
    }

    private static List<Object> state(Path data) throws IOException {
        Trust trust = start(data).trust();
        return List.of(
                trust.authorities(), trust.revocations(), new EncryptionKeys(data).fileText());
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "rotating", "rotated"})
    void everyFile(String phase) throws Exception {
        Path data = folder.resolve("data");
        Authority authority = start(data);
        authority.issue(Holder.node("n1"), Credentials.newKey().getPublic(), List.of());
        if (phase.equals("rotated")) {
            authority.rotate();
        }
        Path older = FileDamage.copy(data, folder.resolve("older"));
        authority.revoke(Holder.node("n1"));
        switch (phase) {
            case "rotating" -> authority.rotate();
            case "rotated" -> authority.retire();
            default -> {}
        }
        List<Object> whole = state(data);
        Random random = new Random(1);
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                Path name = data.relativize(file);
                for (FileDamage damage : FileDamage.values()) {
                    Path trial = FileDamage.copy(data, folder.resolve("trial"));
                    damage.apply(trial.resolve(name), older.resolve(name), random);
                    try {
                        assertThat(state(trial)).as("%s %s", damage, name).isEqualTo(whole);
                    } catch (IOException refused) {
                        assertThat(refused)
                                .as("%s", damage)
                                .hasMessageContaining(trial.resolve(name).toString());
                        remedy(file, trial.resolve(name));
                        assertThat(state(trial)).as("%s %s", damage, name).isEqualTo(whole);
                    }
                    FileTree.delete(trial);
                }
            }
        }
    }

    private static void remedy(Path intact, Path damaged) throws IOException {
        if (damaged.endsWith("revoked")) {
            Files.copy(
                    RevocationsCopy.of(damaged.getParent()),
                    damaged,
                    StandardCopyOption.REPLACE_EXISTING);
        } else if (damaged.endsWith("ca.secrets-checksum")
                || damaged.getParent().endsWith("members")) {
            Files.delete(damaged);
        } else {
            Files.copy(intact, damaged, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    @Test
    void aDeletedFolderIsNotReplacedByANewAuthority() throws IOException {
        start(folder);
        FileTree.delete(folder.resolve("ca"));
        assertThatThrownBy(() -> start(folder)).hasMessageContaining("is missing. Copy the folder");
        assertThat(folder.resolve("ca")).doesNotExist();
    }

    @Test
    void anOlderListRevivesNobodyWhileTheControllerRuns() throws IOException {
        Authority authority = start(folder);
        String older = authority.revocations();
        authority.revoke(Holder.node("n1"));
        Files.writeString(folder.resolve("ca/revoked"), older);
        assertThat(authority.trust().revocations().through()).containsKey(Holder.node("n1"));
    }
}
