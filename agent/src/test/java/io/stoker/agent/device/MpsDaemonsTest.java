package io.stoker.agent.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.agent.account.Account;
import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.container.Engine;
import io.stoker.agent.device.TestNode.Started;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A script stands in for NVIDIA's control program. Its daemon is the file `control`.
class MpsDaemonsTest {
    @TempDir Path root;
    private TestNode node;

    @BeforeEach
    void makeNode() throws IOException {
        node = new TestNode(root, new Cgroups.None(""));
        node.sharesMemory = true;
        node.restart();
        node.has("GPU-", 0, 1);
        install(
                """
                cd "$CUDA_MPS_PIPE_DIRECTORY" || exit 1
                if [ "$1" = -d ]; then echo "$CUDA_VISIBLE_DEVICES $(id -u)" >control; exit; fi
                [ -s control ] && read -r command && { [ "$command" != quit ] || rm control; }
                """);
    }

    private void install(String script) throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve("bin")).resolve("nvidia-cuda-mps-control"),
                "#!/bin/sh\n" + script);
        node.shell("chmod 755 . bin bin/*");
    }

    private static Order.StartWorker share(long job, int milli) {
        return TestNode.order(job, JobSpec.named("x"), 1, new Allocation(0, 0, 0b10, milli, 0, 0));
    }

    private static Path control(Started worker) {
        return Path.of(worker.variables().get(MpsDaemons.VARIABLE), "control");
    }

    @Test
    void memoryIsNotOfferedWithoutADaemonNorBesideAShareThatHasNone() throws IOException {
        install("exit 1");
        node.shell("mkdir site; touch site/control");
        assertThat(node.devices().refresh().problems())
                .singleElement()
                .asString()
                .contains("no MPS daemon answers");
        JobSpec isolated =
                JobSpec.named("x")
                        .withWorker(
                                new WorkerRequest(
                                        new GpuRequest(1, 500, 0, List.of())
                                                .withIsolation(Isolation.MEMORY),
                                        0,
                                        0));
        assertThatThrownBy(() -> node.start(share(1, 500).withSpec(isolated)))
                .hasMessageContaining("needs an MPS daemon");
        Started unlimited = node.start(share(1, 500));
        install("exit 0");
        assertThat(node.devices().refresh().memory()).isFalse();
        node.devices().release(unlimited.key());
        assertThat(node.devices().refresh().memory()).isTrue();
    }

    @Test
    void aDaemonIsRestartedOutlivesTheAgentAndEndsWithItsLastShare() throws IOException {
        assertThat(node.devices().refresh().memory()).isTrue();
        assertThat(root.resolve("mps")).isEmptyDirectory();
        Started first = node.start(share(1, 500));
        Started second = node.start(share(2, 500));
        assertThat(second.variables())
                .isEqualTo(first.variables())
                .containsEntry(WorkerGpus.CUDA, "GPU-1");
        node.restart();
        for (Started one : List.of(first, second)) {
            node.devices()
                    .mps()
                    .adopt(one.key(), WorkerDirectory.of(root.resolve("workers"), one.key()));
        }
        node.devices().adopt(Set.of(first.key(), second.key()), Set.of(second.key()));
        Files.delete(control(second));
        node.devices().refresh();
        assertThat(control(second)).content().startsWith("GPU-1 ");
        node.devices().release(second.key());
        assertThat(root.resolve("mps")).isEmptyDirectory();
    }

    @Test
    void theSitesDaemonServesSharesButNoWholeGpus() throws IOException {
        node.shell("mkdir site; echo up >site/control");
        assertThat(control(node.start(share(1, 500)))).hasContent("up");
        assertThat(control(node.start(share(2, 1_000)))).doesNotExist();
    }

    @Test
    void aFaultOfTheSitesServerClosesOnlyTheGpusOfItsShares() throws IOException {
        install(Files.readString(Path.of("src/test/resources/mps-stand-in.sh")));
        node.shell("mkdir site; touch site/control site/client." + ProcessHandle.current().pid());
        Started first = node.start(share(1, 500));
        assertThat(node.devices().mps().faultedGpus()).isZero();
        node.shell("touch site/fault");
        node.restart();
        node.devices()
                .mps()
                .adopt(first.key(), WorkerDirectory.of(root.resolve("workers"), first.key()));
        Started other =
                node.start(
                        TestNode.order(
                                2, JobSpec.named("x"), 1, new Allocation(0, 0, 0b01, 500, 0, 0)));
        assertThat(control(other)).isEqualTo(root.resolve("mps/mps-0/control"));
        assertThat(node.devices().mps().faultedGpus()).isEqualTo(0b10);
    }

    @Test
    void eachUserHasADaemon() throws IOException {
        assumeTrue(Engine.root(), "only root runs as others");
        node.shell("mkdir site; echo up >site/control");
        node.oneUser = false;
        node.restart();
        for (int uid : List.of(60_001, 60_002)) {
            new WorkerDirectory(node.directory(share(uid, 500)))
                    .account(new Account("u", uid, uid, root, List.of(uid), List.of()));
            assertThat(control(node.start(share(uid, 500)))).hasContent("GPU-1 " + uid);
        }
    }
}
