package io.stoker.dist.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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

    private String installProfile() throws IOException {
        var builder = new ProcessBuilder("sh", "../deploy/apparmor/install.sh", root.toString());
        builder.environment().put("PATH", root + ":/usr/bin:/bin");
        return new String(
                builder.redirectErrorStream(true).start().getInputStream().readAllBytes(),
                StandardCharsets.UTF_8);
    }

    /// The kernel here has no AppArmor, so files stand for it and `echo` for its parser.
    @Test
    void asksForTheAppArmorProfileUntilItIsInstalled() throws Exception {
        assumeTrue(
                new ProcessBuilder("unshare", "-rm", "true").start().waitFor() == 0,
                "users may not create namespaces");
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(root.resolve("apparmor_parser"), "#!/bin/sh\necho \"$@\"\n")
                .toFile()
                .setExecutable(true);
        Files.createFile(
                Files.createDirectories(root.resolve("etc/apparmor.d/abi")).resolve("4.0"));
        assertThat(SetupChecks.appArmor(root)).isEmpty();
        assertThat(installProfile()).isEmpty();

        Path kernel = Files.createDirectories(root.resolve("proc/sys/kernel"));
        Files.writeString(kernel.resolve("apparmor_restrict_unprivileged_userns"), "1\n");
        assertThat(SetupChecks.appArmor(root).orElseThrow().fix()).contains("apparmor/install.sh");

        Path profile = root.resolve("etc/apparmor.d/stoker-unshare");
        assertThat(installProfile()).isEqualTo("--replace " + profile + "\n");
        assertThat(profile).content().contains(" /usr/libexec/stoker/unshare ", "userns,");
        assertThat(SetupChecks.appArmor(root).orElseThrow().verdict()).isEqualTo(Check.Verdict.OK);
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
