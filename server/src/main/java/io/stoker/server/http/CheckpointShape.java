package io.stoker.server.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.control.loop.Slowest;
import io.stoker.model.AttemptImage;
import io.stoker.model.CheckpointReport;
import io.stoker.model.Checkpoints;
import io.stoker.model.JobImage;
import io.stoker.server.view.CheckpointCopies;
import io.stoker.server.view.JobProgress;
import io.stoker.server.view.StepTimes;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.IntFunction;

/// What a job has saved and how far it is, as JSON.
final class CheckpointShape {

    private CheckpointShape() {}

    /// Adds `checkpoint` (the newest whole one), `checkpointAsked` (what is waited for) and
    /// `checkpoints` (the newest reports).
    ///
    /// @param copies which nodes keep which checkpoints
    static void put(
            ObjectNode status,
            JobImage job,
            IntFunction<String> nodeName,
            CheckpointCopies copies) {
        Optional<Checkpoints.Saved> newest = job.checkpoints().newest();
        if (newest.isPresent()) {
            Checkpoints.Saved saved = newest.get();
            ObjectNode node = status.putObject("checkpoint");
            put(node, saved.step(), saved.path(), saved.bytes(), saved.tookMillis());
            Json.time(node, "at", saved.at());
            node.put("node", nodeName.apply(saved.nodeId()))
                    .put("attempt", attempt(job, saved.epoch()));
            ArrayNode kept = node.putArray("keptOn");
            copies.nodes(job.id(), saved.epoch(), saved.step()).forEach(kept::add);
        } else {
            status.putNull("checkpoint");
        }
        Optional<Checkpoints.Asked> asked = job.checkpoints().asked();
        if (asked.isPresent()) {
            put(status.putObject("checkpointAsked"), asked.get());
        } else {
            status.putNull("checkpointAsked");
        }
        ArrayNode all = status.putArray("checkpoints");
        for (Checkpoints.Heard one : job.checkpoints().heard()) {
            ObjectNode node =
                    all.addObject()
                            .put("outcome", JobShape.lower(one.report().outcome()))
                            .put("why", JobShape.lower(one.why()))
                            .put("attempt", attempt(job, one.epoch()));
            Json.numberOrNull(node, "rank", one.rank(), one.rank() != Checkpoints.GANG);
            Json.time(node, "at", one.at());
            CheckpointReport report = one.report();
            put(node, report.step(), report.path(), report.bytes(), report.tookMillis());
            node.put("message", report.message());
        }
    }

    /// Adds fields that a checkpoint has everywhere.
    static void put(ObjectNode node, long step, String path, long bytes, long tookMillis) {
        Json.numberOrNull(node, "step", step, step >= 0);
        Json.textOrNull(node, "path", path);
        node.put("bytes", bytes);
        Json.secondsOrNull(node, "tookSeconds", tookMillis);
    }

    static void put(ObjectNode node, Checkpoints.Asked asked) {
        node.put("why", JobShape.lower(asked.why())).put("by", asked.by());
        Json.time(node, "at", asked.at());
        Json.time(node, "until", asked.untilAt());
    }

    /// {@return the number of the attempt, 0 for one that is not kept any more}
    private static int attempt(JobImage job, long epoch) {
        return job.attempts().stream()
                .filter(attempt -> attempt.epoch() == epoch)
                .mapToInt(AttemptImage::number)
                .findFirst()
                .orElse(0);
    }

    /// Adds `progress`: what the worker with the lowest rank said last.
    static void put(ObjectNode status, SortedMap<Integer, JobProgress.Worker> workers) {
        if (workers.isEmpty()) {
            status.putNull("progress");
            return;
        }
        JobProgress.Worker first = workers.values().iterator().next();
        ObjectNode node = status.putObject("progress").put("rank", workers.firstKey());
        Json.time(node, "at", first.at());
        Json.numberOrNull(node, "step", first.step(), first.step() >= 0);
        Json.numberOrNull(node, "of", first.of(), first.of() > 0);
        ObjectNode scalars = node.putObject("scalars");
        first.scalars().forEach((name, value) -> put(scalars, name, value));
        Optional<Slowest> slowest = StepTimes.slowest(workers);
        if (slowest.isPresent()) {
            node.putObject("slowest")
                    .put("rank", slowest.get().rank())
                    .put("stepSeconds", slowest.get().seconds())
                    .put("medianSeconds", slowest.get().medianSeconds())
                    .put("slow", slowest.get().slow());
        } else {
            node.putNull("slowest");
        }
    }

    /// JSON has no word for what is no number.
    private static void put(ObjectNode node, String name, double value) {
        if (Double.isFinite(value)) {
            node.put(name, value);
        } else {
            node.putNull(name);
        }
    }

    /// {@return the series of a job, each point as its time, step and value}
    static ObjectNode series(long jobId, Optional<JobProgress> progress) {
        ObjectNode reply = Json.ofKind("SeriesList").put("job", jobId);
        ArrayNode items = reply.putArray("items");
        if (progress.isPresent()) {
            for (Map.Entry<String, JobProgress.Series> one : progress.get().series().entrySet()) {
                ObjectNode item = items.addObject().put("name", one.getKey());
                ArrayNode points = item.putArray("points");
                for (JobProgress.Point point : one.getValue().points()) {
                    ObjectNode node = points.addObject();
                    Json.time(node, "at", point.at());
                    Json.numberOrNull(node, "step", point.step(), point.step() >= 0);
                    put(node, "value", point.value());
                }
            }
        }
        return reply;
    }
}
