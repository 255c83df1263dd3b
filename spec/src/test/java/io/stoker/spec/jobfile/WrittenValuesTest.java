package io.stoker.spec.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.spec.document.Format;
import io.stoker.spec.text.PathText;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Paths, times and limits mean what their author wrote, or are refused.
class WrittenValuesTest {
    private static JobFile.Result parse(String keys, Optional<ZoneId> zone) {
        return JobFile.parse(
                "{name: a, run: work, " + keys + "}",
                Format.YAML,
                new JobFile.Defaults(1_000_000, "ana").withZone(() -> zone));
    }

    private static JobFile.Accepted inTokyo(String keys) {
        return (JobFile.Accepted) parse(keys, Optional.of(ZoneId.of("Asia/Tokyo")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    workdir: ~/project                          | without ~
                    workdir: /scratch/$USER                     | $USER has no value
                    output: ~ana/log                            | without ~
                    output: {file: '${LOGS:-x}/log'}            | has no value
                    output: $(date).log                         | has no value
                    checkpoint: {path: /runs/$STOKER_RANK}      | $STOKER_RANK has no value
                    image: $IMAGES/a.sif                        | $IMAGES has no value
                    image: a, mounts: ['/data/$USER:/data']     | $USER has no value
                    outputs: [$STOKER_OUTPUT_DIR/model.pt]      | has no value
                    map: {inputs: ~/list, output: out}          | without ~
                    map: {inputs: list, output: $HOME/out}      | $HOME has no value
                    map: {inputs: list, output: out}, workers: 2 | all 2 workers share
                    map: {inputs: list, output: $STOKER_OUTPUT_DIR}, workers: 2, workdir: /w | all 2 workers share
                    map: {inputs: list, output: /out}, retries: {scope: worker} | retries.scope
                    begin: '2030-01-01 18:00'                   | a time with a zone
                    time: {deadline: {at: tomorrow}}            | a time with a zone
                    time: {limit: 30}                           | write 30s, 30m or 30h
                    time: {deadline: '48'}                      | expected a unit
                    idleTimeout: 1.5                            | expected a unit
                    memory: 16                                  | write 16MiB or 16GiB
                    roles: [{name: r, workers: 1, memory: 64}]  | expected a unit
                    scratch: 100                                | expected a unit
                    """)
    void isRefused(String keys, String message) {
        assertThat(((JobFile.Refused) parse(keys, Optional.empty())).problems())
                .anySatisfy(one -> assertThat(one.message()).contains(message));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "begin: '2030-01-01 18:00+02:00'",
                "begin: +1h, time: {deadline: 1900000000}",
                "time: {limit: 30s}, memory: 16M",
                "time: {limit: 3600}, memory: 512",
                "time: {limit: 0}, memory: 0",
                "workdir: /share$/a~",
                "map: {inputs: $STOKER_INPUT_DIR/list, output: $STOKER_OUTPUT_DIR}"
            })
    void isAccepted(String keys) {
        assertThat(parse(keys, Optional.empty())).isInstanceOf(JobFile.Accepted.class);
    }

    @Test
    void aTimeWithoutAZoneIsTheSubmitters() {
        assertThat(inTokyo("begin: '2030-01-01 18:00'").spec().time().beginAt())
                .isEqualTo(Instant.parse("2030-01-01T09:00:00Z").toEpochMilli());
        assertThat(inTokyo("schedule: '0 6 * * *'").schedule().orElseThrow().cron().zone())
                .isEqualTo("Asia/Tokyo");
        assertThat(
                        inTokyo("schedule: {cron: '0 6 * * *', zone: UTC}")
                                .schedule()
                                .orElseThrow()
                                .cron()
                                .zone())
                .isEqualTo("UTC");
    }

    @Test
    void aPathMayNameItsJob() {
        var job =
                inTokyo("output: $STOKER_JOB_ID.log, checkpoint: {path: /a$$b/$STOKER_JOB_NAME}")
                        .spec();

        assertThat(job.output().file()).isEqualTo("%j.log");
        assertThat(job.checkpoint().path()).isEqualTo("/a$b/${STOKER_JOB_NAME}");
    }

    @Test
    void valuesAreReplacedOnceAndNeverByNothing() {
        var variables = Map.of("A", "$B$$", "B", "b", "EMPTY", "", "STOKER_JOB_ID", "7");

        assertThat(PathText.plain(PathText.expanded("~/$A/${B}/$$B", "/h$B", variables), Map.of()))
                .isEqualTo("/h$B/$B$$/b/$B");
        assertThat(PathText.expanded("$EMPTY/$STOKER_JOB_ID", "/h", variables))
                .isEqualTo("$EMPTY/$STOKER_JOB_ID");
    }
}
