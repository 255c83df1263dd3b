package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.api.job.JobDryRun;
import io.stoker.api.job.Schedule;
import io.stoker.api.job.SubmittedWorkflow;
import io.stoker.api.service.InferenceService;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.CostText;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.AllClusters;
import io.stoker.cli.verb.ClusterOption;
import io.stoker.cli.verb.Destination;
import io.stoker.cli.verb.files.LocalFiles;
import io.stoker.cli.verb.log.LineChoice;
import io.stoker.cli.verb.service.ServiceVerb;
import io.stoker.cli.verb.workflow.WorkflowVerb;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.client.clusters.Choice;
import io.stoker.client.wire.ServerClient;
import io.stoker.model.text.Plural;
import io.stoker.spec.json.Json;
import io.stoker.spec.sbatch.Manner;
import io.stoker.spec.sbatch.SlurmScript;
import io.stoker.spec.text.ShellText;
import io.stoker.spec.text.Umask;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker submit`: hands a job in, from a file or from the command line.
public final class SubmitVerb extends NamedVerb {
    public SubmitVerb() {
        super(
                "submit",
                Group.JOBS,
                "Submit a job: a job file, a batch script, or a command after --.",
                List.of(
                        "stoker submit job.yaml",
                        "stoker submit --gpus 1 --name train -- python3 train.py",
                        "stoker submit job.yaml --workers 8 --priority high --time 2h",
                        "stoker submit job.yaml --dependency afterok:12:13,afterany:14",
                        "stoker submit job.yaml --array 0-99%8",
                        "stoker submit --from 12 -e LR=2   # job 12 again, with one change",
                        "stoker submit workflow.yaml   # a file with `jobs`: all or none",
                        "stoker submit train.sh -- --epochs 3   # a script for Slurm, with its #SBATCH lines",
                        "stoker submit train.sh --explain",
                        "stoker submit job.yaml --cluster any   # where it would start first",
                        "stoker submit job.yaml --dry-run",
                        "id=$(stoker submit job.yaml --parsable); stoker logs $id -f",
                        "cat job.yaml | stoker submit - --wait"));
    }

    @Override
    public boolean takesCommand() {
        return true;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "[FILE]",
                "A job file (YAML or JSON), or a script that begins with #!, with its arguments; - reads standard input.");
        JobRequest.declare(spec);
        Options.text(
                spec,
                "JOB",
                "Repeat a job or task with its code, settings and inputs; other options change them.",
                "--from");
        Options.text(
                spec, "PERCENT", "Share of requests for a service's new revision.", "--canary");
        Options.flag(
                spec, "Wait until the job or workflow ends; exit with its code.", "-W", "--wait");
        Options.flag(spec, "Follow its logs until its end; exit with its code.", "-f", "--follow");
        Options.flag(spec, "Print only the job id.", "--parsable");
        Options.flag(spec, "Validate the job without submitting it.", "--dry-run");
        Options.flag(
                spec,
                "Print the job file that a script becomes, and what became of its options.",
                "--explain");
        Options.flag(
                spec,
                "Leave out options of a script that are unknown or not supported.",
                "--lenient");
        Options.text(
                spec,
                "KEY",
                "Repeated submissions with the same key create only one job.",
                "--idempotency-key");
        Options.outputAndServer(spec);
        ClusterOption.declareTimeout(spec, "any");
    }

    private static boolean waits(Arguments arguments, JobRequest request) {
        boolean waits = arguments.has("-f") || arguments.has("-W");
        // Most jobs are spared the reading of their YAML.
        if (waits && (request.body().contains("schedule") || request.body().contains("Schedule"))) {
            Json job = new SubmittedFile(request.origin(), request.body()).json();
            if (!job.at("schedule").equals(Json.NULL)
                    || !job.at("spec.schedule").equals(Json.NULL)
                    || job.at("kind").text().equals("Schedule")) {
                throw CliFailure.usage(
                        "--wait, --follow: expected a job or workflow, found a schedule, which has nothing to wait for; leave the option out");
            }
        }
        return waits;
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        JobRequest request =
                arguments.has("--from")
                        ? repeated(arguments, session)
                        : request(arguments, session);
        if (arguments.has("--explain")) {
            return ScriptNotes.explain(request, Listing.format(arguments), session);
        }
        OutputFormat format = Listing.format(arguments);
        boolean waits = waits(arguments, request);
        Manner manner = request.script().map(SlurmScript.Job::manner).orElse(Manner.USUAL);
        request.script().ifPresent(script -> ScriptNotes.tell(script, request.origin(), session));
        Destination target =
                Destination.of(arguments, session, () -> request.withoutUpload(session), true);
        StokerClient client = target.client();
        if (manner.testOnly()) {
            return EstimateVerb.estimate(client, request, format, session);
        }
        boolean dry = arguments.has("--dry-run");
        String key = arguments.text("--idempotency-key").orElseGet(ServerClient::newKey);
        Reply<? extends Record> reply = request.submit(target, dry, key, session);
        if (reply.value() instanceof Schedule schedule) {
            printSchedule(arguments, session, schedule, reply);
            return ExitCode.OK;
        }
        if (reply.value() instanceof InferenceService service) {
            return ServiceVerb.submitted(arguments, session, service, reply);
        }
        if (reply.value() instanceof SubmittedWorkflow workflow) {
            if (waits && !dry) {
                return await(arguments, session, client, workflow, reply);
            }
            print(arguments, session, workflow, reply);
            return ExitCode.OK;
        }
        Optional<String> chosen = target.choice().flatMap(Choice::cluster);
        Json json =
                chosen.map(name -> AllClusters.withCluster(name, reply.json()))
                        .orElse(reply.json());
        if (!(reply.value() instanceof Job job)) {
            Listing.printDocument(session, format, json, () -> {});
            session.say("The job is valid. Nothing was submitted.");
            if (reply.value() instanceof JobDryRun checked) {
                CostText.estimate(checked.cost()).ifPresent(session::say);
            }
            return ExitCode.OK;
        }
        String id = Long.toString(job.metadata().id());
        boolean stays = waits || manner.waits();
        // With `any` the key is new, so a replay is this command's own retry.
        boolean replayed = reply.replayed() && chosen.isEmpty();
        if (format.isDocument() && stays) {
            session.say(submitted(job, target, replayed, true));
        } else if (!format.isDocument() && (arguments.has("--parsable") || manner.parsable())) {
            // As sbatch prints it.
            session.out().println(id + chosen.map(name -> ";" + name).orElse(""));
        } else if (!manner.quiet() && format.forPeople()) {
            session.out().println(submitted(job, target, replayed, waits));
        } else if (!manner.quiet() || format.isDocument()) {
            JobColumns.listing(session.ink()).printOne(session, format, json, job);
        }
        session.out().flush();
        return stays ? await(arguments, session, client, id, json) : ExitCode.OK;
    }

    private static int await(
            Arguments arguments, Session session, StokerClient client, String id, Json submitted)
            throws IOException {
        OutputFormat format = Listing.format(arguments);
        var watch = new JobWatch(client, session);
        int code =
                arguments.has("-f")
                        ? new LogFollower(client, session).followNew(id, LineChoice.all(format))
                        : watch.explainedExitCode(watch.awaitEnd(id));
        if (format.isDocument()) {
            Listing.printFinal(
                    arguments, session, Listing.withSubmission(watch.current(id), submitted));
        } else if (arguments.has("-W")
                && !arguments.has("-f")
                && code == ExitCode.OK
                && format.forPeople()
                && !arguments.has("--parsable")) {
            session.say("job %s completed".formatted(id));
        }
        return code;
    }

    private static int await(
            Arguments arguments,
            Session session,
            StokerClient client,
            SubmittedWorkflow workflow,
            Reply<?> reply)
            throws IOException {
        OutputFormat format = Listing.format(arguments);
        // A cluster that is being upgraded makes no run whose end could be shown.
        String run = format.isDocument() ? workflow.metadata().id() : null;
        if (run == null) {
            print(arguments, session, workflow, reply);
            session.out().flush();
        } else {
            session.say(
                    "Submitted workflow %s. Its run is %s."
                            .formatted(workflow.metadata().name(), run));
        }
        var wait =
                new WorkflowWait(
                        client,
                        session,
                        Optional.of(LineChoice.all(format)).filter(_ -> arguments.has("-f")));
        int code = wait.await(workflow);
        if (run != null) {
            Listing.printFinal(
                    arguments, session, Listing.withSubmission(wait.current(run), reply.json()));
        }
        return code;
    }

    private static void print(
            Arguments arguments, Session session, SubmittedWorkflow workflow, Reply<?> reply) {
        OutputFormat format = Listing.format(arguments);
        List<SubmittedWorkflow.Step> jobs = workflow.jobs();

        if (!format.forPeople()) {
            WorkflowVerb.listing().printOne(session, format, reply.json(), workflow);
        } else if (arguments.has("--parsable")) {
            jobs.forEach(job -> session.out().println(Cells.text(job.id())));
        } else if (arguments.has("--dry-run")) {
            session.say("The workflow is valid. Nothing was submitted.");
        } else {
            session.out()
                    .printf(
                            "%s workflow %s: %s.%n",
                            reply.replayed() ? "Already submitted" : "Submitted",
                            workflow.metadata().name(),
                            Plural.of(jobs.size(), "job"));
            for (SubmittedWorkflow.Step job : jobs) {
                String needs = String.join(", ", job.needs().keySet());
                session.out()
                        .printf(
                                "  job %s  %s%s%n",
                                job.id(), job.name(), needs.isEmpty() ? "" : "  needs " + needs);
            }
            if (workflow.metadata().id() instanceof String id) {
                session.out()
                        .println("Its run is %1$s. Show it: stoker workflow %1$s".formatted(id));
            }
        }
    }

    private static void printSchedule(
            Arguments arguments, Session session, Schedule schedule, Reply<?> reply) {
        String name = schedule.metadata().name();
        OutputFormat format = Listing.format(arguments);
        if (!format.forPeople()) {
            ScheduleVerb.listing().printOne(session, format, reply.json(), schedule);
        } else if (arguments.has("--parsable")) {
            session.out().println(name);
        } else {
            String made =
                    arguments.has("--dry-run")
                            ? "Would schedule "
                            : reply.replayed()
                                    ? "Already scheduled "
                                    : reply.status() == 201
                                            ? "Scheduled "
                                            : "Replaced the schedule ";
            session.out().println(made + name + ". " + ScheduleVerb.nextTimes(schedule));
        }
    }

    /// The controller applies the options, and a command or a file of keys, to the earlier job.
    private static JobRequest repeated(Arguments arguments, Session session) {
        if (ClusterOption.value(arguments, session).filter("any"::equals).isPresent()) {
            throw CliFailure.usage(
                    "--from: expected the cluster that has the job, found --cluster any");
        }
        Json from = Json.of(arguments.text("--from").orElseThrow());
        if (!arguments.positionals().isEmpty()) {
            JobRequest file = request(arguments, session);
            if (file.script().isPresent()) {
                throw CliFailure.usage(
                        "--from: expected options, a command or a job file with it, found a script; submit the script alone");
            }
            return JobRequest.ofKeys(
                            new SubmittedFile(file.origin(), file.body()).json().fields(),
                            arguments,
                            session)
                    .with("from", from);
        }
        Map<String, Json> keys = new LinkedHashMap<>(Map.of("from", from));
        if (!arguments.command().isEmpty()) {
            keys.put(
                    "run",
                    new Json.Arr(
                            arguments.command().stream()
                                    .map(word -> Json.of(LocalFiles.argument(word, session)))
                                    .toList()));
        }
        return JobRequest.ofKeys(keys, arguments, session);
    }

    static JobRequest request(Arguments arguments, Session session) {
        List<String> words = arguments.positionals();
        if (words.isEmpty()) {
            if (arguments.command().isEmpty()) {
                throw CliFailure.usage(
                        "expected one job file or a command after --, found neither"
                                + "\n  `stoker submit --help` shows examples.");
            }
            return JobRequest.ofCommand(arguments.command(), arguments, session);
        }
        SubmittedFile file = read(words, session);
        if (file.isSettings()) {
            throw CliFailure.usage(
                    "%1$s: expected a job, found a cluster's settings; run `stoker apply %1$s`"
                            .formatted(file.name()));
        }
        if (file.isScript()) {
            List<String> all = new ArrayList<>(words.subList(1, words.size()));
            all.addAll(arguments.command());
            SlurmScript.Job script =
                    file.script(
                            all,
                            List.of(),
                            "",
                            Umask.addOwn(session.platform().exportable(session.environment())),
                            session.workingDirectory(),
                            arguments.has("--lenient"));
            return JobRequest.ofScript(script, file.name(), arguments, session);
        }
        if (!arguments.command().isEmpty()) {
            throw CliFailure.usage("expected a job file or a command after --, found both");
        }
        if (words.size() > 1) {
            throw CliFailure.usage(
                    "expected one job file, found %s\n  `stoker submit --help` shows examples."
                            .formatted(Plural.of(words.size(), "argument")));
        }
        return JobRequest.ofFile(file, arguments, session);
    }

    /// A word that is no job file may be a program.
    private static SubmittedFile read(List<String> words, Session session) {
        try {
            return SubmittedFile.read(words.getFirst(), session);
        } catch (CliFailure failed) {
            if (words.size() == 1 && words.getFirst().contains(".")) {
                throw failed;
            }
            throw new CliFailure(
                    failed.exitCode(),
                    failed.words() + "\n  Put `--` before a command: -- " + ShellText.line(words));
        }
    }

    private static String submitted(Job job, Destination target, boolean replayed, boolean stays) {
        // %d would load the data of the locale.
        return "%s %s (%s)%s.%s%s"
                .formatted(
                        replayed ? "Already submitted as job" : "Submitted job",
                        job.metadata().id(),
                        job.spec().queue(),
                        target.name().map(name -> " on cluster " + name).orElse(""),
                        stays
                                ? ""
                                : " Follow it: stoker logs %s -f%s"
                                        .formatted(job.metadata().id(), target.flag()),
                        OutlookText.deadline(job.status().deadline()));
    }
}
