package io.stoker.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.capacity.WorkerRequest;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// A sub-group of a gang whose workers need the same.
///
/// @param name such as `server` or `trainer`, unique in its job
/// @param workers how many
/// @param worker what each needs
public record Role(String name, int workers, WorkerRequest worker) {
    public Role {
        name = JobSpec.requireText("role.name", name, 64);
        if (workers < 1 || workers > JobSpec.MAX_WORKERS) {
            throw new IllegalArgumentException(
                    "role.workers: expected 1 to %d, found %d"
                            .formatted(JobSpec.MAX_WORKERS, workers));
        }
    }

    /// What a role has in place of its job's settings. Its `env` and `setup` are among the job's
    /// variables, where they are hidden and encrypted like the others.
    ///
    /// @param run absent for the job's
    /// @param launch its launcher and ranks, without an image; absent for the job's
    /// @param image empty for the job's
    /// @param ports empty for the job's
    /// @param maxRetries absent for the job's rules
    /// @param group how many of its workers restart together while the job goes on; 0 when a
    ///   failure ends the attempt
    /// @param primary whether the job ends once this role and the other primary ones have
    @RecordBuilder
    public record Program(
            Optional<Workload> run,
            Optional<LaunchRules> launch,
            String image,
            List<String> ports,
            Optional<Integer> maxRetries,
            int group,
            boolean primary) {

        /// A role that differs from its job only in what its workers need.
        public static final Program OF_JOB =
                new Program(
                        Optional.empty(),
                        Optional.empty(),
                        "",
                        List.of(),
                        Optional.empty(),
                        0,
                        false);

        public Program {
            ports = List.copyOf(ports);
        }

        /// {@return the same with a replacement for its `run`}
        public Program blankedAs(Workload blank) {
            return RoleProgramBuilder.builder(this).run(run.map(_ -> blank)).build();
        }
    }

    static void requirePrograms(List<Role> roles, List<Program> programs) {
        if (programs.size() != roles.size()) {
            throw new IllegalArgumentException(
                    "roles: expected a program for each of %d, found %d"
                            .formatted(roles.size(), programs.size()));
        }
        for (int i = 0; i < roles.size(); i++) {
            int group = programs.get(i).group();
            if (group < 0 || group > 0 && roles.get(i).workers() % group != 0) {
                throw new IllegalArgumentException(
                        "retries.group: expected a divisor of workers = %d in role %s, found %d"
                                .formatted(roles.get(i).workers(), roles.get(i).name(), group));
            }
        }
    }

    /// {@return the roles that run their job's `run`}
    static List<Role> withoutOwnRun(List<Role> roles, List<Program> programs) {
        return programs.isEmpty()
                ? roles
                : IntStream.range(0, roles.size())
                        .filter(i -> programs.get(i).run().isEmpty())
                        .mapToObj(roles::get)
                        .toList();
    }

    /// {@return what the largest worker of these roles needs: the one with the most GPUs, then CPU,
    /// then memory, of the first of equal roles}
    static WorkerRequest largest(List<Role> roles) {
        Comparator<WorkerRequest> bySize =
                Comparator.comparingInt((WorkerRequest each) -> each.gpus().totalMilli())
                        .thenComparingInt(WorkerRequest::cpuMilli)
                        .thenComparingLong(WorkerRequest::memoryMib);
        WorkerRequest largest = roles.getFirst().worker();
        for (Role role : roles) {
            if (bySize.compare(role.worker(), largest) > 0) {
                largest = role.worker();
            }
        }
        return largest;
    }

    static void requireNames(List<Role> roles) {
        Set<String> names = new LinkedHashSet<>();
        for (Role role : roles) {
            if (!names.add(role.name())) {
                throw new IllegalArgumentException(
                        "roles: expected each name once, found %s twice".formatted(role.name()));
            }
        }
    }
}
