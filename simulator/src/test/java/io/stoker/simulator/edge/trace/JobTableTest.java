package io.stoker.simulator.edge.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.simulator.workload.RecordedJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JobTableTest {
    @TempDir private Path folder;

    private TraceRead<RecordedJob> read(String text, Map<String, String> columns)
            throws IOException {
        Path file = Files.writeString(folder.resolve("jobs"), text);
        return TraceSource.of(file, Optional.empty(), columns).recorded("", 3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "job_id,gpu_num,submit_time,start_time,end_time,duration,queue\na,6,2026-03-02 08:00:00+08:00,2026-03-02 08:01:00+08:00,2026-03-02 08:11:00+08:00,660,60.0",
                "id_job,state,timelimit,time_submit,time_start,time_end,tres_alloc\n1,3,4294967295,1700000000,1700000060,1700000660,\"1=8,2=900,4=2,1002=6\"",
                "2\nJobID Submit Start End NNodes\n----- ------ ----- --- ------\n1\t2026-03-02T08:00:00\t2026-03-02T08:01:00\t2026-03-02T08:11:00\t2",
                "submit_time,inst_num,start_time,end_time,plan_gpu\n0,3.0,60.0,660.0,200.0",
                "Submitted;Run time (min);Wait;GRES;Nodes\n5;10;1m;gpu:a100:3;2",
                "JobID|Submit|Start|Elapsed|State|AllocTRES\n1|1700000000|1700000060|10:00|RUNNING|gres/gpu=6",
                "submit,start,end,gpus\n0,0,660,1\n0,60,Unknown,6"
            })
    void readsTheSameJobFromEachTable(String text) throws IOException {
        RecordedJob job = read(text, Map.of()).rows().getLast();

        assertThat(job.gpus()).isEqualTo(6);
        assertThat(job.runMillis()).isEqualTo(600_000);
        assertThat(job.details().waitMillis()).isEqualTo(60_000);
        assertThat(job.details().queues().partition()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"7,195.5", "7.195,5", "7 195,5", "7\u202f195.5", "7'195.5"})
    void readsANumberWithClearThousands(String seconds) throws IOException {
        var read = read("submit;duration;gpus\n0;" + seconds + ";1", Map.of());

        assertThat(read.rows().getFirst().runMillis()).isEqualTo(7_195_500);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "submit;duration;gpus\n0;7.195,5;1\n5;1.496;1",
                "submit;duration;gpus\n0;1.234.567;1\n5;1.496;1",
                "submit,duration,gpus\n0,600,1\n5,\"1,496\",1"
            })
    void refusesATableWhoseMarkCouldSeparateThousands(String text) {
        assertThatThrownBy(() -> read(text, Map.of()))
                .hasMessageContaining("without thousands separators");
    }

    @Test
    void asksForWhatItCannotKnowAndTakesTheAnswer() throws IOException {
        String text = "came,duration,gpus,time_limit\n0,60,1,30";

        assertThatThrownBy(() -> read(text, Map.of())).hasMessageContaining("a column for submit");
        assertThatThrownBy(() -> read(text, Map.of("submit", "come")))
                .hasMessageContaining("columns.submit: expected one of came");
        assertThatThrownBy(() -> read(text, Map.of("submit", "came")))
                .hasMessageContaining("is 30 in ms, s, min or h?");
        var read = read(text, Map.of("submit", "came", "limit", "time_limit:min"));
        assertThat(read.rows().getFirst().limitMillis()).isEqualTo(1_800_000);
        assertThat(read.notes())
                .contains(
                        "columns: submit=came, duration=duration, limit=time_limit:min, gpus=gpus");
    }

    @Test
    void saysWhenNoJobHasAGpu() throws IOException {
        assertThat(
                        read(
                                        "JobID|Submit|Elapsed|AllocTRES\n1|1700000000|10:00|cpu=4,node=1",
                                        Map.of())
                                .notes())
                .anyMatch(note -> note.contains("AccountingStorageTRES"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "13/03/2026 12:30",
                "3/13/2026 12:30:00 PM",
                "13.03.2026 12:30",
                "13-Mar-2026 12:30",
                "March 13, 2026 1:30 pm +01:00",
                "Fri Mar 13 12:30:00 2026",
                "20260313123000"
            })
    void readsDatesThatHaveOneMeaning(String date) throws IOException {
        assertThat(
                        read(
                                        "job_id,submission_time,duration,num_gpu,start\n\"a,b\",\""
                                                + date
                                                + "\",60,1,",
                                        Map.of())
                                .originAt())
                .isEqualTo(Instant.parse("2026-03-13T12:30:00Z").toEpochMilli());
    }

    @ParameterizedTest
    @CsvSource({
        "02/03/2026 00:00, 02/03/2026 08:00, dmy",
        "3/2/26 12:00 AM, 3/2/26 8:00 AM, mdy",
        "46083, 46083.333333, serial"
    })
    void asksOnceAboutOtherDates(String start, String end, String unit) throws IOException {
        String text = "start,end,gpus\n%s,%s,1".formatted(start, end);

        assertThatThrownBy(() -> read(text, Map.of())).hasMessageContaining("(" + unit + ")");
        var read = read(text, Map.of("start", "start:" + unit));
        assertThat(read.originAt()).isEqualTo(Instant.parse("2026-03-02T00:00:00Z").toEpochMilli());
        assertThat(read.rows().getFirst().runMillis()).isEqualTo(8 * 3_600_000);
    }

    @Test
    void keepsAJobWithItpColumnsADateAndAColouredUser() throws IOException {
        String text =
                "job_id,submission_time,duration,num_gpu,user\n1,2026-03-02 08:00,60,1,\033[31mana\033[0m";

        assertThat(read(text, Map.of()).rows().getFirst().user()).isEqualTo("ana");
    }
}
