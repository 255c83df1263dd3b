package io.stoker.server.slurm;

import io.stoker.model.DependencyRules;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.feature.NoRequeue;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.text.HostList;
import io.stoker.server.port.JobSignals;
import io.stoker.server.port.ScriptCommands.Question;
import io.stoker.server.port.ScriptCommands.Reply.Answer;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.Mark;
import io.stoker.spec.document.Tree;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.sbatch.SlurmScript;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// `scontrol`: shows jobs, nodes, partitions and reservations, and changes the asker's own jobs.
record Scontrol(Views views, long now, Question question, JobActions actions) {
    private static final List<String> VERBS =
            List.of("show", "requeue", "requeuehold", "hold", "uhold", "release", "update", "ping");
    private static final List<String> ENTITIES =
            List.of(
                    "jobs",
                    "jobid",
                    "nodes",
                    "partitions",
                    "reservations",
                    "hostnames",
                    "hostlist",
                    "hostlistsorted",
                    "config",
                    "licenses",
                    "topology");

    /// They change nothing about how a job runs, so a script goes on without them.
    private static final List<String> ANNOTATIONS =
            List.of("admincomment", "mailuser", "mailtype", "timemin");

    Answer answer() {
        List<String> words = question.words();
        String verb = keyword(question, words.isEmpty() ? "" : words.getFirst(), VERBS, "keyword");
        List<String> rest = words.subList(1, words.size());
        if (rest.isEmpty() && !verb.equals("ping")) {
            throw new SlurmError("too few arguments for keyword:" + verb);
        }
        return switch (verb) {
            case "ping" -> new Answer(0, "Slurmctld(primary) at stoker is UP\n", "");
            case "show" -> show(rest);
            case "update" -> update(rest);
            case "hold", "uhold" -> actions.together(ids(rest)).changeOwn(this::hold).answer();
            case "release" ->
                    actions.together(ids(rest))
                            .changeOwn(job -> new Command.ReleaseJob(0, job.id(), question.user()))
                            .answer();
            default -> requeue(actions.together(ids(rest)), verb.equals("requeuehold"));
        };
    }

    private static List<String> ids(List<String> words) {
        return JobIds.split(words).stream()
                .map(id -> id.replaceFirst("(?i)^job(id)?=", ""))
                .toList();
    }

    /// Keywords may be shortened, in any letter case.
    static String keyword(Question question, String word, List<String> known, String what) {
        String lower = word.toLowerCase(Locale.ROOT);
        return known.stream()
                .filter(one -> !lower.isEmpty() && one.startsWith(lower))
                .findFirst()
                .orElseThrow(() ->
                        new SlurmError(
                                "invalid %s: %s\n%s: note: here are %s"
                                        .formatted(
                                                what,
                                                word,
                                                question.command(),
                                                String.join(", ", known))));
    }

    private Command hold(JobImage job) {
        return new Command.HoldJob(0, job.id(), question.user());
    }

    private Answer requeue(JobActions.Together jobs, boolean held) {
        Set<Long> restarted = new HashSet<>();
        // Arrays that run, and jobs that end meanwhile.
        Set<Long> reopenedLater = new HashSet<>();
        jobs.propose(
                        job -> {
                            actions.requireOwn(job);
                            if (NoRequeue.of(job.spec())) {
                                throw new SlurmError("Requested operation is presently disabled");
                            }
                            reopenedLater.remove(job.id());
                            if (job.state().terminal()) {
                                return Optional.of(reopen(job, held));
                            }
                            if (job.tasks().isPresent()) {
                                reopenedLater.add(job.id());
                            }
                            restarted.add(job.id());
                            actions.running(job)
                                    .forEach(one ->
                                            actions.controller()
                                                    .tell(one.id(), new JobSignals.Requeue()));
                            return Optional.of(
                                    new Command.RequeueJob(
                                            0, job.id(), question.user(), "scontrol"));
                        })
                .forEach((id, why) -> {
                    if (restarted.contains(id)
                            && why instanceof Rejection.WrongState wrong
                            && wrong.state().terminal()) {
                        reopenedLater.add(id);
                    } else {
                        jobs.refuse(id, why);
                    }
                });
        jobs.change(job ->
                Optional.of(reopen(job, held)).filter(_ -> reopenedLater.contains(job.id())));
        return (held ? jobs.changeOwn(this::hold) : jobs).answer();
    }

