package io.stoker.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RecentTest {
    @Test
    void forgetsTheEntryThatWasPutLongestAgo() {
        var recent = new Recent<String, Integer>(2);

        List.of("a", "b", "a", "c").forEach(key -> recent.put(key, 1));

        assertThat(List.of("a", "b", "c")).filteredOn(recent::contains).containsExactly("a", "c");
    }
}
