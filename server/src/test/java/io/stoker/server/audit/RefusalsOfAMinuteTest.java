package io.stoker.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RefusalsOfAMinuteTest {

    private final Refusals refusals = new Refusals();

    /// {@return how many lines were to be written}
    private int refuse(String who, int times, long at) {
        int lines = 0;
        for (int time = 0; time < times; time++) {
            lines += refusals.take(new AuditEntry(at, who, "", "GET /x", 403, "")).size();
        }
        return lines;
    }

    @Test
    void eachUserHasHisLinesAndTheRestIsCountedWhenTheMinuteIsOver() {
        assertThat(refuse("", 25, 0)).isEqualTo(10);
        assertThat(refuse("ada", 3, 1)).isEqualTo(3);
        assertThat(refusals.due(59_999)).isEmpty();

        assertThat(refusals.due(60_000))
                .extracting(AuditEntry::what)
                .containsExactly("15 more refusals left out, the last: GET /x");
        assertThat(refuse("", 25, 60_001)).isEqualTo(10);
    }

    @Test
    void usersBeyondAThousandAreCountedWithTheStrangers() {
        int lines = 0;
        for (int user = 0; user < 3_000; user++) {
            lines += refuse("user-" + user, 1, 0);
        }

        assertThat(lines).isEqualTo(1_010);
        assertThat(refusals.end()).singleElement().matches(one -> one.what().startsWith("1990 "));
    }
}
