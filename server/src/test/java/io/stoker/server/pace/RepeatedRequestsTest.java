package io.stoker.server.pace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class RepeatedRequestsTest {
    private long now;
    private final RepeatedRequests<String> requests = new RepeatedRequests<>(() -> now);

    private Optional<String> ask(String key) {
        return requests.serve(key, () -> Optional.of("answer"));
    }

    @Test
    void aRepetitionKeepsTheFirstRequestAliveAndDoesNoWork() {
        Optional<ServedRequest> served =
                requests.serve(
                        "squeue",
                        () -> {
                            now += RepeatedRequests.GONE_AFTER_NANOS + 1;
                            assertThat(requests.isGone("squeue")).isTrue();
                            assertThat(ask("squeue")).isEmpty();
                            assertThat(requests.isGone("squeue")).isFalse();
                            assertThat(ask("sinfo")).contains("answer");
                            return ServedRequest.current();
                        });

        assertThat(served).isPresent();
        assertThat(ask("squeue")).contains("answer");
    }

    @Test
    void aDroppedRequestMayBeRepeated() {
        assertThat(
                        requests.serve(
                                "squeue",
                                () -> {
                                    throw new ServedRequest.DroppedException("too many lists");
                                }))
                .isEmpty();
        assertThat(ask("squeue")).contains("answer");
    }
}
