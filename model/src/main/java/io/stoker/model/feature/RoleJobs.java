package io.stoker.model.feature;

import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.Role;
import io.stoker.model.StopRules;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.interactive.Interactive;
import io.stoker.model.worker.Order;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Makes the job that one role's workers run: the role's own settings in place of the job's. So
/// whatever starts or checks a program need not know of roles.
public final class RoleJobs {
    private RoleJobs() {}

    /// {@return for checks, each role as a job of the workers that its program spans; the job
    /// itself when its roles have no programs}
    public static List<JobSpec> each(JobSpec job) {
        return job.programs().isEmpty()
                ? List.of(job)
                : IntStream.range(0, job.roles().size())
                        .mapToObj(index -> alone(job, index))
                        .toList();
    }

    /// {@return the first thing that a check finds in a role}
    public static Optional<String> refusal(JobSpec job, Function<JobSpec, Optional<String>> check) {
        return job.programs().isEmpty()
                ? check.apply(job)
                : each(job).stream().flatMap(one -> check.apply(one).stream()).findFirst();
    }

    private static JobSpec alone(JobSpec job, int index) {
        int rank = RolePrograms.firstRank(job, index);
        return RolePrograms.narrowed(
                ofRole(job, index), rank, RolePrograms.inSpanBelow(job, rank, job.workers()));
    }

    /// {@return the order with the job of its worker's role} Private variables must be decrypted by
    /// now, because their cipher includes the stored name.
    public static Order.StartWorker ofWorker(Order.StartWorker order) {
        JobSpec job = order.spec();
        return job.programs().isEmpty()
                ? order
                : order.withSpec(
                        ofRole(
                                job,
                                RolePrograms.indexOf(
                                        job, order.gang().rankOf(order.allocation().rank()))));
    }

    private static JobSpec ofRole(JobSpec job, int index) {
        Role role = job.roles().get(index);
        Role.Program program = job.programs().get(index);
        LaunchRules launch = program.launch().orElse(job.launch());
        // Roles may differ in GPUs, and then a job must name its ranks.
        int ranks =
                launch.launcher() == LaunchRules.Launcher.RANKS
                        ? launch.ranks(role.worker().gpus().count())
                        : launch.ranksPerWorker();
        String image = program.image().isEmpty() ? job.launch().image() : program.image();

        var variables = new TreeMap<>(job.environment());
        variables.keySet().removeIf(RolePrograms::isOfRole);
        if (program.launch().isPresent()) {
            JobFeature.JAX.reservedNames().forEach(variables::remove);
        }
        SortedMap<String, String> own = RolePrograms.variables(job.environment(), role.name());
        // No check of a reserved variable looks at those of roles.
        own.keySet()
                .removeIf(name ->
                        ReservedNames.setter(name).isPresent()
                                && !name.equals(SetupCommand.VARIABLE)
                                && !JobFeature.JAX.reservedNames().contains(name));
        own.keySet().forEach(name -> variables.remove(JobSpec.SECRET + name));
        variables.putAll(own);

        var labels = new TreeMap<>(job.labels());
        if (!program.ports().isEmpty()) {
            labels.put(Interactive.PORTS, String.join(",", program.ports()));
        }
        // The signal that asks a trainer to save would kill a server.
        boolean saves =
                program.run().isEmpty() || program.primary() || !RolePrograms.hasPrimary(job);
        if (image.isEmpty()) {
            variables.remove(BindMount.VARIABLE);
        }
        if (!saves) {
            JobFeature.FRAMEWORK.reservedNames().forEach(variables::remove);
        }
        return job.toBuilder()
                .workload(program.run().orElse(job.workload()))
                .launch(new LaunchRules(launch.launcher(), ranks, image))
                .environment(variables)
                .labels(labels)
                .setupKey(job.setupKey().filter(_ -> variables.containsKey(SetupCommand.VARIABLE)))
                .stop(saves ? job.stop() : new StopRules("", job.stop().graceMillis(), 0))
                .build();
    }
}
