package io.stoker.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stoker.protocol.proto.Heartbeat;
import io.stoker.protocol.proto.Sealed;
import org.junit.jupiter.api.Test;

class SealTest {

    private final ByteString key = Seal.newKey();
    private final Heartbeat heartbeat = Heartbeat.newBuilder().setSequence(7).build();
    private final Sealed sealed = new Seal(1, key).close(Seal.From.NODE, heartbeat);

    @Test
    void theOtherEndReadsWhatWasSealed() {
        assertThat(new Seal(1, key).open(Seal.From.NODE, sealed, Heartbeat.parser()))
                .contains(heartbeat);
    }

    @Test
    void noBitCanBeChanged() {
        for (int bit = 0; bit < 8 * sealed.getWords().size(); bit++) {
            byte[] words = sealed.getWords().toByteArray();
            words[bit / 8] ^= (byte) (1 << bit % 8);
            Sealed changed = sealed.toBuilder().setWords(ByteString.copyFrom(words)).build();

            assertThat(new Seal(1, key).open(Seal.From.NODE, changed, Heartbeat.parser()))
                    .isEmpty();
        }
    }

    @Test
    void wordsCountNeitherOnAnotherStreamNorAsAnAnswer() {
        assertThat(new Seal(1, Seal.newKey()).open(Seal.From.NODE, sealed, Heartbeat.parser()))
                .isEmpty();
        assertThat(new Seal(1, key).open(Seal.From.LEADER, sealed, Heartbeat.parser())).isEmpty();
    }
}
