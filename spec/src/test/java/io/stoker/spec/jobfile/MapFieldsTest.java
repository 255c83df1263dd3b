package io.stoker.spec.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.spec.document.Format;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MapFieldsTest {

    private static JobFile.Result parse(String yaml) {
        return JobFile.parse(yaml, Format.YAML, new JobFile.Defaults(1_000_000, "ana"));
    }

    @Test
    void runsTheCommandForEachLine() {
        JobSpec job =
                ((JobFile.Accepted)
                                parse(
                                        """
                                        workers: 4
                                        workdir: /shared
                                        run: ./classify "$STOKER_ITEM" > "$STOKER_OUTPUT"
                                        map: {inputs: images.txt, output: "results/{number}.json"}
                                        """))
                        .spec();

        assertThat(((Workload.Exec) job.workload()).argv())
                .containsExactly(
                        "stoker-map",
                        "--inputs",
                        "images.txt",
                        "--output",
                        "results/{number}.json",
                        "--",
                        "/bin/sh",
                        "-c",
                        "./classify \"$STOKER_ITEM\" > \"$STOKER_OUTPUT\"",
                        "sh");
        assertThat(job.failures().killsOnBadExit()).isFalse();
    }

    @Test
    void takesAShortListAsItIs() {
        JobSpec job =
                ((JobFile.Accepted) parse("run: [a]\nmap: {inputs: [x, y z], output: out}\n"))
                        .spec();

        assertThat(((Workload.Exec) job.workload()).argv())
                .containsExactly("stoker-map", "--items", "x\ny z", "--output", "out", "--", "a");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {output: o}                         | expected a file with one input a line
                    {inputs: [], output: o}             | expected a list of texts of one line each
                    {inputs: f}                         | expected where results go
                    {inputs: f, output: 'o/{number}/x'} | expected {number} in the name of the file
                    {inputs: f, output: o, workers: 3}  | workers
                    """)
    void saysWhatIsWrong(String map, String message) {
        JobFile.Refused refused = (JobFile.Refused) parse("run: a\nmap: " + map + "\n");

        assertThat(refused.problems())
                .anySatisfy(one -> assertThat(one.message()).contains(message));
    }
}
