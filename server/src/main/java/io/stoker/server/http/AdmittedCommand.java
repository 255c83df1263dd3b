package io.stoker.server.http;

import io.stoker.control.Outcome;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.PrivateVariables;
import io.stoker.model.access.UserSecret;
import io.stoker.model.command.CarriedJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.ReservedNames;
import io.stoker.model.feature.ShellTexts;
import io.stoker.model.interactive.Notification;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.result.NamedInputs;
import io.stoker.model.result.NamedResult;
import io.stoker.server.port.Controller;
import io.stoker.server.port.SiteAdmission;
import io.stoker.server.secret.PrivateNames;
import io.stoker.server.secret.VariableCipher;
import io.stoker.server.view.Views;
import io.stoker.spec.text.BashVariables;
import io.stoker.spec.text.WorkerVariables;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/// A command whose jobs have passed the checks that need this controller's settings or history.
/// Every way to submit goes through it; `JobAdmission` has the checks that need the state.
public final class AdmittedCommand {
    /// May change the job, add a warning, or throw a [ProblemException].
    private interface Check {
        JobSpec apply(AdmittedCommand command, JobSpec job);
    }

    private static final List<Check> CHECKS =
            List.of(
                    AdmittedCommand::webhook,
                    AdmittedCommand::notifyCommand,
                    AdmittedCommand::reservedNames,
                    AdmittedCommand::missingSecrets,
                    AdmittedCommand::shellText,
                    AdmittedCommand::variables,
                    AdmittedCommand::queues,
                    AdmittedCommand::oldDependencies,
                    AdmittedCommand::namedInputs,
                    AdmittedCommand::privateVariables,
                    AdmittedCommand::privateWebhook);
    private static final int MAX_WARNINGS = 20;

    /// A key that expires within this time does not spare a job the site's program.
    private static final long KEY_MARGIN_MILLIS = 600_000;

    private final Controller controller;
    private final LongFunction<Command> commandAt;
    private final Command submitted;
    private final boolean schedule;
    private final boolean sbatch;
    private final PrivateVariables earlier;

    private final List<JobSpec> jobs = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /// The jobs as the site's program got them; empty until it has changed one.
    private List<JobSpec> asked = List.of();

    private Optional<LongUnaryOperator> mask = Optional.empty();
    private CompletableFuture<List<String>> stateWarnings =
            CompletableFuture.completedFuture(List.of());

    private AdmittedCommand(
            Controller controller, LongFunction<Command> commandAt, boolean sbatch) {
        this.controller = controller;
        this.commandAt = commandAt;
        Command command = commandAt.apply(controller.now());
        this.submitted = command;
        this.schedule = command instanceof Command.PutSchedule;
        this.sbatch = sbatch;
        this.earlier =
                command instanceof ServiceCommand.PutService put
                        ? controller
                                .views()
                                .service(put.spec().name())
                                .map(known -> known.spec().template().job().privateVariables())
                                .orElse(PrivateVariables.NONE)
                        : PrivateVariables.NONE;

        check(CarriedJobs.of(command));
    }

    private void check(List<JobSpec> written) {
        jobs.clear();
        for (JobSpec one : written) {
            JobSpec job = one;
            for (Check check : CHECKS) {
                job = check.apply(this, job);
            }
            jobs.add(job);
        }
    }

    /// The site's program sees the checked jobs, and what it changes is checked again.
    private AdmittedCommand askSite(boolean submits) {
        if (controller.siteAdmission().orElse(null) instanceof SiteAdmission site
                && !(submits && isRepeated())) {
            SiteAdmission.Accepted first = site.submitted(at(controller.now()));
            take(first);
            take(site.confirmed(at(controller.now()), first.jobs()));
        }
        return this;
    }

    private void take(SiteAdmission.Accepted accepted) {
        notes.addAll(accepted.notes());
        warnings.addAll(accepted.warnings());
        if (!accepted.jobs().equals(jobs)) {
            asked = List.copyOf(jobs);
            check(accepted.jobs());
        }
    }

    /// A retry gets its first answer, whatever the program would say now. This also refuses a
    /// caller without the right to submit.
    private boolean isRepeated() {
        SiteAdmission.Checked later = at -> at(at + KEY_MARGIN_MILLIS);
        return Asking.await(controller.dryRun(later)) instanceof Outcome.Replayed;
    }

    /// @throws ProblemException when a job is refused
    public static AdmittedCommand of(Controller controller, LongFunction<Command> commandAt) {
        return new AdmittedCommand(controller, commandAt, false).askSite(true).askState();
    }

    /// The same for `sbatch` inside a job.
    public static AdmittedCommand ofSbatch(Controller controller, LongFunction<Command> commandAt) {
        return new AdmittedCommand(controller, commandAt, true).askSite(true).askState();
    }

    /// {@return the job as it would be submitted; the caller needs no right to submit}
    public static JobSpec preview(Controller controller, JobSpec job) {
        return new AdmittedCommand(controller, at -> submission(at, job), false)
                .askSite(false)
                .firstJob();
    }

