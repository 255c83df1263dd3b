package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.Role;
import io.stoker.model.RoleProgramBuilder;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.feature.ReservedNames;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Reads `roles`: sub-groups of a gang whose workers need or run different things. Each says what
/// its workers need as a job does; the gang is all of them together, ranks in the order of the
/// list.
final class RoleFields {

    private static final List<String> SAID_BY_ROLES =
            List.of("gpus", "cpus", "memory", "resources", "requests");

    /// Every worker is told every address.
    private static final int MAX_ADDRESSES = 1_024;

    private final Fields fields;
    private final List<Fields> entries;
    private final List<ProgramFields> programs = new ArrayList<>();

    RoleFields(Fields fields) {
        this.fields = fields;
        this.entries = fields.maps("roles");
    }

    /// {@return the job with its roles, and with their programs and variables}
    JobSpec withRoles(ResourceFields resources, JobSpec job) {
        if (entries.isEmpty()) {
            return job;
        }
        for (String name : SAID_BY_ROLES) {
            if (fields.has(name)) {
                fields.wrong(name, "cannot be combined with roles; set it in each role");
            }
        }
        List<Role> roles = new ArrayList<>();
        var labels = new TreeMap<>(job.labels());
        for (Fields entry : entries) {
            String name = entry.text("name").orElse("");
            if (name.isEmpty()) {
                entry.missing("name", "expected a name such as server or trainer");
            }
            int workers = (int) entry.whole("workers", 1, JobSpec.MAX_WORKERS).orElse(1);
            SiteGpuNames.Resolved named =
                    resources.site.resolve(resources.read(entry), resources.written());
            WorkerRequest worker = named.worker();
            labels.putAll(named.select(SelectorField.read(entry, job, name), name).labels());
            programs.add(ProgramFields.read(entry, workers));
            entry.finish();
            Role role =
                    entry.made(
                            "name",
                            new Role("none", workers, worker),
                            () -> new Role(name.isEmpty() ? "none" : name, workers, worker));
            roles.add(role);
        }
        long together = roles.stream().mapToLong(Role::workers).sum();
        if ((fields.has("workers") || fields.has("nodes")) && together != job.workers()) {
            fields.wrong(
                    fields.has("workers") ? "workers" : "nodes",
                    "expected %d, the sum over roles, or nothing, found %d"
                            .formatted(together, job.workers()));
            return job;
        }
        JobSpec sized =
                fields.made(
                        "roles",
                        job,
                        () ->
                                job.toBuilder()
                                        .workers((int) Math.min(together, Integer.MAX_VALUE))
                                        .roles(roles)
                                        .labels(labels)
                                        .build());
        return sized.roles().isEmpty() || programs.stream().allMatch(ProgramFields::isEmpty)
                ? sized
                : withPrograms(sized);
    }

    private JobSpec withPrograms(JobSpec job) {
        var variables = new TreeMap<>(job.environment());
        var taken = new TreeSet<String>();
        for (int i = 0; i < programs.size(); i++) {
            String role = job.roles().get(i).name();
            if (!role.matches("[A-Za-z0-9_-]+") || !taken.add(RolePrograms.inVariable(role))) {
                entries.get(i)
                        .wrong(
                                "name",
                                "expected letters, digits, - and _ that give a STOKER_ADDRESS_ variable of its own, found %s; rename the role"
                                        .formatted(role));
            }
            programs.get(i)
                    .variables()
                    .forEach((name, value) ->
                            variables.put(RolePrograms.variable(role, name), value));
        }
        return job.toBuilder()
                .programs(programs.stream().map(ProgramFields::program).toList())
                .environment(variables)
                .build();
    }

    /// {@return what the job runs} Where every role has its own `run`, that of the first primary
    /// role stands for the job.
    Workload workloadOfJob() {
        if (programs.isEmpty()
                || programs.stream().anyMatch(one -> one.program().run().isEmpty())) {
            return JobDecoder.workload(fields);
        }
        Workload lead =
                programs.stream()
                        .map(ProgramFields::program)
                        .filter(Role.Program::primary)
                        .findFirst()
                        .orElse(programs.getFirst().program())
                        .run()
                        .orElseThrow();
        if ((fields.has("run") || fields.has("args") || fields.has("workload"))
                && !JobDecoder.workload(fields).equals(lead)) {
            fields.wrong(
                    fields.has("workload") ? "workload" : "run",
                    "has no effect, since every role has its own run; change it there");
        }
        return lead;
    }

