package io.stoker.dist.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetupChecksTest {
    @TempDir Path root;

    @Test
    void namesAHostNameOnLoopback() {
        assertThat(SetupChecks.hostName("localhost", "").fix()).contains("/etc/hosts");
        assertThat(SetupChecks.hostName("localhost", "localhost").fix()).contains("nodeAddress");
        assertThat(SetupChecks.hostName("192.0.2.1", "").verdict()).isEqualTo(Check.Verdict.OK);
    }

    @Test
    void namesMountsThatPassNothingOn() {
        String shared = "22 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw";

        assertThat(SetupChecks.laterMounts(List.of(shared)).verdict()).isEqualTo(Check.Verdict.OK);
        Check found =
                SetupChecks.laterMounts(List.of(shared, "30 22 0:40 / /home rw - autofs auto rw"));
        assertThat(found.found()).endsWith("below /home");
        assertThat(found.fix()).contains("--make-rshared");
    }

    @Test
    void readsWhetherLogindDeletesSharedMemory() throws IOException {
        assertThat(SetupChecks.logout(root, true)).isEmpty();
        Files.createDirectories(root.resolve("run/systemd/seats"));
        assertThat(SetupChecks.logout(root, true).orElseThrow().fix()).contains("RemoveIPC=no");

        Path dropIns = Files.createDirectories(root.resolve("etc/systemd/logind.conf.d"));
        Files.writeString(root.resolve("etc/systemd/logind.conf"), "[Login]\n#RemoveIPC=no\n");
        assertThat(SetupChecks.logout(root, true)).isEmpty();
        Files.writeString(dropIns.resolve("1.conf"), "[Login]\nRemoveIPC = yes\n#RemoveIPC=no\n");
        assertThat(SetupChecks.logout(root, false).orElseThrow().found()).contains("running jobs");
        Files.writeString(dropIns.resolve("2.conf"), "[Login]\nRemoveIPC=no\n");
        assertThat(SetupChecks.logout(root, true)).isEmpty();
    }
}
