package io.stoker.agent.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.agent.TestWaits;
import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.container.Engine;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.device.TestNode.Started;
import io.stoker.agent.gpu.GpuInventory;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.MigDevice;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.feature.ImexChannel;
import io.stoker.model.worker.Order;
import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// The kernel's own filters, in both versions, over device files without a driver.
@ParameterizedClass
@ValueSource(strings = {"/sys/fs/cgroup", "/sys/fs/cgroup/unified"})
class JobIsolationTest {
    private static final JobSpec JOB =
            JobSpec.named("x").withWorkload(new Workload.Exec(List.of("x")));

    @Parameter Path mount;
    @TempDir Path root;
    private TestNode node;

    @BeforeEach
    void makeNode() throws IOException {
        assumeTrue(Engine.root(), "only root filters devices");
        node =
                new TestNode(
                        root,
                        Cgroups.choose(
                                new Cgroups.Places(
                                        mount,
                                        Path.of("/proc/self/cgroup"),
                                        "stoker-" + root.getFileName())));
        assumeTrue(
                node.cgroups.isolation().words().contains("devices"),
                "no device filter at " + mount);
        node.shell(
                """
                mkdir -p dev/dri dev/nvidia-caps dev/nvidia-caps-imex-channels proc/driver/nvidia-caps
                for n in 0 1 2 3 4; do mknod dev/nvidia$n c 195 $n; done
                touch dev/nvidia-uvm
                printf '120 nvidia-caps\\n121 nvidia-caps-imex-channels\\n' >proc/devices
                """);
        node.has("GPU-", 3, 2, 1, 0);
    }

    @AfterEach
    void removeGroups() {
        if (node != null) {
            node.cgroups.removeParents();
        }
    }

    private static Order.StartWorker order(long job, int rank, int workers, long mask) {
        return TestNode.order(job, JOB, workers, new Allocation(rank, 0, mask, 1_000, 0, 0));
    }

    private String opens(Started worker, String prefix) throws IOException {
        String join =
                worker.cell().joins().stream()
                        .map(file -> "echo $$ >" + file + "\n")
                        .collect(Collectors.joining());
        return node.shell(
                join
                        + "p=dev/"
                        + prefix
                        + "; for f in $p[0-9]*; do case $( (: <$f) 2>&1) in *'not permitted'*) ;; *) printf '%s ' ${f#$p};; esac; done");
    }

    private String opens(Started worker) throws IOException {
        return opens(worker, "nvidia");
    }

    @Test
    void theFirstWorkerWaitsForItsPeersOrdersAndThenOpensTheirGpus() throws IOException {
        var first = order(1, 1, 2, 0b01);
        var second = order(1, 0, 2, 0b10);
        CompletableFuture<?> mayStart = node.devices().ordered(TestNode.key(first), first);
        assertThat(mayStart).isNotDone();
        assertThat(node.devices().ordered(TestNode.key(second), second)).isDone();
        assertThat(mayStart).isDone();

        Started peer = node.start(first);
        Started single = node.start(order(2, 0, 1, 0b1100));
        assertThat(opens(peer)).isEqualTo("2 3");
        assertThat(peer.variables()).containsExactly(Map.entry(WorkerGpus.CUDA, "0"));
        assertThat(node.start(second).variables()).containsExactly(Map.entry(WorkerGpus.CUDA, "1"));
        assertThat(opens(single)).isEqualTo("0 1");
        assertThat(single.variables()).containsExactly(Map.entry(WorkerGpus.CUDA, "0,1"));
    }

    @Seeded
    @Test
    void workersOpenWhatTheirJobHoldsThroughGrowthShrinkingAndRestarts() throws IOException {
        node.has("GPU-", 0, 1, 2, 3);
        Random random = new Random(Seeds.of(3));
        Map<Integer, Started> byGpu = new TreeMap<>();
        for (int step = 0; step < 40; step++) {
            int gpu = random.nextInt(4);
            Set<WorkerKey> before =
                    byGpu.values().stream().map(Started::key).collect(Collectors.toSet());
            Started ended = byGpu.remove(gpu);
            if (ended == null) {
                byGpu.put(gpu, node.start(order(1 + random.nextInt(2), step, 41, 1L << gpu)));
            } else if (random.nextBoolean()) {
                node.devices().release(ended.key());
            } else {
                node.restart();
                node.devices()
                        .adopt(
                                before,
                                byGpu.values().stream()
                                        .map(Started::key)
                                        .collect(Collectors.toSet()));
            }
            for (Started one : byGpu.values()) {
                assertThat(opens(one))
                        .isEqualTo(
                                byGpu.keySet().stream()
                                        .filter(i ->
                                                byGpu.get(i).key().jobId() == one.key().jobId())
                                        .map(String::valueOf)
                                        .collect(Collectors.joining(" ")));
            }
        }
    }

    @Test
    void aDriverThatComesLateOrGoesAwayOpensAndClosesNothing() throws IOException {
        node.has("GPU-");
        Started early = node.start(order(1, 0, 1, 0));
        assertThat(opens(early)).isEmpty();
        node.has("GPU-", 0, 1);
        Started late = node.start(order(2, 0, 1, 0b10));
        assertThat(node.devices().refresh().devices()).isTrue();
        node.has("GPU-", -1, -1);
        assertThat(node.devices().refresh().devices()).isFalse();
        assertThat(node.devices().refresh().problems()).hasSize(1);
        assertThat(opens(late)).isEqualTo("1");
    }

    @Test
    void indexesInAJobsOwnVariableStillCountTheWorkersGpus() throws IOException {
        JobSpec job = JOB.withEnvironment(new TreeMap<>(Map.of(WorkerGpus.CUDA, "1,0")));
        assertThat(node.start(order(1, 1, 2, 0b1100).withSpec(job)).variables())
                .containsEntry(WorkerGpus.CUDA, "GPU-3,GPU-2");
    }

