package io.stoker.control.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.Outcome;
import io.stoker.control.Theatre;
import io.stoker.control.node.HardwareChanges;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.MigDevice;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.feature.NodeHardware;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.node.NodeSpecBuilder;
import io.stoker.model.reason.NotReady;
import io.stoker.model.worker.RunningWorker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Jobs on GPUs as drivers describe them.
class RealGpusTest {
    private static final GpuSpec H100 = new GpuSpec("", "H100", 81_559, false);
    private final Theatre t = new Theatre();

    private static NodeSpec node(String name, GpuSpec gpu) {
        return NodeSpec.simulated(name, 0, gpu.type()).toBuilder().gpus(List.of(gpu)).build();
    }

    private static JobSpec job(GpuRequest gpus) {
        return JobSpec.named("job")
                .withRealm(Realm.SIMULATED)
                .withWorker(new WorkerRequest(gpus, 0, 0));
    }

    private NodeSpec accepted(NodeSpec offered) {
        return HardwareChanges.accepted(offered, t.state(), _ -> true);
    }

    @Test
    void aBusyNodeKeepsItsWorkersThroughNewNamesAndMemoryButNotThroughAnotherCard() {
        NodeSpec old = node("n", new GpuSpec("a", "RTX6000", 48_000, false));
        t.join(old);
        run(GpuRequest.whole(1));
        NodeSpec upgraded =
                node("n", old.gpus().getFirst().withVariant("Ada"))
                        .withCapacity(1_000, 5)
                        .in("", "domain");
        NodeSpec replaced = node("n", new GpuSpec("b", "RTX6000", 48_000, false));

        assertThat(accepted(upgraded)).isEqualTo(old.in("", "domain"));
        assertThat(HardwareChanges.accepted(upgraded, t.state(), _ -> false)).isEqualTo(upgraded);
        assertThat(accepted(replaced)).isEqualTo(replaced);
    }

    @Test
    void newScratchSpaceAndBandwidthWaitUntilTheNodeIsIdle() {
        NodeSpec old = node("n", H100).toBuilder().scratchMib(100).networkMbps(100).build();
        t.join(old);
        long id = t.submit(job(GpuRequest.whole(1)));
        t.pass(2_000);
        long epoch = t.job(id).liveAttempt().orElseThrow().epoch();
        var running = List.of(new RunningWorker(id, epoch, 0));

        for (NodeSpec next :
                List.of(
                        old.toBuilder().scratchMib(200).build(),
                        old.toBuilder().networkMbps(0).build())) {
            t.ask(new Command.RegisterNode(t.now, next, "first", running));

            assertThat(t.job(id).liveAttempt().map(one -> one.epoch())).contains(epoch);
            assertThat(HardwareChanges.sameHardware(next, old)).as("still due").isFalse();
            assertThat(HardwareChanges.accepted(next, t.state(), _ -> false)).isEqualTo(next);
        }
    }

    @Test
    void newNamedResourcesEndWorkersOnlyIfTheyNoLongerFit() {
        NodeSpecBuilder node = NodeSpec.simulated("n", 4, "H100").toBuilder();
        t.join(node.named(NamedResources.parse("efa=3")).build());
        JobSpec job = job(GpuRequest.whole(1));
        job = job.withWorker(job.worker().withNamed(NamedResources.parse("efa=2")));
        long id = t.submit(job);
        t.pass(2_000);
        long epoch = t.job(id).liveAttempt().orElseThrow().epoch();
        var running = List.of(new RunningWorker(id, epoch, 0));

        for (String named : List.of("efa=4,fpga=1", "efa=2", "efa=1")) {
            NodeSpec next = node.named(NamedResources.parse(named)).build();
            t.ask(new Command.RegisterNode(t.now, next, "first", running));

            assertThat(t.state().nodeImage(0).orElseThrow().spec()).isEqualTo(next);
            assertThat(t.job(id).liveAttempt().filter(one -> one.epoch() == epoch).isPresent())
                    .as(named)
                    .isEqualTo(!named.equals("efa=1"));
        }
    }

    @Test
    void aHeldGpuThatLosesItsIsolationKeepsItsWorkerAndTakesNoOther() {
        NodeSpec old = node("n", H100.withSharing(Isolation.MEMORY));
        t.join(old);
        run(GpuRequest.whole(1));

        assertThat(accepted(node("n", H100)))
                .isEqualTo(NodeHardware.withNotReady(old, NotReady.CHANGED, 1));
    }

    private JobState run(GpuRequest gpus) {
        long id = t.submit(job(gpus));
        t.pass(2_000);
        return t.stateOf(id);
    }

    @Test
    void everySliceOfAnUnknownCardServesOnlyItsOwnProfile() {
        List<MigDevice> slices =
                List.of(
                        new MigDevice("a", "1g.35gb", 0, 1),
                        new MigDevice("b", "1g.35gb", 1, 1),
                        new MigDevice("c", "1g.70gb", 2, 2),
                        new MigDevice("d", "2g.70gb", 4, 2));
        NodeSpec node =
                node(
                        "n",
                        new GpuSpec("", "X900", 280 << 10, false, Isolation.HARDWARE, slices, ""));
        t.join(node);
        GpuRequest small = GpuRequest.mig("1g.35gb", 1, List.of("X900"));
        GpuRequest large = GpuRequest.mig("2g.70gb", 2, List.of());
        assertThat(
                        Stream.of(small, small, small, large, large)
                                .map(one -> run(one) == JobState.PENDING))
                .containsExactly(false, false, true, false, true);
        assertThat(
                        t.ask(
                                new Command.SubmitJob(
                                        t.now,
                                        job(GpuRequest.mig("3g.1gb", 3, List.of())),
                                        Optional.empty())))
                .isInstanceOfSatisfying(
                        Outcome.Refused.class,
                        no ->
                                assertThat(no.rejection().message())
                                        .contains("(1g.35gb, 1g.70gb, 2g.70gb)"));
    }

    @Test
    void aVariantMatchesItselfAndTheModelMatchesAll() {
        t.join(node("sxm", H100.withVariant("SXM")));
        t.join(node("pcie", H100.withVariant("PCIe")));
        assertThat(
                        Stream.of("H100-PCIe", "H100-PCIe", "H100")
                                .map(type ->
                                        run(GpuRequest.whole(1).withTypes(List.of(type)))
                                                == JobState.PENDING))
                .containsExactly(false, true, false);
    }

    @Test
    void aNodeGainsItsVariantOnlyWhileIdle() {
        NodeSpec plain = node("n", H100);
        NodeSpec offered = node("n", H100.withVariant("SXM"));
        t.join(plain);
        assertThat(accepted(offered)).isEqualTo(offered);
        run(GpuRequest.whole(1));
        assertThat(accepted(offered)).isEqualTo(plain);
        var labels = new TreeMap<>(Map.of("zone", "a"));
        assertThat(accepted(offered.toBuilder().labels(labels).build()))
                .isEqualTo(plain.toBuilder().labels(labels).build());
    }
}
