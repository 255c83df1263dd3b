package io.stoker.simulator.edge.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import io.stoker.simulator.workload.PlainRow;
import io.stoker.simulator.workload.RecordedJob;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TraceSourceTest {

    private static final TraceFolder FOLDER =
            new TraceFolder(Optional.ofNullable(System.getenv(TraceFolder.VARIABLE)), Path.of("."));

    @TempDir Path folder;

    private TraceSource source(String name, String... lines) throws IOException {
        Path file = Files.write(folder.resolve(name), List.of(lines));
        return new TraceSource(file, TraceFormat.of(file));
    }

    @Test
    void countsDatesFromTheFirstSubmission() throws IOException {
        TraceSource surf =
                source(
                        "tasks.csv",
                        "id,submission_time,duration,cpu_count,cpu_capacity,mem_capacity",
                        "8,1665093660000,30000,16,33600.0,100000",
                        "7,1665093600000,2100000,32,33600.0,100000");

        TraceRead<RecordedJob> read = surf.recorded("v100");

        assertThat(surf.format()).isEqualTo(TraceFormat.SURF);
        assertThat(read.originAt()).isEqualTo(1_665_093_600_000L);
        assertThat(read.rows())
                .containsExactly(
                        new RecordedJob(60_000, "job-8", "unknown", 1, 30_000, 0),
                        new RecordedJob(0, "job-7", "unknown", 2, 2_100_000, 0));
    }

    @Test
    void readsTheJobsOfAnEarlierRun() throws IOException {
        TraceSource run =
                source(
                        "jobs.csv",
                        "id,name,user,priority,workers,gpus,submitted_s,started_s,finished_s,wait_s,ran_s,attempts,requeues,state,cause",
                        "1,a,ana,900,2,16,0.5,1,61,0.5,60,1,0,COMPLETED,SUCCESS",
                        "2,b,bo,500,1,0.25,2,,,,0,0,0,PENDING,",
                        "3,c,bo,500,1,0.25,2,2,4,0,2,1,0,COMPLETED,SUCCESS");

        TraceRead<PlainRow> read = run.rows(8, "v100");

        assertThat(read.rows())
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("details")
                .containsExactly(
                        new PlainRow(500, "a", 2, 8, 1_000, List.of(), 60_000, 900, 0, "ana", 0),
                        new PlainRow(2_000, "c", 1, 1, 250, List.of(), 2_000, 500, 0, "bo", 0));
        assertThat(read.broken()).extracting(BrokenRow::line).containsExactly(3L);
    }

    @Test
    void readsTheJobsOfALiveCluster() throws IOException {
        String ended =
                """
                {"apiVersion":"stoker/v1","kind":"Job","metadata":{"id":12,"name":"hello"},\
                "spec":{"user":"ana","priority":500,"workers":2,"gpus":{"count":1,"milliEach":1000,"types":["H100"]},\
                "time":{"limitSeconds":3600,"deadline":null,"expectedSeconds":null},"array":null},\
                "status":{"state":"COMPLETED","submittedAt":"2026-03-02T09:00:00Z",\
                "finishedAt":"2026-03-02T09:01:00Z","runSeconds":12.5}}\
                """;
        String runs = ended.replace("\"2026-03-02T09:01:00Z\"", "null");

        TraceRead<PlainRow> read = source("jobs.jsonl", ended, runs, "{").rows(8, "v100");

        assertThat(read.rows())
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("details")
                .containsExactly(
                        new PlainRow(
                                0,
                                "hello",
                                2,
                                1,
                                1_000,
                                List.of("H100"),
                                12_500,
                                500,
                                0,
                                "ana",
                                3_600_000));
        assertThat(read.broken()).extracting(BrokenRow::line).containsExactly(2L, 3L);
    }

    @Test
    void readsTrainingStepsAsRunTimesByGpuType() throws IOException {
        Files.writeString(
                folder.resolve("throughputs.json"),
                "{\"k80\": {\"('LM (batch size 10)', 2)\": {\"null\": 20.0}}, \"v100\": {}}");
        String job = "LM (batch size 10)\tpython3\tlm\t--steps\t1\t1000\t2\tgns\t1\t-1.0\t10\t7";
        TraceSource trace = source("jobs.trace", job, job.replace("LM", "GAN"));

        assertThat(trace.recorded("v100").rows().getFirst().runMillis()).isEqualTo(10_000);
        TraceRead<RecordedJob> slow = trace.recorded("k80");
        assertThat(slow.rows()).extracting(RecordedJob::runMillis).containsExactly(50_000L);
        assertThat(slow.broken().getFirst().message())
                .contains("the speed of \"GAN (batch size 10)\" on 2 GPUs of type K80");
        assertThatThrownBy(() -> trace.recorded("h100"))
                .hasMessageContaining("no usable row: line 1: run time: expected the speed");
    }

    /// 8 GPUs hold 8 samples each at once, so 128 take two passes: 2 x 3 s, less one exchange.
    @Test
    void readsRunTimesOfElasticTrainingFromMeasuredSteps() throws IOException {
        Path profile = Files.createDirectories(folder.resolve("profiles/yolov3"));
        Files.writeString(
                profile.resolve("placements.csv"),
                "placement,local_bsz,step_time,sync_time\n44,4,2,1\n44,8,3,1\n");
        Files.writeString(
                profile.resolve("scalability.csv"),
                "num_nodes,num_replicas,local_bsz,step_time,sync_time\n6,24,8,4,1\n");

        TraceRead<RecordedJob> read =
                source(
                                "workload.csv",
                                "name,time,application,num_replicas,batch_size",
                                "a,53,yolov3,8,128",
                                "b,60,yolov3,24,192",
                                "c,61,yolov3,3,64",
                                "d,62,alexnet,3,64")
                        .recorded("v100");

        double steps = 50 * 16_551 / 128.0;
        assertThat(read.rows())
                .extracting(RecordedJob::runMillis)
                .containsExactly(Math.round(5_000 * steps), Math.round(4_000 * steps * 128 / 192));
        assertThat(read.broken())
                .extracting(BrokenRow::message)
                .satisfiesExactly(
                        one -> assertThat(one).contains("yolov3 has no step on 3 GPUs"),
                        two -> assertThat(two).contains("found \"alexnet\""));
    }

    @Test
    void sumsUpRequestsToAService() throws IOException {
        RequestTrace rates =
                RequestTrace.read(
                        source("rate.csv", "t_seconds,requests_per_second", "0,2", "600,4"));
        assertThat(rates.requests()).isEqualTo(3_600);

        TraceSource tokens =
                source(
                        "code.csv",
                        "TIMESTAMP,ContextTokens,GeneratedTokens",
                        "2023-11-16 18:17:03.9799600,4808,10",
                        "2023-11-16 18:18:04.0319600,3180,8",
                        "soon,1,1");
        RequestTrace requests = RequestTrace.read(tokens);
        assertThat(requests.rates()).containsExactly(1 / 60.0, 1 / 60.0);
        assertThat(requests.promptTokens().orElseThrow().mean()).isEqualTo(3_994);
        assertThat(requests.broken()).extracting(BrokenRow::line).containsExactly(4L);
        assertThatThrownBy(() -> tokens.rows(8, "v100"))
                .hasMessageContaining("requests to a service, not jobs");
    }

    @Test
    void writesPlainRowsThatReadTheSame() throws IOException {
        List<PlainRow> rows =
                List.of(
                        new PlainRow(
                                500,
                                "a, \"b\"",
                                2,
                                8,
                                1_000,
                                List.of("H100", "A100"),
                                1_500,
                                900,
                                60_000,
                                "ana",
                                2_000),
                        new PlainRow(900, "#c", 1, 1, 250, List.of(), 0, 500, 0, "", 0));
        StringBuilder text = new StringBuilder();
        PlainTrace.write(rows, List.of("made by a test"), text);
        Path file = folder.resolve("plain.csv.zst");
        Files.write(file, Zstd.compress(text.toString().getBytes(StandardCharsets.UTF_8)));

        assertThat(new TraceSource(file, TraceFormat.of(file)).rows(8, "v100").rows())
                .isEqualTo(rows);
    }

    @Test
    void saysWhatAFileIsNot() throws IOException {
        assertThatThrownBy(() -> source("notes.txt", "dear diary"))
                .isInstanceOf(TraceException.class)
                .hasMessageContaining("no known format (plain, openb,")
                .hasMessageContaining("dear diary");
        assertThatThrownBy(() -> source("empty.csv", "", "# nothing"))
                .hasMessageContaining("expected jobs, found an empty file");
        TraceSource negative =
                source("itp.csv", "job_id,submission_time,duration,num_gpu", "a,-5,10,1");
        assertThatThrownBy(() -> negative.recorded("v100"))
                .hasMessageContaining("no usable row: line 2: submission_time: expected")
                .hasMessageContaining("found \"-5\"");
    }

    @ParameterizedTest
    @CsvSource({
        "pollux-workload-6,  160,   0",
        "shockwave-120_jobs, 120,   0",
        "surf-week,          6295,  0",
        "openb-default,      8152,  0",
        "chronus,            30756, 184",
        "muri-trace3,        992,   0",
    })
    @Slow
    void readsTheRealTracesWhole(String preset, int rows, int broken) {
        TraceSource source;
        try {
            source = TraceSource.preset(preset, FOLDER).orElseThrow();
        } catch (TraceException missing) {
            Assumptions.abort(PublishedTraces.missing(preset));
            return;
        }

        assertThat(TraceFormat.of(source.file())).isEqualTo(source.format());
        TraceRead<PlainRow> read = source.rows(8, "v100");
        assertThat(read.rows()).hasSize(rows);
        assertThat(read.broken()).hasSize(broken);
    }
}
