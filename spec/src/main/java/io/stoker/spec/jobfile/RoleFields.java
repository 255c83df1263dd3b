package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.gang.RolePrograms;
import io.stoker.spec.document.Fields;
import java.util.ArrayList;
import java.util.List;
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
    private final List<RoleProgramFields> programs = new ArrayList<>();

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
            programs.add(RoleProgramFields.read(entry, workers));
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
        return sized.roles().isEmpty() || programs.stream().allMatch(RoleProgramFields::isEmpty)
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
                .programs(programs.stream().map(RoleProgramFields::program).toList())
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
                        .map(RoleProgramFields::program)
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
        if (job.realm() == Realm.REAL && job.workload() instanceof Workload.Builtin builtin) {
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
}
