package io.stoker.server.result.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/// `tests/system/result-store.sh` starts the store, and sets the client's variables.
@EnabledIfEnvironmentVariable(named = "STOKER_TEST_SEAWEED", matches = ".+")
class BucketStoreTest extends StoreContract {
    private static final String KEY = ONE + "/0";

    private final String url = "s3://results/tests/" + UUID.randomUUID();

    @Override
    ObjectStore open() {
        return ObjectStore.open(url, System.getenv());
    }

    private ObjectStore withKey(String id, String secret) {
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.putAll(Map.of("AWS_ACCESS_KEY_ID", id, "AWS_SECRET_ACCESS_KEY", secret));
        return ObjectStore.open(url + "/", environment);
    }

    private static void fails(ThrowingCallable call, String... words) {
        assertThatIOException()
                .isThrownBy(call)
                .isNotInstanceOf(NoSuchFileException.class)
                .withMessageContainingAll(words);
    }

    private static void seaweed(String verb) throws Exception {
        var script = new ProcessBuilder(System.getenv("STOKER_TEST_SEAWEED"), verb);
        assertThat(script.inheritIO().start().waitFor()).isZero();
    }

    @Test
    void saysThatAKeyIsWrong() {
        try (ObjectStore unknown = withKey("nobody", "wrong");
                ObjectStore wrong = withKey("stoker", "wrong")) {
            fails(() -> unknown.get(KEY), url, "InvalidAccessKeyId", "AWS_ACCESS_KEY_ID");
            fails(() -> wrong.put(KEY, BYTES), "SignatureDoesNotMatch", "AWS_SECRET_ACCESS_KEY");
        }
    }

    @Test
    void saysThatAKeyMayOnlyRead() throws IOException {
        try (ObjectStore store = open();
                ObjectStore reader = withKey("reader", "reader")) {
            store.put(KEY, BYTES);

            fails(() -> reader.put(KEY, new byte[1]), "refused to write", "AccessDenied");
            fails(() -> reader.put(KEY, new byte[64 << 20]), "refused to write", "AccessDenied");
            fails(() -> reader.deleteAll(ONE), "refused to delete", "AccessDenied");
            assertThat(reader.get(KEY)).isEqualTo(BYTES);
        }
    }

    @Test
    void aMissingBucketIsNoMissingObject() {
        try (ObjectStore store = ObjectStore.open("s3://missing", System.getenv())) {
            fails(() -> store.get(KEY), "s3://missing", "NoSuchBucket", "create the bucket");
        }
    }

    @Test
    void goesOnAfterAnOutage() throws Exception {
        try (ObjectStore store = open()) {
            store.put(KEY, BYTES);
            seaweed("stop");
            try (ObjectStore openedMeanwhile = open()) {
                fails(() -> store.get(KEY), url, "could not read");
                fails(() -> openedMeanwhile.put(ONE + "/1", BYTES), "could not write");
            } finally {
                seaweed("start");
            }

            store.put(ONE + "/1", BYTES);
            assertThat(store.get(KEY)).isEqualTo(BYTES);
        }
    }
}