    @Test
    void anMpsDaemonOpensOnlyItsGpuAndIsKilledIfItIgnoresQuit() throws IOException {
        node.shell(
                "mkdir bin; cd bin; printf '#!/bin/sh\\n[ -z \"$1\" ] || { sleep 600 & }\\n' >nvidia-cuda-mps-control; chmod +x *");
        node.sharesMemory = true;
        node.restart();
        Started share =
                node.start(TestNode.order(1, JOB, 1, new Allocation(0, 0, 0b10, 500, 0, 0)));
        Cell daemon = node.cgroups.find("mps-1");
        assertThat(daemon.members()).hasSize(1);
        assertThat(opens(new Started(share.key(), share.gpus(), Map.of(), daemon))).isEqualTo("2");
        node.devices().release(share.key());
        TestWaits.await().until(() -> daemon.members().isEmpty());
    }

    @Test
    void otherSlicesOfItsGpuAreClosed() throws IOException {
        node.shell(
                "printf 'gpu0/gi1/access 12\\ngpu0/gi11/access 102\\ngpu0/gi' >proc/driver/nvidia-caps/mig-minors; for n in 12 102; do mknod dev/nvidia-caps/nvidia-cap$n c 120 $n; done");
        var slice = new MigDevice("MIG-b", "3g.40gb", 4);
        var gpu =
                new GpuSpec("GPU-0", "H100", 81_920, false, Isolation.HARDWARE, List.of(slice), "");
        node.inventory =
                new GpuInventory(
                        List.of(TestNode.gpu(gpu, 0, 0)),
                        List.of(),
                        Map.of("MIG-b", 1L),
                        List.of(),
                        "");
        Started worker =
                node.start(
                        TestNode.order(
                                1,
                                JOB,
                                1,
                                new Allocation(
                                        0,
                                        0,
                                        1,
                                        500,
                                        0,
                                        0,
                                        0,
                                        0,
                                        slice.slices(),
                                        0,
                                        NamedResources.NONE)));
        assertThat(opens(worker, "nvidia-caps/nvidia-cap")).isEqualTo("12");
    }

    @Test
    void amdGpusAreNamedOnceAndPartitionsKeepTheirIndexes() throws IOException {
        Started early = node.start(order(9, 0, 1, 0));
        node.shell(
                "for n in 128 136 144 152; do mknod -m 660 dev/dri/renderD$n c 226 $n; done; chgrp 44 dev/dri/*");
        node.has("GPU-a", 128, 136, 144, 152);
        node.devices().refresh();
        assertThat(opens(early, "dri/renderD")).isEmpty();

        Started worker = node.start(order(1, 0, 2, 0b0110));
        node.start(order(1, 1, 2, 0b1000));
        assertThat(opens(worker, "dri/renderD")).isEqualTo("136 144 152");
        assertThat(worker.variables())
                .containsAllEntriesOf(
                        Map.of(WorkerGpus.ROCR, "GPU-a1,GPU-a2", WorkerGpus.CUDA, "0,1"));
        assertThat(WorkerGpus.narrowed(worker.variables(), List.of("1")))
                .isEqualTo(Map.of(WorkerGpus.ROCR, "GPU-a2", WorkerGpus.CUDA, "0"));
        assertThat(node.devices().groups(worker.gpus().holds)).containsExactly(44);

        node.has("amd-", 128, 136);
        node.start(order(2, 0, 2, 0b01));
        Started partition = node.start(order(2, 1, 2, 0b10));
        assertThat(opens(partition, "dri/renderD")).isEqualTo("136");
        assertThat(partition.variables())
                .containsEntry(WorkerGpus.CUDA, "0")
                .doesNotContainKey(WorkerGpus.ROCR)
                .containsEntry("NCCL_P2P_DISABLE", "1");
    }

    private Started withChannel(int job, String channel) throws IOException {
        return node.start(
                order(job, 0, 1, 1L << job)
                        .withSpec(
                                JOB.withEnvironment(
                                        new TreeMap<>(Map.of(ImexChannel.VARIABLE, channel)))));
    }

    @Test
    void eachJobOpensOnlyItsImexChannel() throws IOException {
        String channel = "nvidia-caps-imex-channels/channel";
        node.shell("mknod dev/" + channel + "0 c 121 0");
        node.inventory =
                new GpuInventory(node.inventory.devices(), List.of(), Map.of(), List.of(), "a.1");
        Started first = withChannel(1, "2");
        Started second = withChannel(2, "3");
        assertThat(opens(first, channel)).isEqualTo("2");
        assertThat(opens(second, channel)).isEqualTo("3");
        assertThat(ContainerDevices.of(second.gpus(), second.cell()).devices())
                .map(one -> one.target().getFileName().toString())
                .containsExactly("nvidia1", "nvidia-uvm", "channel3");
        assertThatThrownBy(() -> withChannel(3, ImexChannel.TAKEN))
                .isInstanceOf(NodeDevices.ChannelTaken.class);
        node.devices().release(first.key());
        assertThat(node.shell("ls dev/*imex*")).isEqualTo("channel0\nchannel3");
    }

    @Test
    void aFilterHoldsEveryChannelAndSliceOfALargeNode() throws IOException {
        Started worker = node.start(order(1, 0, 1, 1));
        Set<String> all =
                IntStream.range(0, 3_500)
                        .mapToObj(minor -> "c 195:" + minor)
                        .collect(Collectors.toSet());
        node.cgroups.closeDevices(worker.key().directoryName(), all, all);
        assertThat(opens(worker)).isEmpty();
    }
}
