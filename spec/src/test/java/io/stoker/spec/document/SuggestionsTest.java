package io.stoker.spec.document;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SuggestionsTest {
    @Test
    void suggestsNearWordsAlone() {
        List<String> words = List.of("jobs", "job", "nodes", "cancel", "at");

        assertThat(Suggestions.nearest("jbos", words)).contains("jobs");
        assertThat(Suggestions.nearest("Cancle", words)).contains("cancel");
        assertThat(Suggestions.nearest("can", words)).contains("cancel");
        assertThat(Suggestions.nearest("attempts", words)).isEmpty();
        assertThat(Suggestions.nearest("jobs".repeat(100), words)).isEmpty();
        assertThat(Suggestions.distance("abcd", "badc")).isEqualTo(2);
    }
}
