package io.stoker.simulator.edge.experiment;

import io.stoker.simulator.edge.replay.Replay;
import io.stoker.simulator.edge.table.JobColumn;
import io.stoker.simulator.edge.trace.GavelTrace;
import io.stoker.simulator.edge.trace.OpenbTrace;
import io.stoker.simulator.edge.trace.TraceException;
import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.edge.trace.TraceFormat;
import io.stoker.simulator.edge.trace.TraceRead;
import io.stoker.simulator.edge.trace.TraceSource;
import io.stoker.simulator.workload.ArrivalSource;
import io.stoker.simulator.workload.OpenbArrivals;
import io.stoker.simulator.workload.OpenbPod;
import io.stoker.simulator.workload.PlainArrivals;
import io.stoker.simulator.workload.PlainRow;
import io.stoker.spec.document.Tree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Reads the `workload` of an experiment: `{trace: NAME | FILE}` or `{generate: poisson, ...}`, see
/// [GeneratedReader].
///
/// A name is one of the presets. A file may have any format that is known; `format: sacct` names it
/// where its first line does not tell. Pods of the openb trace know `{inflate, arrival: 0s | 1ms |
/// trace, duration: trace | forever | 5m, mix: learned | trace}`, traces that count GPUs what
/// [RecordedReader] says. `tooLarge: leave-out` leaves out jobs that the cluster cannot hold.
///
/// `topology` gives every job these rules, see [GangReader].
///
/// Pods that all arrive at `0s` run for ever unless `duration` says otherwise: that is the
/// published packing experiment; with `1ms` they come one by one, each decided before the next.
/// Pods that arrive when the trace says run as long as it says.
final class WorkloadReader {

    private static final List<String> OPENB_KEYS = List.of("inflate", "arrival", "duration", "mix");
    private static final List<String> TRACE_KEYS =
            Stream.of(
                            List.of("trace", "swf", "format", "columns", "tooLarge", "topology"),
                            OPENB_KEYS,
                            RecordedReader.KEYS,
                            ReplayReader.KEYS)
                    .flatMap(List::stream)
                    .toList();
    private static final String COUNTS_GPUS =
            "only traces that count GPUs, such as itp-cluster02, know this key";

    private final TraceFolder traces;
    private final Path folder;
    private final ClusterRoom room;
    private final Replay replay;
    private final Optional<TraceRead<PlainRow>> given;

    /// @param folder what files are relative to
    /// @param room of the cluster that gets the jobs
    /// @param given jobs that take the place of a file
    WorkloadReader(
            TraceFolder traces,
            Path folder,
            ClusterRoom room,
            Replay replay,
            Optional<TraceRead<PlainRow>> given) {
        this.replay = replay;
        this.given = given;
        this.traces = traces;
        this.folder = folder;
        this.room = room;
    }

    ArrivalSource read(Tree tree, List<String> notices) {
        if (!(tree instanceof Tree.Entries section)) {
            throw new ExperimentException(
                    tree.mark(), "workload: expected {trace: ...} or {generate: poisson, ...}");
        }
        if (section.get("generate").isPresent()) {
            return GeneratedReader.read(section, room.gpusPerNode());
        }
        Section fields = Section.of(section, TRACE_KEYS);
        return GangReader.shaped(recorded(fields, notices), fields, List.of());
    }

    private ArrivalSource recorded(Section fields, List<String> notices) {
        if (given.isPresent()) {
            return plain(fields, given.get(), notices);
        }
        String key = fields.text("swf").isPresent() ? "swf" : "trace";
        try {
            return key.equals("swf")
                    ? swf(fields, notices)
                    : traced(fields, required(fields), notices);
        } catch (TraceException wrong) {
            throw new ExperimentException(fields.at(key), "workload: " + wrong.getMessage());
        }
    }

    private static String required(Section fields) {
        return fields.text("trace")
                .orElseThrow(() ->
                        new ExperimentException(
                                fields.mark(),
                                "workload: expected a key \"trace\", \"swf\" or \"generate\""));
    }

    private ArrivalSource traced(Section fields, String trace, List<String> notices) {
        if (OpenbTrace.names(trace)) {
            refuse(fields, RecordedReader.KEYS, COUNTS_GPUS);
        }
        TraceSource source =
                TraceSource.preset(trace, traces).orElseGet(() -> file(fields, "trace", trace));
        if (source.format() != TraceFormat.OPENB) {
            refuse(fields, OPENB_KEYS, "only pods of the openb trace know this key");
        }
        if (source.format().countsGpus()) {
            return RecordedReader.read(fields, source, room, replay, notices);
        }
        refuse(fields, RecordedReader.KEYS, COUNTS_GPUS);
        return source.format() == TraceFormat.OPENB
                ? openb(fields, source, notices)
                : plain(
                        fields,
                        source.rows(Math.max(1, room.gpusPerNode()), GavelTrace.V100),
                        notices);
    }

