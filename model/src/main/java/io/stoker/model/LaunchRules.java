package io.stoker.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Locale;

/// How the programs of a gang are started.
///
/// A worker is one member of the gang with its GPUs; a rank is one training process. Two workers
/// with 8 GPUs each are 16 ranks under [Launcher#RANKS], and 2 programs under every other launcher.
///
/// @param launcher who starts the ranks
/// @param ranksPerWorker ranks of each worker; 0 for one per GPU (one per worker for
///   [Launcher#BATCH], as Slurm has it)
/// @param image the root file system that its programs see: a path on the nodes or the name of an
///   image there; empty for the nodes' own
@RecordBuilder
public record LaunchRules(Launcher launcher, int ranksPerWorker, String image) {

    /// Who starts the ranks.
    public enum Launcher {
        /// The job's program runs once on each worker. It is a rank itself, or a `torchrun` that
        /// starts ranks; it finds what both need.
        TORCHRUN,
        /// The agent starts the job's program once for each rank.
        RANKS,
        /// The job's script runs once, on the first worker, and starts steps on all of them with
        /// `srun`.
        BATCH,
        /// The job's program runs once on each worker and finds only who and where it is.
        EXEC;

        /// {@return the launcher as people write it}
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// Once on each worker, ready for PyTorch.
    public static final LaunchRules DEFAULT = new LaunchRules(Launcher.TORCHRUN, 0);

    /// Most ranks of one worker.
    public static final int MAX_RANKS = 1_024;

    /// Programs see the nodes' own files.
    public LaunchRules(Launcher launcher, int ranksPerWorker) {
        this(launcher, ranksPerWorker, "");
    }

    public LaunchRules {
        if (!image.isEmpty()) {
            image = JobSpec.requireText("image", image, 1_024);
        }
        if (launcher == Launcher.BATCH && !image.isEmpty()) {
            throw new IllegalArgumentException(
                    "image: expected none with launcher batch, whose steps run outside of it, found '%s'"
                            .formatted(image));
        }
        if (ranksPerWorker < 0 || ranksPerWorker > MAX_RANKS) {
            throw new IllegalArgumentException(
                    "ranksPerWorker: expected 1 to %d, or gpu for one per GPU, found %d"
                            .formatted(MAX_RANKS, ranksPerWorker));
        }
        if (launcher == Launcher.EXEC && ranksPerWorker > 0) {
            throw new IllegalArgumentException(
                    "ranksPerWorker: expected none with launcher exec, which starts one program a worker, found "
                            + ranksPerWorker);
        }
    }

    /// {@return the same in this image}
    public LaunchRules withImage(String value) {
        return LaunchRulesBuilder.builder(this).image(value).build();
    }

    /// {@return ranks of one worker}
    ///
    /// @param gpus GPUs that the worker holds
    public int ranks(int gpus) {
        if (ranksPerWorker > 0) {
            return ranksPerWorker;
        }
        return launcher == Launcher.BATCH ? 1 : Math.max(1, gpus);
    }

    void requireFor(boolean elastic, List<Role> roles, List<Role.Program> programs) {
        if (roles.isEmpty() && !elastic) {
            return;
        }
        long sizes =
                Role.withoutOwnRun(roles, programs).stream()
                        .map(role -> role.worker().gpus().count())
                        .distinct()
                        .count();
        if (launcher == Launcher.RANKS && ranksPerWorker == 0 && sizes > 1) {
            throw new IllegalArgumentException(
                    "ranksPerWorker: expected a number, because roles have different numbers of GPUs, found none");
        }
        if (launcher == Launcher.BATCH && (elastic || !roles.isEmpty())) {
            throw new IllegalArgumentException(
                    "launcher: batch cannot be combined with roles or elastic, because its steps need a fixed set of identical nodes, found "
                            + (elastic ? "elastic" : "roles"));
        }
    }
}