    /// Not awaited here, so that a submission waits for the brain's thread only once.
    private AdmittedCommand askState() {
        stateWarnings = controller.warnings(at(controller.now()));
        return this;
    }

    /// {@return the command to propose}
    public SiteAdmission.Checked proposal() {
        return this::at;
    }

    /// Adds variables of Stoker's own to the jobs.
    public AdmittedCommand withVariables(Map<String, String> more) {
        jobs.replaceAll(job -> {
            var variables = new TreeMap<>(job.environment());
            variables.putAll(more);
            return job.withEnvironment(variables);
        });
        return this;
    }

    /// {@return the command for a dry run, which needs no feature level}
    public SiteAdmission.Checked dryRun() {
        return this::at;
    }

    public Command at(long at) {
        Command command = CarriedJobs.with(commandAt.apply(at), jobs);
        return mask.isPresent() ? CarriedJobs.withKeyHash(command, mask.get()) : command;
    }

    /// {@return the first job, with the defaults and the size that it will get}
    public JobSpec firstJob() {
        return Asking.await(controller.withDefaults(jobs.getFirst()));
    }

    public List<String> warnings() {
        return Stream.concat(notes().stream(), warningsWithoutNotes().stream()).toList();
    }

    /// {@return the warnings that `sbatch` shows only at a terminal} Tools' templates often ask for
    /// mail, and some tools take any text on standard error for a failure.
    public List<String> notes() {
        return notes.stream().distinct().toList();
    }

    public List<String> warningsWithoutNotes() {
        return Stream.concat(warnings.stream(), Asking.await(stateWarnings).stream())
                .distinct()
                .limit(MAX_WARNINGS)
                .toList();
    }

    private static Command submission(long at, JobSpec job) {
        return new Command.SubmitJob(at, job, Optional.empty());
    }

    private static void refuse(Optional<String> why) {
        if (why.isPresent()) {
            throw new ProblemException(Problem.of(ProblemCode.INVALID_FIELD, why.get()));
        }
    }

    /// Refuses an update that gives a job variables with which it could not be submitted.
    static void requireVariables(JobSpec before, JobSpec after) {
        if (variablesRefusal(before).isEmpty()) {
            refuse(variablesRefusal(after));
        }
    }

    private static Optional<String> variablesRefusal(JobSpec job) {
        return BashVariables.refusal(job).or(() -> WorkerVariables.refusal(job));
    }

    private JobSpec webhook(JobSpec job) {
        refuse(
                Notification.of(job.environment())
                        .map(Notification::webhook)
                        .filter(url -> !url.isEmpty())
                        .flatMap(controller.notifyRules()::refuses)
                        .map(why -> "notify.webhook: " + why));
        return job;
    }

    private JobSpec notifyCommand(JobSpec job) {
        if (controller.notifyRules().command().isEmpty()
                && Notification.of(job.environment())
                        .filter(Notification::needsCommand)
                        .isPresent()) {
            notes.add(
                    "notify: no mail is sent, because the controller has no notifyCommand; ask an operator to set it");
        }
        return job;
    }