    /// {@return the job with the roles' restarts, which must suit the rest of it}
    JobSpec finish(JobSpec job, boolean service) {
        if (job.programs().isEmpty()) {
            return job;
        }
        String conflict = service ? "a service" : fields.has("map") ? "map" : "";
        if (job.realm() == Realm.REAL
                && fields.has("workload")
                && job.workload() instanceof Workload.Builtin builtin) {
            entries.stream()
                    .filter(entry -> Stream.of("run", "setup", "image").anyMatch(entry::has))
                    .findFirst()
                    .ifPresent(_ ->
                            fields.wrong(
                                    "workload",
                                    "expected run beside roles with run, setup or image, found the built-in workload "
                                            + builtin.executor()));
        }
        if (!conflict.isEmpty()) {
            fields.wrong(
                    "roles",
                    "with %s, roles differ only in what their workers need; remove their other keys"
                            .formatted(conflict));
        }
        long addresses =
                IntStream.range(0, programs.size())
                        .mapToLong(i ->
                                (long) job.roles().get(i).workers()
                                        * RolePrograms.ports(job, i).size())
                        .sum();
        if (addresses > MAX_ADDRESSES) {
            fields.wrong(
                    "roles",
                    "expected at most %d ports over all workers, found %d; name fewer, or use fewer workers"
                            .formatted(MAX_ADDRESSES, addresses));
        }
        return job.toBuilder()
                .programs(programs.stream().map(one -> one.withRestarts(job)).toList())
                .build();
    }

    /// Reads what one role has in place of its job's settings, with the readers of the job's own
    /// keys.
    ///
    /// @param program without its restarts
    /// @param variables its `env`, and those that hold its `setup` and launcher
    /// @param alone whether `retries.scope` is `worker`, if the role names one
    /// @param group how many workers would restart together
    private record ProgramFields(
            Fields entry,
            Role.Program program,
            SortedMap<String, String> variables,
            Optional<Boolean> alone,
            int group) {

        static ProgramFields read(Fields entry, int workers) {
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
                    entry.has("launcher")
                            || entry.has("ranksPerWorker")
                            || entry.has("ranksPerNode");
            own = launched(entry, own.withEnvironment(env), launches);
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
            return new ProgramFields(
                    entry,
                    program,
                    own.environment(),
                    alone.or(() -> group.map(_ -> true)),
                    group.orElse(oneProgram ? workers : 1));
        }

        private static JobSpec launched(Fields entry, JobSpec plain, boolean launches) {
            JobSpec own = LaunchFields.readForRole(entry, plain);
            if (own.launch().launcher() == LaunchRules.Launcher.BATCH) {
                entry.wrong(
                        "launcher",
                        "expected torchrun, ranks, jax or exec in a role, found "
                                + entry.text("launcher").orElse(""));
                return own.withLaunch(LaunchRules.DEFAULT);
            }
            if (launches && !entry.has("run")) {
                entry.missing("run", "expected the program that the role's launcher starts");
            }
            return own;
        }

        private static Optional<Integer> group(
                Fields retries, int workers, Optional<Boolean> alone) {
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
            return program.equals(Role.Program.OF_JOB)
                    && variables.isEmpty()
                    && !alone.orElse(false);
        }

        /// {@return the program with the size of the groups that restart alone} A program of its
        /// own that is not primary does so by default, beside a primary role or with its own
        /// `retries`.
        Role.Program withRestarts(JobSpec job) {
            String conflict = WorkerRetries.topologyConflict(job);
            if (alone.orElse(false) && !conflict.isEmpty()) {
                entry.wrong(
                        "retries", "expected scope gang for %s, found worker".formatted(conflict));
            }
            boolean usual =
                    program.run().isPresent()
                            && !program.primary()
                            && conflict.isEmpty()
                            && (RolePrograms.hasPrimary(job) || program.maxRetries().isPresent());
            return RoleProgramBuilder.builder(program)
                    .group(alone.orElse(usual) ? group : 0)
                    .build();
        }
    }
}
