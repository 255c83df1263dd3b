package io.stoker.server.api.job;

import io.stoker.model.InputRules;
import io.stoker.model.InputRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.VersionName;
import io.stoker.model.command.Command;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.files.JobFiles;
import io.stoker.model.result.NamedInputs;
import io.stoker.model.result.NamedResult;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceSpec;
import io.stoker.protocol.files.UploadStore;
import io.stoker.server.http.AdmittedCommand;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;

/// Gives a service to another user as a new revision, with what that user needs to run it. Only who
/// may submit as that user can do so, because the replicas then read her secrets.
record ServiceHandover(Asking asking, Optional<UploadStore> uploads) {

    /// {@return warnings}
    List<String> run(Service service, String user, String by) {
        Views views = asking.controller().views();
        JobSpec before = service.spec().template().job();
        if (user.equals(service.owner()) && user.equals(before.user())) {
            return List.of();
        }
        // By the rules of revisions, these two would run it without owning it.
        if (!user.equals(service.owner()) && (user.equals(by) || user.equals(before.user()))) {
            throw refused(
                    "user: expected another one than you or the user of the newest revision, found "
                            + user);
        }
        JobSpec after = before.withUser(user);
        Function<String, Optional<NamedResult>> results =
                id -> views.resource(NamedResult.KIND, id, NamedResult.class);
        var closed = new ArrayList<VersionName>();
        for (InputRules.Named input : InputRules.of(after).named()) {
            if (NamedInputs.refusal(input, after, results).orElse(null) instanceof String why) {
                if (!input.version().owner().equals(before.user())
                        || NamedInputs.refusal(input, before, results).isPresent()) {
                    throw refused(why);
                }
                closed.add(input.version());
            }
        }
        // Nothing is shared with a user who could not get the service.
        asking.dryRun(
                put(
                        service,
                        InputRulesBuilder.builder(InputRules.of(after))
                                .named(List.of())
                                .build()
                                .applyTo(after),
                        by));
        JobFiles.upload(before).ifPresent(id -> copy(new UploadStore.Key(before.user(), id), user));
        for (VersionName name : closed) {
            asking.ask(at ->
                    new NamedResultCommand.ShareResult(
                            at, name.withNumber(0), List.of(user), true));
        }
        asking.ask(put(service, after, by));
        return warnings(before, after, closed, views);
    }

    private static LongFunction<Command> put(Service service, JobSpec job, String by) {
        ServiceSpec spec = service.spec().withTemplate(service.spec().template().withJob(job));
        return at -> new ServiceCommand.PutService(at, spec, by, Optional.empty(), true);
    }

    private void copy(UploadStore.Key upload, String user) {
        try {
            if (uploads.isPresent()) {
                uploads.get().copy(upload, user);
            }
        } catch (IOException failed) {
            throw refused(
                    "upload: the folder cannot be copied to %s: %s"
                            .formatted(user, failed.getMessage()));
        }
    }

    private static List<String> warnings(
            JobSpec before, JobSpec after, List<VersionName> shared, Views views) {
        var warnings = new ArrayList<>(AdmittedCommand.missingSecrets(views, after));
        shared.forEach(name ->
                warnings.add(
                        "inputs: the result %s is now shared with %s; its owner keeps it"
                                .formatted(name.id(), after.user())));
        if (!after.privateVariables().ofWorkers().isEmpty()) {
            warnings.add(
                    "env: %s can read the private variables of %s in the replicas; replace %s"
                            .formatted(
                                    after.user(),
                                    before.user(),
                                    String.join(
                                            ", ", after.privateVariables().ofWorkers().names())));
        }
        return warnings;
    }

    private static ProblemException refused(String why) {
        return new ProblemException(Problem.of(ProblemCode.INVALID_FIELD, why));
    }
}
