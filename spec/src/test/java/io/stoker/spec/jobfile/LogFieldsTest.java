package io.stoker.spec.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.LogRules;
import io.stoker.spec.document.Format;
import org.junit.jupiter.api.Test;

/// What a job file says about what the job prints.
class LogFieldsTest {

    private static JobFile.Result parse(String yaml) {
        return JobFile.parse("run: x\n" + yaml, Format.YAML, new JobFile.Defaults(0, "ana"));
    }

    private static LogRules output(String yaml) {
        return ((JobFile.Accepted) parse(yaml)).spec().logs();
    }

    private static String problem(String yaml) {
        return ((JobFile.Refused) parse(yaml)).problems().getFirst().toString();
    }

    @Test
    void takesPatternsAsPythonAndJavaWriteThem() {
        assertThat(output("progressPattern: 'at (?P<step>\\d+)'\nkeepLogs: 30d\n"))
                .isEqualTo(new LogRules("at (?<step>\\d+)", 30L * 24 * 3_600_000));
        assertThat(output("")).isEqualTo(LogRules.DEFAULT);
    }

    @Test
    void saysWhatIsWrongWithAPattern() {
        assertThat(problem("progressPattern: 'at (\\d+'\n"))
                .contains("expected a regular expression, found 'at (\\d+': unclosed group");
        assertThat(problem("progressPattern: 'at (\\d+)'\n")).contains("expected named groups");
    }
}