    private Command reopen(JobImage job, boolean held) {
        return new Command.ReopenJob(
                0, job.id(), held, question.user(), false, ResumeChoice.DEFAULT);
    }

    private Answer update(List<String> words) {
        Map<String, String> pairs = new LinkedHashMap<>();
        List<String> all = new ArrayList<>(words);
        if (all.size() > 1 && all.getFirst().matches("(?i)job(id)?")) {
            all.removeFirst();
            all.set(0, "jobid=" + all.getFirst());
        }
        for (String word : all) {
            String[] pair = word.split("=", 2);
            pairs.put(
                    pair[0].toLowerCase(Locale.ROOT).replaceFirst("^job$", "jobid"),
                    pair.length > 1 ? pair[1] : "");
        }
        String ids = pairs.remove("jobid");
        if (ids == null) {
            throw new IllegalArgumentException(
                    "update: expected JobId=JOB; for nodes use `stoker drain` and `stoker undrain`");
        }
        List<Function<JobImage, Command>> changes = new ArrayList<>();
        var updates = new JobUpdates(now, TimeStyle.of(question).zone());
        StringBuilder notes = new StringBuilder();
        pairs.forEach((key, value) -> {
            if (ANNOTATIONS.contains(key)) {
                notes.append(
                        "scontrol: warning: %s is not changed: a job keeps the one it was submitted with\n"
                                .formatted(key));
            } else if (!updates.take(key, value)) {
                changes.add(change(key, value));
            }
        });
        JobActions.Together jobs =
                actions.together(JobIds.split(List.of(ids)))
                        .change(job -> {
                            if (updates.isEmpty() || !changes.isEmpty()) {
                                actions.requireOwn(job);
                            }
                            return updates.command(job, views, question.user());
                        });
        changes.forEach(jobs::changeOwn);
        Answer answer = jobs.answer();
        updates.warnings.forEach(
                warning -> notes.append("scontrol: warning: ").append(warning).append('\n'));
        return new Answer(answer.code(), "", notes + answer.errors(), answer.submitted());
    }

    private Function<JobImage, Command> change(String key, String value) {
        String by = question.user();
        if (key.equals("dependency")) {
            DependencyRules rules = dependencies(value);
            return job -> new Command.SetDependencies(0, job.id(), rules, by);
        }
        if (!key.equals("priority")) {
            throw new IllegalArgumentException(
                    "update: expected one of %s, found %s; for anything else, submit the job again"
                            .formatted(JobUpdates.KEYS, key));
        }
        return this::hold;
    }