    private ArrivalSource swf(Section fields, List<String> notices) {
        refuse(fields, List.of("trace", "format"), "a workload has either a trace or a swf file");
        refuse(fields, OPENB_KEYS, "only pods of the openb trace know this key");
        Path file = file(fields, "swf", fields.text("swf").orElse("")).file();
        return RecordedReader.read(
                fields, new TraceSource(file, TraceFormat.SWF), room, replay, notices);
    }

    private TraceSource file(Section fields, String key, String name) {
        Path file = folder.resolve(name);
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new ExperimentException(
                    fields.at(key),
                    "%s: there is no %sfile \"%s\"; looked for %s. Presets of trace: are openb-default, openb-cpu050, ..., %s"
                            .formatted(
                                    key,
                                    key.equals("trace") ? "preset and no " : "",
                                    name,
                                    file.normalize(),
                                    String.join(", ", RecordedReader.PRESETS)));
        }
        Optional<TraceFormat> named =
                fields.oneOf("format", TraceFormat.words()).flatMap(TraceFormat::named);
        Map<String, String> columns = new TreeMap<>();
        fields.section("columns", JobColumn.keys(), "{submit: created, limit: \"wall:min\"}")
                .ifPresent(given ->
                        JobColumn.keys()
                                .forEach(one ->
                                        given.text(one).ifPresent(text -> columns.put(one, text))));
        return TraceSource.of(file, named, columns);
    }

    private static void refuse(Section fields, List<String> keys, String why) {
        for (String key : keys) {
            if (fields.text(key).isPresent()) {
                throw new ExperimentException(fields.at(key), "%s: %s".formatted(key, why));
            }
        }
    }

    private static ArrivalSource openb(Section fields, TraceSource source, List<String> notices) {
        refuse(fields, ReplayReader.KEYS, "pods of the openb trace do not know this key");
        TraceRead<OpenbPod> read = OpenbTrace.pods(source.file()).requireRows();
        notices.addAll(read.notices());
        boolean timed = read.rows().stream().allMatch(OpenbPod::timed);
        boolean traceTimes = arrivesWithTrace(fields, timed);
        long duration = duration(fields, traceTimes);
        if (!timed && (traceTimes || duration == OpenbArrivals.AS_RECORDED)) {
            throw new ExperimentException(
                    fields.mark(),
                    "workload: %s has no times; use arrival: 0s and duration: forever or a fixed time"
                            .formatted(fields.text("trace").orElse(read.source())));
        }
        OptionalDouble inflate = fields.positive("inflate", 1_000);
        if (inflate.isPresent() && traceTimes) {
            throw new ExperimentException(
                    fields.at("inflate"),
                    "inflate: pods drawn again have no time of their own; use arrival: 0s");
        }
        boolean foresees =
                fields.oneOf("mix", List.of("learned", "trace")).orElse("learned").equals("trace");
        long everyMillis = traceTimes ? 0 : fields.duration("arrival").orElse(0);
        return new OpenbArrivals(read.rows(), inflate, traceTimes, everyMillis, duration, foresees);
    }

    private static boolean arrivesWithTrace(Section fields, boolean timed) {
        String arrival = fields.text("arrival").orElse(timed ? "trace" : "0s");
        if (arrival.equals("trace")) {
            return true;
        }
        if (fields.duration("arrival").orElse(0) > 60_000) {
            throw fields.wrong(
                    "arrival",
                    "0s (all at once), 1ms to 1m (one by one) or trace (when the trace says)");
        }
        return false;
    }

    private static long duration(Section fields, boolean traceTimes) {
        String duration = fields.text("duration").orElse(traceTimes ? "trace" : "forever");
        return switch (duration) {
            case "trace" -> OpenbArrivals.AS_RECORDED;
            case "forever" -> OpenbArrivals.FOREVER;
            default -> fields.duration("duration").orElse(0);
        };
    }

    private ArrivalSource plain(Section fields, TraceRead<PlainRow> read, List<String> notices) {
        notices.addAll(read.notices());
        List<PlainRow> rows =
                room.fitting(
                        fields,
                        room.withOwnTypes(read.rows(), notices),
                        PlainRow::totalMilli,
                        notices);
        return new PlainArrivals(
                ReplayReader.fitted(
                        fields,
                        replay,
                        read.rows(),
                        rows,
                        row -> row,
                        PlainRow::withDetails,
                        notices));
    }
}
