package io.stoker.server.wait;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChangedJobsTest {
    @Test
    void aReaderGetsEveryChangeOrIsToldThatSomeAreLost() {
        var changes = new ChangedJobs();
        changes.add(-1);
        ChangedJobs.Mark mark = changes.mark();
        long[] ids = LongStream.range(0, ChangedJobs.KEPT).toArray();

        LongStream.of(ids).forEach(changes::add);
        assertThat(changes.since(mark).orElseThrow()).isEqualTo(ids);
        assertThat(changes.since(changes.mark()).orElseThrow()).isEmpty();

        changes.add(7);
        assertThat(changes.since(mark)).isEmpty();
        assertThat(new ChangedJobs().since(mark)).as("after a snapshot was loaded").isEmpty();
    }
}
