package io.stoker.server.result.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// What every kind of store does.
abstract class StoreContract {
    static final String ONE = "a".repeat(64);
    static final byte[] BYTES = {1, 2, 3};

    /// {@return a store that no other test uses}
    abstract ObjectStore open();

    @Test
    void givesBackTheSmallestAndTheLargestObject() throws IOException {
        byte[] large = new byte[64 << 20];
        new SplittableRandom(1).nextBytes(large);
        try (ObjectStore store = open()) {
            store.put(ONE + "/0", BYTES);
            store.put(ONE + "/0", large);
            store.put(ONE + "/manifest", new byte[0]);

            assertThat(Arrays.mismatch(store.get(ONE + "/0"), large)).isEqualTo(-1);
            assertThat(store.get(ONE + "/manifest")).isEmpty();
        }
    }

    @Test
    void deletesOneResultAndNoOther() throws IOException {
        try (ObjectStore store = open()) {
            for (String key : List.of(ONE + "/0", ONE + "/manifest", ONE + "a/0")) {
                store.put(key, BYTES);
            }

            store.deleteAll(ONE);
            store.deleteAll(ONE + "/");

            assertThatThrownBy(() -> store.get(ONE + "/0")).isInstanceOf(NoSuchFileException.class);
            assertThatThrownBy(() -> store.get(ONE + "/manifest"))
                    .isInstanceOf(NoSuchFileException.class);
            assertThat(store.get(ONE + "a/0")).isEqualTo(BYTES);
        }
    }

    @Test
    void noKeyLeavesTheStoreOrNamesAllOfIt() {
        try (ObjectStore store = open()) {
            for (String key : List.of("", "/", "..", "../x", "/x/y", "a/../../x")) {
                assertThatIllegalArgumentException().isThrownBy(() -> store.put(key, BYTES));
                assertThatIllegalArgumentException().isThrownBy(() -> store.get(key));
                assertThatIllegalArgumentException().isThrownBy(() -> store.deleteAll(key));
            }
        }
    }
}
