package io.stoker.agent.os;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IdleHeapTest {
    private long mib = 16;
    private long liveMib = 20;
    private long collections;
    private int full;

    private final IdleHeap heap =
            new IdleHeap(
                    () -> mib << 20,
                    () -> liveMib << 20,
                    () -> collections,
                    () -> {
                        full++;
                        collections++;
                        mib = liveMib;
                    });

    @Test
    void collectsOnceAfterABurstAndNeverDuringIt() {
        for (int look = 0; look < 5; look++) {
            mib += 20;
            collections += 10;
            heap.look();
        }
        assertThat(full).isZero();

        heap.look();
        heap.look();
        assertThat(full).isOne();
    }

    @Test
    void whatTheStartHasLeftIsCollectedToo() {
        heap.look();
        assertThat(full).isOne();
    }

    @Test
    void aLargeStateIsLeftAlone() {
        mib = 2_000;
        liveMib = 300;
        heap.look();
        assertThat(full).isZero();
    }

    @Test
    void aHeapThatIsNeededIsNotCollectedAgain() {
        mib = 200;
        liveMib = 200;
        for (int look = 0; look < 5; look++) {
            heap.look();
            mib += 5;
        }
        assertThat(full).isOne();
    }
}
