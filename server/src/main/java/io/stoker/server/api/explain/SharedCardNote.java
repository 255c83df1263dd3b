package io.stoker.server.api.explain;

import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.LaunchRules;
import io.stoker.model.gang.MpiJob;
import io.stoker.model.gang.SharedCards;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.worker.WorkerState;
import io.stoker.server.view.Views;
import java.util.SortedMap;

/// The part of `why` that tells of ranks on one GPU. It stays after a failure, which it may
/// explain.
final class SharedCardNote {
    private static final String LIMIT = "NCCL refuses two ranks on one GPU";

    private SharedCardNote() {}

    /// {@return text to append to the summary; usually empty}
    static String of(JobImage job, Views views) {
        if (job.state() == JobState.COMPLETED) {
            return "";
        }
        JobSpec spec = job.spec();
        int gpus = spec.worker().gpus().count();
        // The tasks of a batch script need not use a GPU.
        boolean ranks = spec.launch().launcher() != LaunchRules.Launcher.BATCH || MpiJob.is(spec);
        if (ranks && gpus > 0 && spec.launch().ranks(gpus) > gpus) {
            return "; each worker has more ranks than GPUs, and %s; to use NCCL, lower `ranksPerWorker` to %d"
                    .formatted(LIMIT, gpus);
        }
        if (job.attempts().isEmpty()) {
            return "";
        }
        AttemptImage last = job.attempts().getLast();
        SortedMap<Integer, Long> shared =
                SharedCards.of(
                        last.workers().stream()
                                .filter(one -> one.member() && one.state() != WorkerState.SPARE)
                                .map(WorkerImage::allocation)
                                .toList());
        if (shared.isEmpty()) {
            return "";
        }
        return "; workers of attempt %d got the same GPU%s, and %s; to use NCCL, ask for whole GPUs or set `onePerNode`"
                .formatted(
                        last.number(),
                        views.node(shared.firstKey())
                                .map(node -> " on " + node.spec().name())
                                .orElse(""),
                        LIMIT);
    }
}
