package io.stoker.spec.jobfile;

import io.stoker.model.CheckpointRules;
import io.stoker.model.ElasticRules;
import io.stoker.model.JobSpec;
import io.stoker.model.PreemptionRules;
import io.stoker.model.StopRules;
import io.stoker.model.TopologyRules;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Realm;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.feature.FrameworkCheckpoints;
import io.stoker.model.gang.WarmStart;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.PathFields;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Reads what a job says about giving way to others: `elastic`, `checkpoint` and `preemption`.
final class SharingFields {

    private static final Pattern SIGNAL = Pattern.compile("(SIG)?[A-Z][A-Z0-9+-]{1,11}");

    /// What a job that can save gets for it, unless it says otherwise.
    private static final long GRACE_MILLIS = 60_000;

    private SharingFields() {}

    static JobSpec read(Fields fields, JobSpec job, Optional<WorkerRetryFields> perWorker) {
        JobSpec result = preemption(fields, job);
        if (perWorker.isEmpty()) {
            result = TopologyFields.read(fields, elastic(fields, result, Optional.empty()));
        } else {
            result = TopologyFields.read(fields, result);
            result = elastic(fields, result, Optional.of(perWorker.get().groupOf(result)));
        }
        requireSizes(fields, result);
        Optional<Fields> checkpoint = fields.map("checkpoint");
        if (checkpoint.isPresent()) {
            return checkpoint(checkpoint.get(), result);
        }
        return WarmStart.isUsedBy(result)
                ? result.withStop(new StopRules("USR1", GRACE_MILLIS))
                : result;
    }

    /// @param group that of `retries.scope: worker`, the default of `step` and thereby of `min`
    private static JobSpec elastic(Fields fields, JobSpec job, Optional<Integer> group) {
        Optional<Fields> elastic = fields.map("elastic");
        if (elastic.isEmpty()) {
            return job;
        }
        Fields inner = elastic.get();
        if (!inner.has("min") && !inner.has("max")) {
            inner.missing(
                    "min", "expected the minimum number of workers; max and step may be left out");
        }
        int max = (int) inner.whole("max", 1, JobSpec.MAX_WORKERS).orElse(job.workers());
        int step = (int) inner.whole("step", 1, JobSpec.MAX_WORKERS).orElse(group.orElse(1));
        int min =
                (int)
                        inner.whole("min", 1, JobSpec.MAX_WORKERS)
                                .orElse(group.isPresent() ? step : 1);
        long pause = inner.durationMillis("pause").orElse(0);
        inner.finish();
        if (!inner.has("step") && (min % step != 0 || max % step != 0)) {
            fields.wrong(
                    "elastic",
                    "expected min and max to be multiples of retries.group = %d, found %d and %d"
                            .formatted(step, min, max));
            return job;
        }
        ElasticRules rules =
                fields.made(
                        "elastic",
                        ElasticRules.NONE,
                        () -> new ElasticRules(min, max, step, pause));
        return fields.made("elastic", job, () -> job.withElastic(rules));
    }

    /// A gang grows and shrinks by whole steps, so its rules must go together.
    private static void requireSizes(Fields fields, JobSpec job) {
        if (!job.elastic().active()) {
            return;
        }
        TopologyRules topology = job.topology();
        if (topology.segmentWorkers() > 0
                && (job.elastic().step() % topology.segmentWorkers() != 0
                        || job.elastic().minWorkers() % topology.segmentWorkers() != 0)) {
            fields.wrong(
                    "elastic",
                    "expected min and step to be multiples of topology.segment = %d, found %d and %d"
                            .formatted(
                                    topology.segmentWorkers(),
                                    job.elastic().minWorkers(),
                                    job.elastic().step()));
        } else if (!job.allowsSize(job.workers())) {
            fields.wrong(
                    "workers",
                    "expected min plus a multiple of step as elastic says, such as %d, found %d"
                            .formatted(job.largestSize(job.workers()), job.workers()));
        } else if (job.workload() instanceof Workload.Builtin work
                && work.executor().equals("ddp")
                && job.realm() == Realm.REAL) {
            fields.wrong(
                    "elastic",
                    "the executor ddp has a fixed size on real nodes; leave it out or use run");
        }
    }

