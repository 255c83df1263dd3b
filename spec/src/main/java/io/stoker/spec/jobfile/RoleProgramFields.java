package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.Role;
import io.stoker.model.RoleProgramBuilder;
import io.stoker.model.Workload;
import io.stoker.model.feature.ReservedNames;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Tree;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/// Reads what one role has in place of its job's settings, with the readers of the job's own keys.
///
/// @param program without its restarts
/// @param variables its `env`, and those that hold its `setup` and launcher
/// @param alone whether `retries.scope` is `worker`, if the role names one
/// @param group how many workers would restart together
record RoleProgramFields(
        Fields entry,
        Role.Program program,
        SortedMap<String, String> variables,
        Optional<Boolean> alone,
        int group) {

    static RoleProgramFields read(Fields entry, int workers) {
        JobSpec own = JobSpec.named("role").withWorkload(new Workload.Exec(List.of("true")));
        boolean runs = entry.has("run");
        if (runs || entry.has("args")) {
            own = own.withWorkload(JobDecoder.run(entry).orElse(own.workload()));
        }
        SortedMap<String, String> env = JobDecoder.variables(entry);
        env.keySet().stream()
                .filter(name -> ReservedNames.setter(name).isPresent())
                .forEach(name ->
                        entry.wrong(
                                "env",
                                "%s is reserved, and cannot differ between roles; remove it"
                                        .formatted(name)));
        boolean launches =
                entry.has("launcher") || entry.has("ranksPerWorker") || entry.has("ranksPerNode");
        own = LaunchFields.readForRole(entry, own.withEnvironment(env));
        if (own.launch().launcher() == LaunchRules.Launcher.BATCH) {
            entry.wrong(
                    "launcher",
                    "expected torchrun, ranks, jax or exec in a role, found "
                            + entry.text("launcher").orElse(""));
            own = own.withLaunch(LaunchRules.DEFAULT);
        } else if (launches && !runs) {
            entry.missing("run", "expected the program that the role's launcher starts");
        }
        ExecLimits.check(entry, own);

        boolean primary = entry.truth("primary").orElse(false);
        boolean oneProgram =
                primary
                        || launches && own.launch().launcher() != LaunchRules.Launcher.EXEC
                        || runs && LaunchFields.startsRanks(own.workload());
        Optional<Fields> retries =
                entry.tree("retries")
                        .filter(Tree.Entries.class::isInstance)
                        .flatMap(_ -> entry.map("retries"));
        OptionalLong max =
                retries.isPresent()
                        ? retries.get().whole("max", 0, 1_000)
                        : entry.whole("retries", 0, 1_000);
        Optional<Boolean> alone = retries.flatMap(WorkerRetryFields::scope);
        Optional<Integer> group = retries.flatMap(one -> group(one, workers, alone));
        retries.ifPresent(Fields::finish);
        var program =
                new Role.Program(
                        Optional.of(own.workload()).filter(_ -> runs),
                        Optional.of(own.launch().withImage("")).filter(_ -> launches),
                        own.launch().image(),
                        InteractiveKeys.ports(entry),
                        max.isPresent() ? Optional.of((int) max.getAsLong()) : Optional.empty(),
                        0,
                        primary);
        return new RoleProgramFields(
                entry,
                program,
                own.environment(),
                alone.or(() -> group.map(_ -> true)),
                group.orElse(oneProgram ? workers : 1));
    }

    private static Optional<Integer> group(Fields retries, int workers, Optional<Boolean> alone) {
        OptionalLong group = retries.whole("group", 1, JobSpec.MAX_WORKERS);
        if (group.isEmpty()) {
            return Optional.empty();
        }
        if (!alone.orElse(true)) {
            retries.wrong("group", "has no effect with scope gang; leave one of them out");
        } else if (workers % group.getAsLong() != 0) {
            retries.wrong(
                    "group",
                    "expected a divisor of the role's %d workers, found %d"
                            .formatted(workers, group.getAsLong()));
            return Optional.empty();
        }
        return Optional.of((int) group.getAsLong());
    }

    boolean isEmpty() {
        return program.equals(Role.Program.OF_JOB) && variables.isEmpty() && !alone.orElse(false);
    }

    /// {@return the program with the size of the groups that restart alone} A program of its own
    /// that is not primary does so by default, beside a primary role or with its own `retries`.
    Role.Program withRestarts(JobSpec job) {
        String conflict = WorkerRetries.topologyConflict(job);
        if (alone.orElse(false) && !conflict.isEmpty()) {
            entry.wrong("retries", "expected scope gang for %s, found worker".formatted(conflict));
        }
        boolean usual =
                program.run().isPresent()
                        && !program.primary()
                        && conflict.isEmpty()
                        && (RolePrograms.hasPrimary(job) || program.maxRetries().isPresent());
        return RoleProgramBuilder.builder(program).group(alone.orElse(usual) ? group : 0).build();
    }
}
