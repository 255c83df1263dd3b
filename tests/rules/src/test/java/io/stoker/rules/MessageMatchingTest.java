package io.stoker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.testing.Slow;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Code decides by codes, so that anybody may reword a message. The rule goes by names: it finds
/// searches in what is called a message, a reason, and so on.
class MessageMatchingTest {

    private static final String NAME =
            "(?:\\w*Message|message|(?:drain|move)Reason|reason|why|detail|summary|lastError|rolloutError|(?<!question\\.)words(?=\\(\\)))";
    private static final String VALUE = "\\b" + NAME + "(?:\\(\\))?";
    private static final String SEARCH =
            "\\.(?:contains|includes|starts[wW]ith|ends[wW]ith|matches|indexOf|replaceFirst)\\(|\\.split\\(\"";
    // NOT_EVALUATED is a pending reason, not a text.
    private static final String WITH_WORD =
            "\\.(?:equals|replace|replaceAll)\\((?:\"[^\"]*[a-z]{3}|(?!NOT_EVALUATED)[\\w.]*[A-Z]{3})";

    private static final Pattern MATCHING =
            Pattern.compile(
                    String.join(
                            "|",
                            VALUE + "(?:\\)|\"])?\\s*(?:" + SEARCH + "|" + WITH_WORD + ")",
                            "\\.(?:matcher|search|match)\\((?:[\\w.()]+\\.)?" + VALUE + "\\)",
                            "\" in (?:[\\w.]+\\.|\\w+\\[\")?" + NAME + "\\b"));

    /// Read what other programs wrote: the kernel, the JDK, libraries, Kubernetes and PyTorch.
    private static final Set<String> FOREIGN_TEXT =
            Set.of(
                    "FilterReader.java",
                    "LineParser.java",
                    "NodeUploads.java",
                    "OutOfMemoryFilter.java",
                    "PodReader.java",
                    "WorkerStarts.java",
                    "RatisJournal.java",
                    "Recommendation.java",
                    "SavedLog.java",
                    "Trees.java");

    /// Change only how an error is laid out or grouped for display.
    private static final Set<String> LAYOUT =
            Set.of(
                    "ApiProblem.java",
                    "ClientException.java",
                    "CsvRows.java",
                    "EachName.java",
                    "SimulatedWhatIf.java");

    /// Read a format: the messages of old releases, and `FIELD: TEXT`.
    private static final Set<String> FORMATS = Set.of("LegacyCodes.java", "FieldMessage.java");

    @Test
    @Slow
    void noOtherCodeMatchesOnAMessage() {
        Path repository = Tidy.repository();
        var found = new TreeMap<String, List<String>>();
        for (Path file : Tidy.files(repository)) {
            if (file.toString().matches("(\\w+/src/main/.*|python/stoker/.*)\\.(java|js|py)")) {
                List<String> matches = matches(Tidy.read(repository.resolve(file)));
                if (!matches.isEmpty()) {
                    found.put(String.valueOf(file.getFileName()), matches);
                }
            }
        }

        for (Set<String> excused : List.of(FOREIGN_TEXT, LAYOUT, FORMATS)) {
            assertThat(found.keySet())
                    .as("files that still need their exception")
                    .containsAll(excused);
            found.keySet().removeAll(excused);
        }
        assertThat(found).as("add a code beside the message, as in model.reason").isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "job.message().startsWith(\"cancelled by\")",
                "node.drainReason()\n    .equals(REASON)",
                "!e.reason().equals(ClaimDecisions.REORDERED)",
                "detail.contains(\"not a member\")",
                "EXIT.matcher(exit.message())",
                "String.valueOf(e.getMessage()).split(\": \")",
                "one[\"message\"].startswith(final)",
                "if \"no log\" in one[\"message\"]:",
                "status.message.includes('failed')"
            })
    void findsAMatch(String code) {
        assertThat(matches(code)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "reason.code().equals(\"Held\")",
                "exit.message().replace('\\n', ' ')",
                "why.equals(previous)"
            })
    void allowsCodesAndCopies(String code) {
        assertThat(matches(code)).isEmpty();
    }

    private static List<String> matches(String source) {
        return MATCHING.matcher(source).results().map(MatchResult::group).toList();
    }
}