    private DependencyRules dependencies(String text) {
        Mark mark = new Mark(1, 1);
        Tree value =
                new Tree.Scalar(
                        Tree.Kind.TEXT,
                        text.equals("0") ? "" : SlurmScript.dependencies(text),
                        mark);
        List<FileProblem> problems = new ArrayList<>();
        Fields fields =
                Fields.ofFile(
                        new Tree.Entries(
                                List.of(new Tree.Entry("dependencies", mark, value)), mark),
                        problems);
        DependencyRules rules = JobFile.dependencies(fields, views::jobNamed);
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException("Dependency: " + problems.getFirst().message());
        }
        return rules;
    }

    private Answer show(List<String> words) {
        String[] first = words.getFirst().split("=", 2);
        String entity =
                keyword(
                        question,
                        first[0].replaceFirst("(?i)(?<=node|partition|reservation)name$", ""),
                        ENTITIES,
                        "entity");
        String names =
                String.join(
                        ",", first.length > 1 ? List.of(first[1]) : words.subList(1, words.size()));
        return show(entity, names);
    }

    private Answer show(String entity, String names) {
        var records = new ClusterRecords(views, question.user(), TimeStyle.of(question));
        var json = new ClusterJson(views, question.user());
        List<String> listed = JobIds.split(List.of(names));
        return switch (entity) {
            case "jobs", "jobid" ->
                    records(
                            "Job",
                            List.of(),
                            jobs(listed),
                            SlurmWords::id,
                            new JobRecord(views, now, records.style())::lines,
                            new JobJson(views, now)::queued);
            case "nodes" -> nodes(HostList.names(names), records, json);
            case "partitions" ->
                    records(
                            "Partition",
                            listed,
                            listed.isEmpty() ? NodeWords.partitions(views) : views.queues(),
                            QueueSpec::name,
                            records::partition,
                            json::partition);
            case "reservations" ->
                    records(
                            "Reservation",
                            listed,
                            views.reservations(),
                            one -> one.spec().name(),
                            records::reservation,
                            json::reservation);
            case "licenses" -> plain("No licenses configured in Slurm.\n");
            case "topology" -> plain(records.topology());
            case "config" -> plain(records.config(now));
            case String _ when names.isEmpty() ->
                    throw new IllegalArgumentException("host list is empty");
            case "hostnames" -> plain(String.join("\n", HostList.names(names)) + "\n");
            case "hostlistsorted" ->
                    plain(
                            HostList.of(
                                            HostList.names(names).stream()
                                                    .sorted(
                                                            Comparator.comparing(
                                                                    LineFormat::sortKey))
                                                    .toList())
                                    + "\n");
            default -> plain(HostList.of(HostList.names(names)) + "\n");
        };
    }

    /// A job names its first node by its address where the name does not resolve.
    private Answer nodes(List<String> names, ClusterRecords records, ClusterJson json) {
        Function<NodeImage, List<String>> partitions = NodeWords.partitionsOf(views);
        return records(
                "Node",
                names,
                views.nodes(),
                node ->
                        names.contains(node.spec().address())
                                        && views.nodeByName(node.spec().address()).isEmpty()
                                ? node.spec().address()
                                : node.spec().name(),
                node -> records.node(node, partitions.apply(node)),
                node -> json.node(node, partitions.apply(node)));
    }

    private Answer plain(String text) {
        if (question.options().containsKey("json")) {
            throw new IllegalArgumentException(
                    "--json: expected jobs, nodes, partitions or reservations; leave it out");
        }
        return new Answer(0, text, "");
    }

    private List<JobImage> jobs(List<String> ids) {
        if (ids.isEmpty()) {
            return views.jobs().stream()
                    .filter(job -> !JobLines.forgotten(job, now) && SlurmWords.stillOne(job))
                    .toList();
        }
        List<JobImage> jobs = new JobIds(views).rows(ids);
        if (jobs.isEmpty()) {
            throw SlurmError.notLoaded();
        }
        return jobs;
    }

    private <T> Answer records(
            String kind,
            List<String> names,
            Collection<T> all,
            Function<T, String> name,
            Function<T, List<String>> lines,
            Function<T, JsonTree> json) {
        List<T> found =
                all.stream()
                        .filter(one -> names.isEmpty() || names.contains(name.apply(one)))
                        .toList();
        String plural = kind.toLowerCase(Locale.ROOT) + "s";
        if (found.isEmpty() && !names.isEmpty()) {
            // Slurm says this on standard output.
            return new Answer(
                    1,
                    SlurmWords.printable(kind + " " + String.join(",", names)) + " not found\n",
                    "");
        }
        if (question.options().containsKey("json")) {
            return new Answer(
                    0, JsonTree.document(question, now, plural, found.stream().map(json)), "");
        }
        StringBuilder text =
                new StringBuilder(found.isEmpty() ? "No " + plural + " in the system\n" : "");
        found.forEach(one -> ColumnTable.withRoom(text).append(text(lines.apply(one))));
        return plain(text.toString());
    }

    private String text(List<String> lines) {
        boolean oneLine = question.options().containsKey("oneliner");
        return lines.stream()
                .map(SlurmWords::printable)
                .collect(Collectors.joining(oneLine ? " " : "\n   ", "", oneLine ? "\n" : "\n\n"));
    }
}