    private static JobSpec preemption(Fields fields, JobSpec job) {
        Optional<Fields> preemption = fields.map("preemption");
        if (preemption.isEmpty()) {
            return job;
        }
        Fields inner = preemption.get();
        boolean preemptible =
                inner.truth("preemptible").orElse(PreemptionRules.DEFAULT.preemptible());
        long minRun = inner.durationMillis("minRun").orElse(PreemptionRules.DEFAULT.minRunMillis());
        inner.finish();
        return job.withPreemption(new PreemptionRules(preemptible, minRun));
    }

    private static JobSpec checkpoint(Fields inner, JobSpec job) {
        boolean listens = job.realm() == Realm.REAL;
        String framework = inner.text("framework").orElse("none");
        if (!framework.matches("auto|none")) {
            inner.wrong("framework", "expected auto or none, found " + framework);
        }
        // An unchanged script has no handler, so a signal would end it.
        boolean polls = framework.equals(FrameworkCheckpoints.AUTO);
        String signal = inner.text("signal").orElse(!listens ? "" : polls ? "none" : "USR1");
        if (signal.equals("none")) {
            signal = StopRules.NO_SIGNAL;
        }
        if (!signal.isEmpty() && !SIGNAL.matcher(signal).matches()) {
            inner.wrong(
                    "signal", "expected a signal's name such as USR1, or none, found " + signal);
        }
        long grace =
                inner.durationMillis("grace")
                        .orElse(listens ? GRACE_MILLIS : StopRules.DEFAULT.graceMillis());
        long lead = inner.durationMillis("lead").orElse(0);
        boolean resumes = inner.truth("resumes").orElse(false);
        boolean onNotice = inner.truth("onNotice").orElse(false);
        long every = inner.durationMillis("every").orElse(0);
        long restart = inner.durationMillis("restart").orElse(0);
        String path = sharedPath(inner);
        inner.notYet("interval", "set `every` to how often the job saves by itself");
        inner.notYet("sizeHint", "leave it out");
        inner.finish();
        String name = signal.startsWith("SIG") ? signal.substring(3) : signal;
        StopRules graced = inner.made("grace", StopRules.DEFAULT, () -> new StopRules(name, grace));
        StopRules stop =
                inner.made("lead", graced, () -> new StopRules(name, graced.graceMillis(), lead));
        CheckpointRules rules =
                inner.made(
                        "resumes",
                        CheckpointRules.NONE,
                        () -> new CheckpointRules(resumes, onNotice, every, restart, path));
        JobSpec saving = job.withStop(stop).withCheckpoint(rules);
        return polls ? FrameworkCheckpoints.addTo(saving) : saving;
    }

    /// {@return where the job saves on a shared file system; empty when the nodes keep its
    /// checkpoints}
    private static String sharedPath(Fields inner) {
        String path = PathFields.path(inner, "path", PathFields.IN_CHECKPOINTS).orElse("");
        String store = inner.text("store").orElse(path.isEmpty() ? "stoker" : "path");
        if (!path.isEmpty() && !path.startsWith("/")) {
            inner.wrong("path", "expected an absolute path that all nodes share, found " + path);
            return "";
        }
        if (!List.of("stoker", "path").contains(store)) {
            inner.wrong("store", "expected stoker or path, found " + store);
        } else if (store.equals("path") == path.isEmpty()) {
            inner.wrong(
                    "store",
                    "expected `store: path` together with a path that all nodes share, or neither");
        }
        return path.isEmpty()
                ? path
                : inner.made(
                        "path",
                        "",
                        () -> JobSpec.requireText("path", path, CheckpointReport.LONGEST_PATH));
    }
}
