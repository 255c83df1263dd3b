package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.LaunchRules.Launcher;
import io.stoker.model.Workload;
import io.stoker.model.feature.BindMount;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.RoleJobs;
import io.stoker.model.feature.ScriptImage;
import io.stoker.model.feature.SetupCommand;
import io.stoker.model.gang.MpiJob;
import io.stoker.model.gang.NamedLauncher;
import io.stoker.model.gang.OnePerNode;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.PathFields;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.Tree;
import io.stoker.spec.text.ShellText;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Reads `image`, `mounts`, `setup`, `setupKey`, `launcher` and `ranksPerWorker` (or
/// `ranksPerNode`, which means the same).
final class LaunchFields {

    private static final String JAX = "jax";
    private static final int MAX_KEY_ENTRIES = 100;

    /// A pattern with many stars can take years to match.
    private static final int MAX_STARS = 5;

    private static final Map<String, Launcher> LAUNCHERS = launchers();

    /// Programs that start ranks themselves, and so are started once a worker however many ranks
    /// are asked for.
    private static final List<String> STARTERS =
            List.of("torchrun", "ft_launcher", "torch.distributed.run", "torch.distributed.launch");

    private LaunchFields() {}

    static JobSpec read(Fields fields, JobSpec job) {
        return setupKey(fields, mounts(fields, readForRole(fields, job)));
    }

    /// Reads the keys that a role has too.
    static JobSpec readForRole(Fields fields, JobSpec job) {
        JobSpec chosen = launcher(fields, job);
        if (chosen.launch().launcher() == Launcher.RANKS
                && fields.text("launcher").orElse("").equalsIgnoreCase(JAX)) {
            chosen = with(chosen, JobFeature.JAX, "1");
        }
        return setup(fields, image(fields, chosen));
    }

    private static JobSpec setupKey(Fields fields, JobSpec job) {
        Optional<List<String>> files = fields.texts("setupKey");
        if (files.isEmpty()) {
            return job;
        }
        if (RoleJobs.each(job).stream().allMatch(one -> SetupCommand.of(one).isEmpty())) {
            fields.wrong("setupKey", "needs setup, found none; add it, or remove the key");
        }
        if (files.get().size() > MAX_KEY_ENTRIES) {
            fields.wrong(
                    "setupKey",
                    "expected at most %d names, found %d; name a folder or a pattern"
                            .formatted(MAX_KEY_ENTRIES, files.get().size()));
        }
        for (String name : files.get()) {
            if (!name.matches("[^~$\\p{Cntrl}][^$\\p{Cntrl}]{0,1023}")
                    || name.chars().filter(c -> c == '*').count() > MAX_STARS) {
                fields.wrong(
                        "setupKey",
                        "expected a file, folder or pattern of 1 to 1024 characters, with at most %d stars and without ~ or $, found '%.100s'; write the path out"
                                .formatted(MAX_STARS, name));
            }
        }
        return job.toBuilder().setupKey(files).build();
    }

    private static JobSpec setup(Fields fields, JobSpec job) {
        String command =
                fields.tree("setup").orElse(null) instanceof Tree.Items
                        ? ShellText.line(fields.texts("setup").orElse(List.of()))
                        : fields.text("setup").orElse("");
        if (command.isBlank()) {
            return job;
        }
        if (job.workload() instanceof Workload.Builtin builtin && !fields.has("run")) {
            fields.wrong("setup", "needs run, found the built-in workload " + builtin.executor());
        }
        JobDecoder.withoutNul(fields, "setup", command);
        return with(job, JobFeature.SETUP, command);
    }

    private static JobSpec mounts(Fields fields, JobSpec job) {
        List<String> entries = PathFields.paths(fields, "mounts");
        if (entries.isEmpty()) {
            return job;
        }
        if (RoleJobs.each(job).stream().allMatch(one -> ScriptImage.of(one).isEmpty())) {
            fields.wrong(
                    "mounts",
                    "needs image, found none; without one, workers see all files of their nodes");
            return job;
        }
        return fields.made(
                "mounts",
                job,
                () ->
                        with(
                                job,
                                JobFeature.MOUNTS,
                                String.join(
                                        ",",
                                        BindMount.parse("mounts", entries).stream()
                                                .map(BindMount::text)
                                                .toList())));
    }

    private static JobSpec image(Fields fields, JobSpec launched) {
        Optional<String> image = PathFields.path(fields, "image");
        if (image.isEmpty()) {
            return launched;
        }
        if (launched.workload() instanceof Workload.Builtin builtin && !fields.has("run")) {
            fields.wrong("image", "needs run, found the built-in workload " + builtin.executor());
            return launched;
        }
        if (launched.launch().launcher() == Launcher.BATCH) {
            return scriptIn(image.get(), fields, launched);
        }
        return fields.made(
                "image",
                launched,
                () -> launched.withLaunch(launched.launch().withImage(image.get())));
    }

    /// A batch job's image is that of `--container-image`, so that its steps get it too.
    private static JobSpec scriptIn(String image, Fields fields, JobSpec job) {
        if (!image.matches("\\P{Cntrl}{1,1024}")) {
            fields.wrong(
                    "image",
                    "expected one line of 1 to 1024 characters, found %d"
                            .formatted(image.length()));
            return job;
        }
        return with(job, JobFeature.SCRIPT_CONTAINER, ScriptImage.PREFIX + image);
    }

    private static JobSpec with(JobSpec job, JobFeature feature, String value) {
        var variables = new TreeMap<>(job.environment());
        variables.put(feature.reservedNames().getFirst(), value);
        return job.withEnvironment(variables);
    }

    private static JobSpec launcher(Fields fields, JobSpec job) {
        Optional<Launcher> launcher = fields.choice("launcher", LAUNCHERS);
        boolean both = fields.has("ranksPerWorker") && fields.has("ranksPerNode");
        if (both) {
            fields.wrong("ranksPerNode", "means the same as ranksPerWorker; give one of them");
        }
        String name = fields.has("ranksPerWorker") ? "ranksPerWorker" : "ranksPerNode";
        OptionalLong ranks =
                fields.quantity(
                        name,
                        "a number from 1 to %d, or gpu for one per GPU"
                                .formatted(LaunchRules.MAX_RANKS),
                        LaunchFields::count);
        if (launcher.isEmpty() && ranks.isEmpty()) {
            return job;
        }
        if (job.workload() instanceof Workload.Builtin builtin && !fields.has("run")) {
            fields.wrong(
                    launcher.isPresent() ? "launcher" : name,
                    "needs run, found the built-in workload " + builtin.executor());
            return job;
        }
        Launcher chosen = launcher.orElseGet(() -> chosenFor(job.workload()));
        LaunchRules rules =
                fields.made(
                        name,
                        LaunchRules.DEFAULT,
                        () -> new LaunchRules(chosen, (int) ranks.orElse(0)));
        if (launcher.isPresent()
                && fields.text("launcher").orElse("").equalsIgnoreCase(MpiJob.WORD)) {
            return mpi(fields, job, rules);
        }
        return fields.made(
                "launcher",
                job,
                () ->
                        launcher.isPresent()
                                ? NamedLauncher.mark(job.withLaunch(rules))
                                : job.withLaunch(rules));
    }

    private static JobSpec mpi(Fields fields, JobSpec job, LaunchRules rules) {
        String conflict = fields.has("map") ? "map" : OnePerNode.conflict(job);
        if (!conflict.isEmpty()) {
            fields.wrong(
                    "launcher",
                    "mpi runs one program on a fixed set of identical workers, found %s; remove that, or choose another launcher"
                            .formatted(conflict));
            return job;
        }
        return fields.made("launcher", job, () -> MpiJob.mark(job.withLaunch(rules)));
    }

    /// {@return the number of ranks, 0 for one per GPU}
    private static OptionalLong count(String text) {
        if (text.equals("gpu")) {
            return OptionalLong.of(0);
        }
        return Quantities.whole(text, 1, LaunchRules.MAX_RANKS);
    }

    /// {@return the launcher of a job that names none, but says how many ranks it wants}
    private static Launcher chosenFor(Workload workload) {
        return startsRanks(workload) ? Launcher.TORCHRUN : Launcher.RANKS;
    }

    static boolean startsRanks(Workload workload) {
        List<String> words =
                switch (workload) {
                    case Workload.Exec exec -> exec.argv();
                    case Workload.Script script ->
                            List.of(script.text().replaceFirst("^#!.*", "").strip().split("\\s+"));
                    case Workload.Builtin _ -> List.of();
                };
        return words.stream()
                .limit(3)
                .map(word -> word.substring(word.lastIndexOf('/') + 1))
                .anyMatch(STARTERS::contains);
    }

    private static Map<String, Launcher> launchers() {
        Map<String, Launcher> launchers = new LinkedHashMap<>();
        Arrays.stream(Launcher.values()).forEach(one -> launchers.put(one.word(), one));
        launchers.put(MpiJob.WORD, Launcher.BATCH);
        launchers.put(JAX, Launcher.RANKS);
        return launchers;
    }
}
