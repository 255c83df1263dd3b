package io.stoker.scheduler;

import static io.stoker.scheduler.Clusters.share;
import static io.stoker.scheduler.Clusters.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.TopologyRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.MigDevice;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.node.NodeSpec;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.placement.DifferentCards;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.score.IndexedPlacement;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The shares and MIG slices of one gang get different cards where there are enough.
class DifferentCardsTest {
    private final FreeIndex free = new FreeIndex();

    private void nodes(int... gpus) {
        for (int node = 0; node < gpus.length; node++) {
            free.addNode(node, NodeSpec.simulated("n" + node, gpus[node], "H100"));
        }
    }

    /// {@return each worker's node and card}
    private List<String> place(String placement, JobSpec spec) {
        long before = free.freeGpuMilli(spec.realm());
        CyclePlan cycle =
                Clusters.plan(
                        Clusters.queue(Clusters.job(1, spec)),
                        free,
                        Clusters.PLAIN.withPlace(placement));
        assertThat(free.freeGpuMilli(spec.realm())).isEqualTo(before);
        return cards(cycle.plan().placements().getFirst().workers());
    }

    private static List<String> cards(List<Allocation> workers) {
        return workers.stream()
                .map(one -> one.nodeId() + ":" + Long.numberOfTrailingZeros(one.gpuMask()))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"best-fit", "first-fit", "spread", "dot-product", "stoker"})
    void sharesTakeAllCardsOfAllNodes(String placement) {
        nodes(2, 1, 1);
        assertThat(place(placement, spec(4, share(250))))
                .containsExactlyInAnyOrder("0:0", "0:1", "1:0", "2:0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"best-fit", "stoker"})
    void migSlicesAreOnDifferentCards(String placement) {
        GpuSpec card =
                new GpuSpec(
                        "",
                        "H100",
                        81_920,
                        true,
                        Isolation.HARDWARE,
                        List.of(new MigDevice("a", "3g.40gb", 0), new MigDevice("b", "3g.40gb", 4)),
                        "");
        free.addNode(
                0,
                NodeSpec.simulated("n", 0, "H100").toBuilder()
                        .gpus(Collections.nCopies(2, card))
                        .build());
        var slice = new WorkerRequest(GpuRequest.mig("3g.40gb", List.of()), 0, 0);
        assertThat(place(placement, spec(2, slice))).containsExactlyInAnyOrder("0:0", "0:1");
    }

    @Test
    void aGangStillStartsWhereCardsAreTooFew() {
        nodes(2);
        assertThat(place("best-fit", spec(3, share(250)))).containsExactly("0:0", "0:1", "0:0");
    }

    @Test
    void aMovedWorkerKeepsItsTypeOfCard() {
        nodes(1);
        free.addNode(1, NodeSpec.simulated("other", 2, "A10"));
        free.addNode(2, NodeSpec.simulated("same", 4, "H100"));
        assertThat(place("best-fit", spec(2, share(500)))).containsExactly("0:0", "2:0");
    }

    @Test
    void aRequiredDomainWithEnoughCardsBeatsATighterOne() {
        nodes(1, 1, 2);
        JobSpec gang =
                spec(2, share(500)).withTopology(TopologyRules.NONE.withRequired(Level.NODE));
        assertThat(place("best-fit", gang)).containsExactly("2:0", "2:1");
    }

    @Test
    void aRequiredDomainHoldsWhereNoneHasEnoughCards() {
        nodes(1, 1);
        JobSpec gang =
                spec(2, share(500)).withTopology(TopologyRules.NONE.withRequired(Level.NODE));
        assertThat(place("best-fit", gang)).containsExactly("0:0", "0:0");
    }

    @Test
    void rolesGetDifferentCards() {
        nodes(1, 1);
        JobSpec gang =
                spec(2, share(500))
                        .withRoles(
                                List.of(
                                        new Role("a", 1, share(500)),
                                        new Role("b", 1, share(250))));
        assertThat(place("best-fit", gang)).containsExactlyInAnyOrder("0:0", "1:0");
    }

    @Test
    void aWorkerThatJoinsAvoidsTheCardsOfThoseThatRun() {
        nodes(2);
        Allocation running = free.take(0, 0, 1, share(500));
        Allocation joining = free.take(1, 0, 1, share(500));
        var cards =
                new DifferentCards(
                        new Placer(free, IndexedPlacement.BEST_FIT),
                        1,
                        Shape.Key.of(spec(1, share(500)), List.of(), false));
        assertThat(cards(cards.separate(List.of(joining), List.of(running))))
                .containsExactly("0:1");
    }
}
