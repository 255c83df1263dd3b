package io.stoker.server.shell;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.model.Command;
import io.stoker.model.JobSpec;
import io.stoker.server.port.Controller;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeapRoomTest {

    private static final Command SUBMIT =
            new Command.SubmitJob(0, JobSpec.named("x"), Optional.empty());

    private long liveBytes = 500 << 20;
    private final HeapRoom room = new HeapRoom(1 << 30, () -> liveBytes, () -> liveBytes = 0);

    @Test
    void aFullHeapTakesNoJobsUntilACollectionShowsRoom() {
        room.require(1_000, SUBMIT);
        liveBytes = 600 << 20;

        assertThatThrownBy(() -> room.require(2_000, SUBMIT))
                .hasMessageContaining("1024 MiB")
                .hasMessageContaining("STOKER_HEAP");
        room.require(2_000, new Command.CancelJob(0, 1, "ada", ""));
        assertThatThrownBy(() -> room.require(61_000, SUBMIT))
                .isInstanceOf(Controller.OverloadedException.class);
        room.require(62_000, SUBMIT);
    }
}
