package io.stoker.model.feature;

import io.stoker.model.GpuRequest;
import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.LostAfter;
import io.stoker.model.Realm;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.ResultRules;
import io.stoker.model.Workload;
import io.stoker.model.files.JobFiles;
import io.stoker.model.interactive.Interactive;
import java.util.List;
import java.util.function.Predicate;

/// The features of a job that not every node supports.
public enum JobFeature {
    HOST_PROGRAM(
            Capability.HOST_PROGRAMS,
            job -> job.launch().image().isEmpty() || job.workload() instanceof Workload.Builtin),
    IMAGE(Capability.UNTAINTED, job -> !job.launch().image().isEmpty()),
    GPU_SHARE(
            Capability.GPU_SHARES,
            job -> anyGpus(job, gpus -> gpus.fractional() || gpus.wantsMig())),
    RANKS(
            Capability.RANKS,
            job ->
                    job.launch().launcher() == LaunchRules.Launcher.RANKS
                            && job.launch().ranks(job.worker().gpus().count()) > 1),
    ELASTIC(Capability.RESIZING, job -> job.elastic().active()),
    SECRETS(
            Capability.SECRETS,
            job ->
                    job.environment().keySet().stream()
                            .anyMatch(name -> name.startsWith(JobSpec.SECRET))),
    RESULTS(
            Capability.RESULTS,
            job -> !job.inputs().isEmpty() || !job.results().equals(ResultRules.NONE)),
    LOST_AFTER(Capability.LOST_AFTER, job -> LostAfter.millis(job) > 0),
    READINESS(
            Capability.REPLICAS,
            job ->
                    job.kind() == JobKind.SERVICE
                            && job.labels().containsKey(ReplicaTemplate.READINESS)),
    UPLOAD(Capability.UPLOADS, job -> JobFiles.upload(job).isPresent()),
    PORTS(Capability.PORTS, job -> job.labels().containsKey(Interactive.PORTS)),
    IDLE_TIMEOUT(
            Capability.IDLE_TIMEOUT, job -> job.labels().containsKey(Interactive.IDLE_SECONDS)),
    INPUT(Capability.INPUT, job -> job.labels().containsKey(Interactive.INPUT));

    private static final List<JobFeature> ALL = List.of(values());

    private final Capability capability;
    private final Predicate<JobSpec> used;

    JobFeature(Capability capability, Predicate<JobSpec> used) {
        this.capability = capability;
        this.used = used;
    }

    static int capabilities(JobSpec job) {
        if (job.realm() != Realm.REAL
                || job.workload() instanceof Workload.Builtin work
                        && work.executor().equals("pods")) {
            return 0;
        }
        int mask = 0;
        for (JobFeature feature : ALL) {
            mask |= feature.used.test(job) ? feature.capability.bit() : 0;
        }
        return mask;
    }

    private static boolean anyGpus(JobSpec job, Predicate<GpuRequest> test) {
        return test.test(job.worker().gpus())
                || job.roles().stream().anyMatch(role -> test.test(role.worker().gpus()));
    }
}
