package io.stoker.agent.mpi;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.mpi.Message.Kind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Ranks 0 and 2 on node a, rank 1 on node b, over a clock of the test's own.
class CoordinatorTest {
    private final MpiStep step =
            new MpiStep(
                    "1.0", "auto", List.of("a", "b"), List.of(0, 1, 0), 0, false, 10, 100, false);
    private final Coordinator coordinator = new Coordinator(step);
    private final List<Message> toA = new ArrayList<>();
    private final List<Message> toB = new ArrayList<>();

    CoordinatorTest() {
        coordinator.join(0, "", toA::add);
    }

    private void report(Kind kind, int code, int... ranks) {
        for (int rank : ranks) {
            coordinator.receive(step.nodes().get(rank), Message.of(kind, rank, code, ""));
        }
    }

    private void fence(int node, BitSet members, char data) {
        coordinator.receive(
                node, Message.fence(Message.WHOLE_NODE, members, new byte[] {(byte) data}));
    }

    private String endAt(int seconds) {
        coordinator.tick(seconds * 1_000L);
        coordinator.tick(seconds * 1_000L + 500);
        return toA.stream()
                .filter(one -> one.kind() == Kind.END)
                .map(one -> one.number() + " " + one.text())
                .collect(Collectors.joining());
    }

    @Test
    void fencesCompleteInOrderAndReachOnlyTheirMembers() {
        coordinator.join(1, "", toB::add);
        fence(0, step.allRanks(), 'a');
        fence(0, step.allRanks(), 'b');
        fence(0, step.ranksOn(0), 'c');
        fence(1, step.allRanks(), 'x');
        fence(1, step.allRanks(), 'y');

        assertThat(toA).extracting(Message::text).containsExactly("c", "ax", "by");
        assertThat(toB).extracting(Message::text).containsExactly("ax", "by");
    }

    @Test
    void theTimeoutBeginsWhenAllNodesHaveJoined() {
        report(Kind.INITIALIZED, 0, 0, 2);
        assertThat(endAt(0) + endAt(50)).isEmpty();
        coordinator.join(1, "", toB::add);

        assertThat(endAt(51) + endAt(60)).isEmpty();
        assertThat(endAt(61)).startsWith("1 waited 10 s in MPI_Init for rank 1 on b;");
    }

    @Test
    void aKilledRankIsTheCauseAlthoughItsPeerReportsFirst() {
        report(Kind.INITIALIZED, 0, 0, 1, 2);
        report(Kind.ABORTED, 15, 0);
        report(Kind.EXITED, 137, 1);

        assertThat(endAt(0)).startsWith("137 rank 1 on b exited");
    }

    @Test
    void anExitMattersOnlyOnceAnotherTaskUsesMpi() {
        report(Kind.EXITED, 0, 2);
        assertThat(endAt(0)).isEmpty();
        report(Kind.INITIALIZED, 0, 0);

        assertThat(endAt(1)).startsWith("1 rank 2 on a exited with code 0 while others wait");
    }

    @Test
    void namesTheMissingLibpmixWhenOpenMpiFailsToStart() {
        coordinator.join(1, "found no libpmix", toB::add);
        report(Kind.EXITED, MpiStep.NO_PMIX_CODE, 1);

        assertThat(endAt(0)).startsWith("14 ").endsWith("b: found no libpmix");
    }
}
