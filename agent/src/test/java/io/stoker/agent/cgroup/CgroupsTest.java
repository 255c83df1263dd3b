package io.stoker.agent.cgroup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Both versions against trees of plain files: what is written where, and which is chosen.
class CgroupsTest {
    @TempDir Path directory;

    private Path mount;
    private Path membership;

    @BeforeEach
    void makeTree() throws IOException {
        mount = Files.createDirectory(directory.resolve("cgroup"));
        membership = directory.resolve("self");
        Files.writeString(membership, "0::/user\n");
    }

    private Cgroups choose() {
        return Cgroups.choose(new Cgroups.Places(mount, membership, "stoker"));
    }

    private void file(String path, String text) throws IOException {
        Path file = mount.resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private String text(String path) throws IOException {
        return Files.readString(mount.resolve(path));
    }

    private void version2() throws IOException {
        file("cgroup.controllers", "cpu memory pids\n");
        file("cgroup.subtree_control", "cpu memory\n");
        file("stoker/cgroup.controllers", "cpu memory\n");
        file("stoker/cgroup.subtree_control", "cpu memory\n");
    }

    private void version1() throws IOException {
        Files.writeString(membership, "4:memory:/outer\n1:cpu,cpuacct:/\n0::/\n");
        file("memory/cgroup.procs", "");
        file("memory/outer/cgroup.procs", "");
        file("cpu/cgroup.procs", "");
    }

    @Test
    void limitsThroughVersion2() throws IOException {
        version2();
        Cgroups cgroups = choose();
        file("stoker/7.1.0/memory.swap.max", "max");

        Cell cell = cgroups.create("7.1.0", Limits.of(1_500, 512));

        assertThat(cgroups.isolation().driver()).isEqualTo("cgroup v2");
        assertThat(text("stoker/7.1.0/memory.max")).isEqualTo(Long.toString(512L << 20));
        assertThat(text("stoker/7.1.0/memory.swap.max")).isEqualTo("0");
        assertThat(text("stoker/7.1.0/cpu.max")).isEqualTo("150000 100000");
        assertThat(cell.joins()).containsExactly(mount.resolve("stoker/7.1.0/cgroup.procs"));
    }

    @Test
    void usesNoGroupThatItCannotWrite() throws IOException {
        version1();
        for (String group : List.of("memory/outer", "memory", "cpu")) {
            // Not even root may write there.
            Files.createSymbolicLink(mount.resolve(group + "/stoker"), Path.of("/proc/sys"));
        }

        assertThat(choose().isolation().driver()).doesNotContain("cgroup");
    }

    @Test
    void startsTheGuardBesideTheWorkersOfVersion2() throws Exception {
        version2();

        long pid = startGuard();

        assertThat(text("stoker-guard/cgroup.procs")).isEqualTo(pid + "\n");
    }

    @Test
    void takesTheGuardOutOfBothTreesOfSystemdOnAHybridHost() throws Exception {
        version1();
        file("systemd/cgroup.procs", "");
        file("unified/cgroup.procs", "");

        long pid = startGuard();

        for (String tree : List.of("systemd", "unified", "memory/outer", "cpu")) {
            assertThat(text(tree + "/stoker-guard/cgroup.procs")).isEqualTo(pid + "\n");
        }
    }

    /// {@return the process id that the command itself saw}
    private long startGuard() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(choose().guardPrefix());
        command.addAll(List.of("/bin/sh", "-c", "echo $$"));
        Process guard = new ProcessBuilder(command).start();
        assertThat(guard.waitFor()).isZero();
        return Long.parseLong(guard.inputReader().readLine());
    }

    @Test
    void tellsOutOfMemoryFromTheEventsOfVersion2() throws IOException {
        version2();
        Cell cell = choose().create("7.1.0", Limits.of(0, 512));
        file("stoker/7.1.0/memory.events", "low 0\noom 1\noom_kill 0\n");
        boolean before = cell.oomKilled();
        file("stoker/7.1.0/memory.events", "low 0\noom 1\noom_kill 2\n");

        assertThat(before).isFalse();
        assertThat(cell.oomKilled()).isTrue();
    }

    @Test
    void capsWorkersWithoutLimitsBelowTheMemoryOfTheAgentsContainer() throws IOException {
        version2();
        file("memory.max", "1000000000\n");
        file("stoker/memory.max", "max\n");

        assertThat(choose().create("7.1.0", Limits.of(0, 0)).directories())
                .containsExactly(mount.resolve("stoker/7.1.0"));
        assertThat(text("stoker/memory.max")).isEqualTo("750000000");
    }

    @Test
    void limitsThroughVersion1BelowItsOwnGroup() throws IOException {
        version1();
        Cgroups cgroups = choose();
        file("memory/outer/stoker/7.1.0/memory.memsw.limit_in_bytes", "");

        Cell cell = cgroups.create("7.1.0", Limits.of(250, 64));

        assertThat(cgroups.isolation().driver()).isEqualTo("cgroup v1");
        String bytes = Long.toString(64L << 20);
        assertThat(text("memory/outer/stoker/7.1.0/memory.limit_in_bytes")).isEqualTo(bytes);
        assertThat(text("memory/outer/stoker/7.1.0/memory.memsw.limit_in_bytes")).isEqualTo(bytes);
        assertThat(text("cpu/stoker/7.1.0/cpu.cfs_quota_us")).isEqualTo("25000");
        assertThat(cell.joins()).hasSize(2);
        assertThat(cgroups.find("7.1.0")).isEqualTo(cell);
    }

