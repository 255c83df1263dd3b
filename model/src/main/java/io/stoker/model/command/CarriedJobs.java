package io.stoker.model.command;

import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.service.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;

/// The jobs inside a command, so that each check treats all ways to submit alike.
public final class CarriedJobs {
    private CarriedJobs() {}

    /// {@return the jobs that a command submits, or stores in order to submit them later}
    public static List<JobSpec> of(Command command) {
        return switch (command) {
            case Command.SubmitJob c -> List.of(c.spec());
            case Command.SubmitWorkflow c -> c.workflow().jobs();
            case Command.PutSchedule c -> c.schedule().jobs();
            case ServiceCommand.PutService c -> List.of(c.spec().template().job());
            default -> List.of();
        };
    }

    /// {@return the service whose replicas run the job at this place of [#of]}
    public static Optional<ServiceSpec> serviceAt(Command command, int place) {
        return switch (command) {
            case ServiceCommand.PutService c -> Optional.of(c.spec());
            case Command.SubmitWorkflow c -> c.workflow().steps().get(place).service();
            case Command.PutSchedule c ->
                    c.schedule().workflow().flatMap(one -> one.steps().get(place).service());
            default -> Optional.empty();
        };
    }

    /// {@return the command with other jobs, given in the order of [#of]}
    public static Command with(Command command, List<JobSpec> jobs) {
        return switch (command) {
            case Command.SubmitJob c ->
                    new Command.SubmitJob(c.at(), jobs.getFirst(), c.idempotencyKey());
            case Command.SubmitWorkflow c ->
                    new Command.SubmitWorkflow(
                            c.at(), c.workflow().withJobs(jobs), c.idempotencyKey());
            case Command.PutSchedule c ->
                    new Command.PutSchedule(
                            c.at(),
                            c.schedule().withJobs(jobs),
                            c.nextAt(),
                            c.by(),
                            c.idempotencyKey());
            case ServiceCommand.PutService c -> {
                ReplicaTemplate template = c.spec().template().withJob(jobs.getFirst());
                yield ServiceCommandPutServiceBuilder.builder(c)
                        .spec(c.spec().withTemplate(template))
                        .build();
            }
            default -> command;
        };
    }

    /// {@return the command with another hash in its idempotency key, if it has one}
    public static Command withKeyHash(Command command, LongUnaryOperator change) {
        UnaryOperator<Command.IdempotencyKey> changed =
                key -> new Command.IdempotencyKey(key.key(), change.applyAsLong(key.bodyHash()));
        return switch (command) {
            case Command.SubmitJob c ->
                    new Command.SubmitJob(c.at(), c.spec(), c.idempotencyKey().map(changed));
            case Command.SubmitWorkflow c ->
                    new Command.SubmitWorkflow(
                            c.at(), c.workflow(), c.idempotencyKey().map(changed));
            case Command.PutSchedule c ->
                    new Command.PutSchedule(
                            c.at(),
                            c.schedule(),
                            c.nextAt(),
                            c.by(),
                            c.idempotencyKey().map(changed));
            case ServiceCommand.PutService c ->
                    ServiceCommandPutServiceBuilder.builder(c)
                            .idempotencyKey(c.idempotencyKey().map(changed))
                            .build();
            default -> command;
        };
    }
}
