package io.stoker.server.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stoker.protocol.proto.CheckpointPlaces;
import io.stoker.protocol.proto.KeptCheckpoint;
import io.stoker.protocol.proto.StoreTraffic;
import io.stoker.server.view.CheckpointCopies.Resume;
import io.stoker.server.view.CheckpointCopies.Shelf;
import io.stoker.server.view.CheckpointCopies.Wanted;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckpointCopiesTest {
    private static final Shelf N1 = shelf(1, "r1");
    private static final Shelf N2 = shelf(2, "r1");
    private static final Shelf N3 = shelf(3, "r2");

    private final CheckpointCopies copies = new CheckpointCopies();

    private static Shelf shelf(int id, String rack) {
        return new Shelf(id, "n" + id, rack, "n" + id + ":1", StoreTraffic.getDefaultInstance());
    }

    /// Saved by the attempt with this epoch after this step, which is also its time.
    private static KeptCheckpoint saved(long epoch, long step) {
        return part(epoch, step, 0, 1);
    }

    private static KeptCheckpoint part(long epoch, long step, int part, int parts) {
        return beingRead(epoch, step, part, parts).toBuilder()
                .setId(ByteString.copyFromUtf8(epoch + "/" + step + "/" + part))
                .setSavedAtMillis(step)
                .build();
    }

    private static KeptCheckpoint beingRead(long epoch, long step, int part, int parts) {
        return KeptCheckpoint.newBuilder()
                .setJobId(7)
                .setEpoch(epoch)
                .setStep(step)
                .setRank(part)
                .setPart(part)
                .setParts(parts)
                .build();
    }

    private void keeps(Shelf shelf, List<KeptCheckpoint> kept) {
        copies.set(shelf, kept, List.of());
    }

    private List<String> resume(long epoch) {
        return resume(epoch, 2, true);
    }

    private List<String> resume(long epoch, int nodeId, boolean patient) {
        return switch (copies.resume(7, epoch, nodeId, patient)) {
            case Resume.From(List<CheckpointPlaces> parts) ->
                    parts.stream().map(CheckpointCopiesTest::text).toList();
            case Resume.Wait() -> List.of("wait");
        };
    }

    private static String text(CheckpointPlaces places) {
        return places.getCheckpoint().getId().toStringUtf8() + " at " + places.getEndpointsList();
    }

    @Test
    void anAttemptGoesOnFromTheNewestCheckpointOfThoseBeforeIt() {
        keeps(N1, List.of(saved(1, 100), saved(1, 200), saved(3, 50)));

        assertThat(resume(2)).containsExactly("1/200/0 at [n1:1]");
        assertThat(resume(4)).containsExactly("3/50/0 at [n1:1]");
        assertThat(resume(1)).isEmpty();
    }

    @Test
    void aCheckpointIsKnownOnceAllItsPartsWereNamed() {
        keeps(N1, List.of(part(1, 100, 0, 2)));
        assertThat(copies.heard(1)).isTrue();
        assertThat(copies.heard(2)).isFalse();
        assertThat(copies.knows(7, 100)).isFalse();

        keeps(N2, List.of(part(1, 100, 1, 2)));
        assertThat(copies.knows(7, 100)).isTrue();
        assertThat(copies.knows(7, 200)).isFalse();
    }

    @Test
    void whatIsLostWithItsNodeIsReplacedByAnOlderCopy() {
        keeps(N1, List.of(saved(1, 100), saved(1, 200)));
        keeps(N3, List.of(saved(1, 100)));
        copies.remove(1);

        assertThat(resume(2)).containsExactly("1/100/0 at [n3:1]");
    }

    @Test
    void aStartWaitsForTheNewestCheckpointToBeRead() {
        keeps(N1, List.of(saved(1, 100), beingRead(1, 200, 0, 1)));
        assertThat(resume(2)).containsExactly("wait");

        assertThat(resume(2, 1, true)).as("where it lies anyway").isEmpty();
        assertThat(resume(3, 2, false))
                .as("after too long a wait")
                .containsExactly("1/100/0 at [n1:1]");

        keeps(N1, List.of(saved(1, 100), saved(1, 200)));
        assertThat(resume(2)).containsExactly("1/200/0 at [n1:1]");
    }

    @Test
    void partsCountWhenAllAreThere() {
        keeps(N1, List.of(part(1, 100, 0, 2), part(1, 200, 0, 2)));
        keeps(N3, List.of(part(1, 100, 1, 2)));

        assertThat(resume(2)).containsExactly("1/100/0 at [n1:1]", "1/100/1 at [n3:1]");
    }

    @Test
    void allWorkersOfAnAttemptGoOnFromTheSame() {
        keeps(N2, List.of());
        keeps(N3, List.of(saved(1, 100)));
        assertThat(resume(2)).containsExactly("1/100/0 at [n3:1]");

        keeps(N1, List.of(saved(1, 100), saved(1, 200)));

        assertThat(resume(2)).containsExactly("1/100/0 at [n1:1, n3:1]");
        assertThat(resume(3)).containsExactly("1/200/0 at [n1:1]");
    }

    private void wrote(int nodeId, long bytes) {
        StoreTraffic traffic = StoreTraffic.newBuilder().setWritten(bytes).setUsed(bytes).build();
        keeps(new Shelf(nodeId, "n", "", "n:1", traffic), List.of());
    }

    @Test
    void bytesAreAddedUpAlsoWhenAgentsStartAgain() {
        wrote(1, 100);
        wrote(1, 150);
        wrote(2, 10);
        wrote(2, 20);
        copies.remove(1);
        wrote(1, 5);

        assertThat(copies.traffic().getWritten()).isEqualTo(100 + 50 + 10 + 10 + 5);
        assertThat(copies.traffic().getUsed()).isEqualTo(25);
    }

    @Test
    void noSumFallsWhenAnAgentThatOnlySentStartsAgain() {
        for (long sent : new long[] {9, 2}) {
            StoreTraffic traffic = StoreTraffic.newBuilder().setSent(sent).build();
            keeps(new Shelf(1, "n", "", "n:1", traffic), List.of());
        }

        assertThat(copies.traffic().getSent()).isEqualTo(9 + 2);
    }

    @Test
    void theCopyGoesToAnotherRackOrElseToAnotherNode() {
        keeps(N1, List.of(saved(1, 100), saved(1, 200)));
        assertThat(copies.wanted(0)).isEmpty();

        keeps(N2, List.of());
        assertThat(copies.wanted(0)).extracting(Wanted::nodeId).containsExactly(2);

        keeps(N3, List.of());
        assertThat(copies.wanted(1_000)).as("asked for a moment ago").isEmpty();
        assertThat(copies.wanted(31_000)).extracting(Wanted::nodeId).containsExactly(3);

        keeps(N3, List.of(saved(1, 200)));
        assertThat(copies.wanted(99_000)).isEmpty();
        assertThat(copies.nodes(7, 1, 200)).containsExactly("n1", "n3");
    }

    @Test
    void whatIsDoubtedIsNotGoneOnFrom() {
        copies.set(N3, List.of(saved(1, 100)), List.of(saved(1, 200)));

        assertThat(resume(2)).containsExactly("1/100/0 at [n3:1]");
    }
}