    @Test
    void limitsProcessesAndHidesDevicesThroughVersion1() throws IOException {
        version1();
        file("pids/cgroup.procs", "");
        file("devices/cgroup.procs", "");
        Cgroups cgroups = choose();

        Cell cell = cgroups.create("7.1.0", Limits.NONE.withProcesses(4_096));
        cgroups.closeDevices("7.1.0", Set.of("c 195:3"), Set.of("c 195:1", "c 195:3"));
        file("pids/stoker/7.1.0/pids.events", "max 2\n");
        boolean refused = cell.forksRefused();
        String before = text("pids/stoker/7.1.0/pids.max");
        cell.stopForks();

        assertThat(cgroups.isolation().words()).isEqualTo("memory cpu processes devices");
        assertThat(before).isEqualTo("4096");
        assertThat(text("pids/stoker/7.1.0/pids.max")).isEqualTo("0");
        assertThat(refused).isTrue();
        assertThat(text("devices/stoker/7.1.0/devices.deny")).isEqualTo("c 195:3 rw");
        assertThat(cell.containerGroup()).isEmpty();
    }

    @Test
    void limitsProcessesThroughVersion2AndPutsContainersInsideTheirWorker() throws IOException {
        version2();
        file("stoker/cgroup.controllers", "cpu memory pids io\n");
        file("stoker/cgroup.subtree_control", "cpu memory pids io\n");
        file("stoker/io.weight", "default 100\n");
        Cgroups cgroups = choose();

        Cell cell = cgroups.create("7.1.0", Limits.NONE.withProcesses(100));

        assertThat(cgroups.isolation().words()).isEqualTo("memory cpu processes io");
        assertThat(text("stoker/7.1.0/pids.max")).isEqualTo("100");
        assertThat(text("stoker/io.weight")).isEqualTo("default 50");
        assertThat(cell.containerGroup()).isEqualTo("/stoker/7.1.0/container");
    }

    @Test
    void keepsProcessesOutOfTheGroupAboveAContainerOfVersion2() throws IOException {
        version2();
        Cgroups cgroups = choose();

        cgroups.create("7.1.0", Limits.of(0, 64)).prepareForContainer();

        assertThat(cgroups.find("7.1.0").joins())
                .containsExactly(mount.resolve("stoker/7.1.0/engine/cgroup.procs"));
    }

    @Test
    void offersNoDeviceLimitBelowAWildcardThatNoDenialNarrows() throws IOException {
        version1();
        file("devices/cgroup.procs", "");
        file("devices/stoker/devices.list", "c 195:* rwm\n");
        assertThat(choose().isolation().words()).isEqualTo("memory cpu");
    }

    @Test
    void choosesVersion1OnAHybridHost() throws IOException {
        version1();
        file("unified/cgroup.controllers", "hugetlb\n");

        assertThat(choose().isolation().driver()).isEqualTo("cgroup v1");
    }

    @Test
    void saysThatAControllerIsMissing() throws IOException {
        Files.writeString(membership, "1:cpu:/\n");
        file("cpu/cgroup.procs", "");

        Isolation isolation = choose().isolation();

        assertThat(isolation.cpu()).isTrue();
        assertThat(isolation.memory()).isFalse();
        assertThat(isolation.note()).contains("not limited: memory processes");
    }

    @Test
    void saysWhyThereAreNoLimitsAtAll() {
        Cgroups cgroups = choose();

        assertThat(cgroups.isolation().driver()).isEqualTo("none");
        assertThat(cgroups.isolation().note())
                .contains("not enforced", "no version 2 tree at " + mount, "run the agent as root");
    }

    @Test
    void removesTheGroupsOfAWorker() throws IOException {
        version1();
        Cell cell = choose().create("7.1.0", Limits.of(250, 64));

        assertThat(cell.remove()).isTrue();

        assertThat(cell.directories()).noneMatch(Files::exists);
        assertThat(cell.remove()).isTrue();
    }

    @Test
    void listsTheMembersOfAllItsGroupsOnce() throws IOException {
        version1();
        Cell cell = choose().create("7.1.0", Limits.of(250, 64));
        for (Path join : cell.joins()) {
            Files.writeString(join, "41\n42\n");
        }

        assertThat(cell.members()).isEqualTo(List.of(41L, 42L));
    }

    @Test
    void probesThisHostAndLeavesNothingBehind() {
        Isolation isolation = Isolation.probe();

        assertThat(isolation.driver()).isIn("cgroup v1", "cgroup v2", "none");
        assertThat(isolation.note()).isNotBlank();
        assertThat(Path.of("/sys/fs/cgroup/cpu/stoker-probe")).doesNotExist();
        assertThat(Path.of("/sys/fs/cgroup/stoker-probe")).doesNotExist();
    }

    private Limits twoMibASecond() throws IOException {
        file("block/vda/dev", "254:0\n");
        file("block/vda/device", "");
        file("block/zram0/dev", "252:0\n");
        return new Limits(0, 0, 0, DiskRate.of(mount.resolve("block"), 2), 0);
    }

    @Test
    void limitsDisksThroughVersion1() throws IOException {
        version1();
        file("blkio/cgroup.procs", "");

        choose().create("7.1.0", twoMibASecond());

        assertThat(text("blkio/stoker/7.1.0/blkio.throttle.read_bps_device"))
                .isEqualTo("254:0 2097152");
        assertThat(text("blkio/stoker/7.1.0/blkio.throttle.write_bps_device"))
                .isEqualTo("254:0 2097152");
    }

    @Test
    void limitsDisksThroughVersion2() throws IOException {
        version2();
        file("stoker/cgroup.subtree_control", "cpu memory io\n");

        choose().create("7.1.0", twoMibASecond());

        assertThat(text("stoker/7.1.0/io.max")).isEqualTo("254:0 rbps=2097152 wbps=2097152");
    }
}