    private JobSpec reservedNames(JobSpec job) {
        if (JobFeature.standsForPods(job)) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.INVALID_FIELD,
                            "executor: pods is reserved for jobs that stand for Kubernetes pods; create the pods in Kubernetes instead"));
        }
        for (String name : job.environment().keySet()) {
            if (name.startsWith(JobSpec.SECRET)
                    && PrivateNames.isReadByController(name.substring(JobSpec.SECRET.length()))) {
                // No check would see its value.
                throw new ProblemException(
                        Problem.of(
                                ProblemCode.INVALID_FIELD,
                                "secrets: %s is a reserved name; write its key, or choose another name"
                                        .formatted(name.substring(JobSpec.SECRET.length()))));
            }
        }
        JobSpec allowed =
                CarriedJobs.serviceAt(submitted, jobs.size()).isPresent()
                        ? ReservedNames.ofTemplate(job, warnings::add)
                        : ReservedNames.ofJob(job, warnings::add);
        warnings.addAll(JobFeature.malformed(allowed));
        return allowed;
    }

    /// Only a warning: a node may have the secret as a file, and the user may still set it.
    private JobSpec missingSecrets(JobSpec job) {
        warnings.addAll(missingSecrets(controller.views(), job));
        return job;
    }

    /// {@return a warning for each secret of the job that its user has not set}
    public static List<String> missingSecrets(Views views, JobSpec job) {
        if (!JobFeature.SECRETS.usedBy(job)) {
            return List.of();
        }
        var warnings = new ArrayList<String>();
        List<String> known =
                views.resources(UserSecret.KIND, UserSecret.class).stream()
                        .filter(secret -> secret.owner().equals(job.user()))
                        .map(UserSecret::name)
                        .toList();
        job.environment()
                .forEach((variable, name) -> {
                    if (variable.startsWith(JobSpec.SECRET) && !known.contains(name)) {
                        warnings.add(
                                "secrets: user %s has no secret %s; run `stoker secret set %2$s`; the job waits for that, unless its node has the secret as a file"
                                        .formatted(job.user(), name));
                    }
                });
        return warnings;
    }

    private JobSpec variables(JobSpec job) {
        refuse(variablesRefusal(job));
        return job;
    }

    private JobSpec shellText(JobSpec job) {
        refuse(
                ShellTexts.fromWindows(job)
                        .map(key ->
                                key
                                        + ": expected text with LF, found Windows line endings (CRLF) or a byte order mark (BOM); convert it with `dos2unix`"));
        return job;
    }

    private JobSpec queues(JobSpec job) {
        var choice = new QueueChoice(controller.views(), warnings::add);
        return asked.isEmpty() ? choice.submitted(job) : choice.edited(asked.get(jobs.size()), job);
    }

    private JobSpec oldDependencies(JobSpec job) {
        return job.withDependencies(
                OldDependencies.resolve(job.dependencies(), controller.views(), controller.now()));
    }

    /// Fixes the versions, except for a schedule, whose runs each get the newest.
    private JobSpec namedInputs(JobSpec job) {
        Function<String, Optional<NamedResult>> results =
                id -> controller.views().resource(NamedResult.KIND, id, NamedResult.class);
        for (InputRules.Named input : InputRules.of(job).named()) {
            Optional<String> refusal = NamedInputs.refusal(input, job, results);
            if (refusal.isPresent()) {
                // Access is refused first, or a job with another's `user` would reveal her results.
                Asking.await(controller.dryRun(commandAt));
            }
            refuse(refusal);
        }
        return schedule ? job : NamedInputs.fixed(job, results);
    }

    /// After the checks that read the environment.
    private JobSpec privateVariables(JobSpec job) {
        List<String> names = PrivateNames.of(job);
        if (names.isEmpty()) {
            return job.withPrivateVariables(job.privateVariables().withValues());
        }
        if (!ClusterFeature.PRIVATE_VARIABLES.isOn(controller.views().featureLevel())) {
            return beforeUpgrade(job, names);
        }
        return encrypted(
                job,
                "env: private variables such as " + names.getFirst(),
                cipher -> cipher.encrypted(job, names, earlier));
    }

    private JobSpec privateWebhook(JobSpec job) {
        Notification asked = Notification.of(job.environment()).orElse(null);
        if (asked == null || asked.webhook().isEmpty()) {
            return job.withPrivateVariables(job.privateVariables().ofWorkers());
        }
        if (asked.isMasked()) {
            if (controller.cipher().flatMap(cipher -> cipher.unmasked(asked, job)).isEmpty()) {
                throw new ProblemException(
                        Problem.of(
                                ProblemCode.INVALID_FIELD,
                                "notify.webhook: expected the whole URL, found %s; write it again"
                                        .formatted(asked.webhook())));
            }
            return job;
        }
        if (!ClusterFeature.PRIVATE_VARIABLES.isOn(controller.views().featureLevel())) {
            warnings.add(
                    "notify.webhook: until all controllers are upgraded, the URL is stored in clear text");
            return job;
        }
        return encrypted(
                job,
                "notify.webhook: the URL",
                cipher -> cipher.withEncryptedWebhook(job, asked, earlier));
    }

    private interface Encryption {
        JobSpec with(VariableCipher cipher) throws IOException;
    }

    private JobSpec encrypted(JobSpec job, String what, Encryption encryption) {
        try {
            VariableCipher cipher =
                    controller
                            .cipher()
                            .orElseThrow(() ->
                                    new IOException(
                                            "this controller keeps no files, and so no key"));
            mask = Optional.of(cipher.mask(job.user()));
            return encryption.with(cipher);
        } catch (IOException noKey) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.NO_ENCRYPTION_KEY,
                            "%s cannot be encrypted: %s".formatted(what, noKey.getMessage())));
        }
    }

    /// Whoever has asked for encryption gets the code that a controller of 0.5.0 would answer.
    private JobSpec beforeUpgrade(JobSpec job, List<String> names) {
        if (!sbatch && !job.privateVariables().isEmpty()) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.UNKNOWN_FIELD,
                            "privateEnv: not supported until all controllers are upgraded; use `secrets`, or wait"));
        }
        List<String> credentials =
                names.stream()
                        .filter(name ->
                                PrivateNames.looksLikeCredential(
                                        name, job.environment().getOrDefault(name, "")))
                        .toList();
        String text = "env: until all controllers are upgraded, variables are stored in clear text";
        if (credentials.isEmpty()) {
            notes.add(text);
        } else {
            warnings.add(text + "; afterwards, rotate " + String.join(", ", credentials));
        }
        return job.withPrivateVariables(PrivateVariables.NONE);
    }
}
