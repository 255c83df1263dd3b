package io.stoker.simulator.edge.experiment;

import io.stoker.model.Admission;
import io.stoker.simulator.edge.replay.Replay;
import io.stoker.simulator.edge.trace.ChronusTrace;
import io.stoker.simulator.edge.trace.GavelTrace;
import io.stoker.simulator.edge.trace.SurfTrace;
import io.stoker.simulator.edge.trace.TraceRead;
import io.stoker.simulator.edge.trace.TraceSource;
import io.stoker.simulator.workload.ArrivalSource;
import io.stoker.simulator.workload.RecordedArrivals;
import io.stoker.simulator.workload.RecordedJob;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads workloads that are recorded as GPUs and run times, a preset such as `{trace:
/// itp-cluster02}` or a file, with
///
/// - `estimate: exact | none | 2x | limit`: what a job declares as its expected run time, in real
///   ones, or the time limit that was recorded;
/// - `gang: nodes | gpus`: workers as large as the cluster's largest node allows, or one GPU each;
/// - `stretch: 1.015`: a factor on every run time;
/// - `admission: preferred`: what jobs with a deadline ask for (none, best-effort, preferred,
///   guaranteed); all jobs then have a time limit of their run time and a second;
/// - `jitter: 1m`: each job comes up to so much later than recorded, as the seed draws;
/// - `jobs: 500`: only the first jobs, by submission;
/// - `gpuType: k80`: whose run times jobs get, where the trace has them by type.
final class RecordedReader {

    /// Presets, as messages show them.
    static final List<String> PRESETS =
            List.of(
                    "itp-cluster02",
                    "muri-trace3",
                    "muri-trace3_pr",
                    "muri-trace4",
                    "swf-lublin_256",
                    "pollux-workload-6",
                    "shockwave-120_jobs",
                    SurfTrace.NAME,
                    ChronusTrace.NAME);

    /// Keys that only these workloads know.
    static final List<String> KEYS =
            List.of("estimate", "gang", "stretch", "jobs", "admission", "jitter", "gpuType");

    private static final Pattern FACTOR = Pattern.compile("(\\d+(?:\\.\\d+)?)x");

    private RecordedReader() {}

    /// Reads the jobs of a file.
    ///
    /// @param notices gets what people should know about the file
    static ArrivalSource read(
            Section fields,
            TraceSource source,
            ClusterRoom room,
            Replay replay,
            List<String> notices) {
        TraceRead<RecordedJob> read =
                source.recorded(
                        fields.text("gpuType").orElse(GavelTrace.V100),
                        Math.max(1, room.gpusPerNode()));
        // The recorded scheduler saw the limits, and not the run times.
        boolean limits =
                source.format().isTable()
                        && read.rows().stream().anyMatch(job -> job.limitMillis() > 0);
        notices.addAll(read.notices());
        boolean gpusApart =
                fields.oneOf("gang", List.of("nodes", "gpus")).orElse("nodes").equals("gpus");
        RecordedArrivals.Making making =
                new RecordedArrivals.Making(
                        gpusApart ? 1 : Math.max(1, room.gpusPerNode()),
                        estimate(fields),
                        fields.positive("stretch", 1_000).orElse(1),
                        admission(fields),
                        fields.text("estimate").map("limit"::equals).orElse(limits));
        long most = fields.whole("jobs", 1, Integer.MAX_VALUE).orElse(Integer.MAX_VALUE);
        List<RecordedJob> first =
                room.fitting(fields, read.rows(), job -> 1_000L * job.gpus(), notices).stream()
                        .sorted(Comparator.comparingLong(RecordedJob::submitMillis))
                        .limit(most)
                        .toList();
        boolean regrouped = fields.text("gang").isPresent();
        List<RecordedJob> fitted =
                ReplayReader.fitted(
                        fields,
                        replay,
                        read.rows(),
                        first,
                        job ->
                                job.inWorkers(
                                        regrouped && job.gpus() > 0
                                                ? making.perWorker(job.gpus())
                                                : making.perWorker(job)),
                        RecordedJob::withDetails,
                        notices);
        return new RecordedArrivals(fitted, making, fields.duration("jitter").orElse(0));
    }

    private static Admission admission(Section fields) {
        List<String> words = Arrays.stream(Admission.values()).map(Admission::word).toList();
        String word = fields.oneOf("admission", words).orElse(Admission.NONE.word());
        return Admission.values()[words.indexOf(word)];
    }

    private static double estimate(Section fields) {
        String estimate = fields.text("estimate").orElse("exact");
        Matcher factor = FACTOR.matcher(estimate);
        if (factor.matches() && Double.parseDouble(factor.group(1)) > 0) {
            return Double.parseDouble(factor.group(1));
        }
        return switch (estimate) {
            case "exact" -> 1;
            case "none", "limit" -> 0;
            default -> throw fields.wrong("estimate", "exact, none, limit or a factor such as 2x");
        };
    }
}
