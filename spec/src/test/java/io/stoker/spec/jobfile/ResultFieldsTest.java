package io.stoker.spec.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.ResultRules;
import io.stoker.spec.document.Format;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What a job file promises to leave.
class ResultFieldsTest {

    private static JobFile.Result parse(String yaml) {
        return JobFile.parse(yaml, Format.YAML, new JobFile.Defaults(0, "ana"));
    }

    private static ResultRules results(String yaml) {
        return ((JobFile.Accepted) parse("run: x\n" + yaml)).spec().results();
    }

    private static String problem(String yaml) {
        return ((JobFile.Refused) parse(yaml)).problems().getFirst().toString();
    }

    @Test
    void takesOnePathOrAList() {
        assertThat(results("outputs: model.pt\n"))
                .isEqualTo(new ResultRules(List.of("model.pt"), 0));
        assertThat(results("outputs: [a, 'b/*.json']\nkeepOutputs: 90d\n"))
                .isEqualTo(new ResultRules(List.of("a", "b/*.json"), 90L * 24 * 3_600_000));
        assertThat(results("")).isEqualTo(ResultRules.NONE);
    }

    @Test
    void refusesPathsThatLeadElsewhereAndWorkThatWritesNoFiles() {
        assertThat(problem("run: x\noutputs: [a, ../b]\n"))
                .contains("expected paths below STOKER_OUTPUT_DIR")
                .contains("found ../b");
        assertThat(problem("run: x\noutputs: /etc/passwd\n")).contains("found /etc/passwd");
        assertThat(problem("workload: sleep\noutputs: a\n")).contains("needs run");
    }
}
