package io.stoker.server.admit;

import io.stoker.model.JobSpec;
import io.stoker.model.command.CarriedJobs;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceSpec;
import io.stoker.server.access.Identity;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// One job that the program is asked about.
///
/// @param replicas the maximum of a service
/// @param before the job that an update changes
record Question(Action action, Kind kind, JobSpec job, int replicas, Optional<JobSpec> before) {
    enum Action {
        SUBMIT,
        UPDATE
    }

    enum Kind {
        JOB,
        WORKFLOW,
        SCHEDULE,
        SERVICE,
        PODS
    }

    /// {@return one for each job that a command carries}
    static List<Question> carried(Action action, Command command) {
        Kind kind =
                switch (command) {
                    case Command.SubmitWorkflow _ -> Kind.WORKFLOW;
                    case Command.PutSchedule _ -> Kind.SCHEDULE;
                    case ServiceCommand _ -> Kind.SERVICE;
                    default -> Kind.JOB;
                };
        var questions = new ArrayList<Question>();
        for (JobSpec job : CarriedJobs.of(command)) {
            Optional<ServiceSpec> service = CarriedJobs.serviceAt(command, questions.size());
            questions.add(
                    new Question(
                            action,
                            service.isPresent() ? Kind.SERVICE : kind,
                            job,
                            service.map(one -> one.scaling().max()).orElse(0),
                            Optional.empty()));
        }
        return questions;
    }

    /// {@return those of a command that cannot take a changed job}
    static List<Question> fixed(Command command, Views views) {
        return switch (command) {
            case Command.PutSchedule c when onlyPauses(c.schedule(), views) -> List.of();
            case ChangeSettings c when c.kind() == ChangeSettings.Kind.SERVICE ->
                    service(views, c.name(), spec -> scaled(spec, maxOf(c, spec)));
            case ServiceCommand.ScaleService c ->
                    service(views, c.name(), spec -> scaled(spec, c.max()));
            case ServiceCommand.RollbackService c ->
                    views.service(c.name()).stream()
                            .flatMap(known -> rollback(known, c.revision()).stream())
                            .toList();
            default -> carried(Action.UPDATE, command);
        };
    }

    private static boolean onlyPauses(ScheduleSpec schedule, Views views) {
        return views.schedules().stream()
                .anyMatch(one -> one.spec().withPaused(true).equals(schedule));
    }

    private static int maxOf(ChangeSettings change, ServiceSpec spec) {
        return Math.max(
                Integer.parseInt(change.values().getOrDefault("min", "0")),
                Integer.parseInt(change.values().getOrDefault("max", "" + spec.scaling().max())));
    }

    private static List<Question> service(
            Views views, String name, Function<ServiceSpec, Question> question) {
        return views.service(name).map(Service::spec).map(question).stream().toList();
    }

    private static Question scaled(ServiceSpec spec, int replicas) {
        return new Question(
                Action.UPDATE, Kind.SERVICE, spec.template().job(), replicas, Optional.empty());
    }

    private static Optional<Question> rollback(Service service, int number) {
        ServiceSpec spec = service.spec();
        return service.revision(number == 0 ? service.previous() : number)
                .map(old -> scaled(spec.withTemplate(old.template()), spec.scaling().max()));
    }

    /// A job that names nobody belongs to its submitter.
    Question ownedBy(String caller) {
        return job.user().equals(Identity.NOBODY) && !caller.isEmpty() && action == Action.SUBMIT
                ? about(job.withUser(caller))
                : this;
    }

    Question about(JobSpec other) {
        return new Question(action, kind, other, replicas, before);
    }
}
