package io.stoker.server.http;

import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.command.JobChanges;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import io.stoker.server.view.Views;
import io.stoker.spec.sbatch.OptionVariables;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// Chooses the [JobQueues] of a job from the queue that it names, and a script's account and QOS.
///
/// @param warn hears of an account that limits nothing
public record QueueChoice(Views views, Consumer<String> warn) {
    public static final String ACCOUNT = "account";
    public static final String QOS = "qos";
    private static final List<String> QUEUE_LABELS = List.of(JobQueues.PARTITION, JobQueues.QOS);

    /// {@return the same as [#bind] for a job whose submitter may have written its labels} A label
    /// stays where a key could have set it. Otherwise it counts as the key `queue`.
    ///
    /// @throws ProblemException when a label names no queue that the caller may use
    public JobSpec submitted(JobSpec written) {
        JobSpec job = written;
        for (String label : QUEUE_LABELS) {
            if (written.labels().get(label) instanceof String queue) {
                job = withLabelChecked(job, label, queue);
            }
        }
        return bind(job);
    }

    /// {@return the same for a job that the site's program has changed} Its queue and priority stay
    /// as the program has set them, unless it names a partition, an account or a QOS.
    JobSpec edited(JobSpec before, JobSpec job) {
        boolean names =
                !job.queue().equals(before.queue()) && isShared(job.queue())
                        || Stream.of(ACCOUNT, QOS, JobQueues.PARTITION, JobQueues.QOS)
                                .anyMatch(label ->
                                        !Objects.equals(
                                                before.labels().get(label),
                                                job.labels().get(label)));
        JobSpec bound = names ? submitted(job) : job;
        return job.priority() == JobQueues.rules(job, views::admission).usualPriority()
                ? bound
                : bound.withPriority(job.priority());
    }

    private JobSpec withLabelChecked(JobSpec job, String label, String queue) {
        boolean partition = label.equals(JobQueues.PARTITION);
        boolean script = job.environment().containsKey(OptionVariables.SUBMIT_DIR);
        boolean fits =
                partition
                        ? !views.isQos(queue)
                                && (isShared(queue) || script && account(job).isPresent())
                        : views.isQos(queue);
        boolean usable = find(queue).isPresent();
        if (fits && usable) {
            return job;
        }
        var labels = new TreeMap<>(job.labels());
        labels.remove(label);
        JobSpec plain = job.withLabels(labels);
        if (queue.equals(job.queue())
                || partition && script && queue.equals(views.defaultPartition())) {
            return plain;
        }
        if (!usable) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.INVALID_FIELD,
                            "labels: %s: expected a queue that you may use, found %s; leave the label out, and name the queue with `queue`"
                                    .formatted(label, queue)));
        }
        warn.accept(
                "labels: %s: %s is no shared %s, so this counts as `queue: %2$s`"
                        .formatted(label, queue, partition ? "partition" : "QOS"));
        JobSpec moved = plain.withQueue(queue);
        return moved.withPriority(priority(job, moved));
    }

    /// {@return the job in the queue that is charged for it} Choosing again changes nothing.
    ///
    /// @throws ProblemException when the cluster has QOS, and not the job's
    public JobSpec bind(JobSpec job) {
        boolean script = job.environment().containsKey(OptionVariables.SUBMIT_DIR);
        String named = script ? partitionOf(job) : job.queue();
        if (!script && !isShared(named) || find(named).isEmpty()) {

            return job;
        }
        String usual = views.defaultQueue(job.user());
        String account =
                (script ? account(job) : Optional.<String>empty())
                        .orElseGet(() -> chargedFor(named, usual));
        var labels = new TreeMap<>(job.labels());
        if (views.isQos(named)) {
            labels.put(JobQueues.QOS, named);
        } else if (!account.equals(named) && (hasNodes(named) || !named.equals(usual))) {
            labels.put(JobQueues.PARTITION, named);
        }
        if (script) {
            qos(job).ifPresent(queue -> labels.put(JobQueues.QOS, queue));
            if (!hasNodes(account) && hasNodes(JobSpec.DEFAULT_QUEUE)) {
                labels.putIfAbsent(JobQueues.PARTITION, views.defaultPartition());
            }
        }
        JobSpec bound = job.withQueue(account).withLabels(labels);
        return bound.equals(job) ? job : bound.withPriority(priority(job, bound));
    }

    private String partitionOf(JobSpec script) {
        return script.queue().equals(JobSpec.DEFAULT_QUEUE)
                ? views.defaultPartition()
                : script.queue();
    }

    /// A priority that the job has not named follows its queues. `--nice` counts from theirs.
    private int priority(JobSpec before, JobSpec bound) {
        QueueAdmission rules = JobQueues.rules(bound, views::admission);
        if (before.priority() == JobQueues.rules(before, views::admission).usualPriority()) {
            return rules.usualPriority();
        }
        boolean nice =
                before.environment().containsKey(OptionVariables.SUBMIT_DIR)
                        && before.priority() < JobSpec.NORMAL_PRIORITY
                        && JobQueues.others(before).isEmpty();
        return nice && rules.priority().isPresent()
                ? Math.max(
                        -JobSpec.MAX_PRIORITY,
                        rules.usualPriority() - JobSpec.NORMAL_PRIORITY + before.priority())
                : before.priority();
    }

    /// {@return for its time, an update that also gives a job the queues which a new job would get}
    ///
    /// @param changes may name another account or QOS; the update's queue is the partition
    public LongFunction<Command> update(
            JobSpec job, Command.UpdateJob update, SortedMap<String, String> changes) {
        try {
            AdmittedCommand.requireVariables(job, JobChanges.apply(job, changes));
        } catch (IllegalArgumentException unfit) {
            // The journal refuses a change that does not fit the job.
        }
        var all = new TreeMap<>(changes);
        boolean moves =
                update.queue().isPresent()
                        || Stream.of(ACCOUNT, QOS)
                                .anyMatch(label -> changes.containsKey(JobChanges.LABEL + label));
        if (!moves) {
            return command(update, update.priority(), update.queue(), all);
        }
        JobSpec changed = JobChanges.apply(job, changes);
        var labels = new TreeMap<>(changed.labels());
        labels.remove(JobQueues.PARTITION);
        if (changes.containsKey(JobChanges.LABEL + QOS)) {
            labels.remove(JobQueues.QOS);
        }
        JobSpec bound =
                bind(
                        changed.withLabels(labels)
                                .withQueue(update.queue().orElse(JobQueues.partition(job))));
        for (String label : QUEUE_LABELS) {
            if (!Objects.equals(job.labels().get(label), bound.labels().get(label))) {
                all.put(JobChanges.LABEL + label, bound.labels().getOrDefault(label, ""));
            }
        }
        boolean follows =
                !all.isEmpty()
                        && update.priority().isEmpty()
                        && job.priority() == JobQueues.rules(job, views::admission).usualPriority();
        OptionalInt priority =
                follows
                        ? OptionalInt.of(JobQueues.rules(bound, views::admission).usualPriority())
                        : update.priority();
        return command(update, priority, Optional.of(bound.queue()), all);
    }

    /// The function runs on another thread, which cannot read the caller's views.
    private static LongFunction<Command> command(
            Command.UpdateJob given,
            OptionalInt priority,
            Optional<String> queue,
            SortedMap<String, String> changes) {
        return at -> {
            var update =
                    new Command.UpdateJob(
                            at, given.jobId(), given.limitMillis(), priority, queue, given.by());
            return changes.isEmpty() ? update : new Command.AmendJob(update, changes);
        };
    }

    /// {@return whether a queue is a partition or a QOS, and so charges the user's own queue}
    private boolean isShared(String queue) {
        return views.isQos(queue)
                || hasNodes(queue)
                        && find(queue)
                                .filter(one ->
                                        !one.hasQuota()
                                                && views.bindingUses(one.name()).stream()
                                                        .noneMatch(use ->
                                                                QueueSettings.hasBudget(
                                                                        use.queue())))
                                .isPresent();
    }

    private String chargedFor(String named, String usual) {
        boolean hasAccount = !usual.equals(JobSpec.DEFAULT_QUEUE) && !hasNodes(usual);
        return views.isQos(named) || hasAccount && isShared(named) ? usual : named;
    }

    /// An account is a queue's path, or its last part where only one queue ends in that.
    private Optional<String> account(JobSpec job) {
        String name = job.labels().getOrDefault(ACCOUNT, "");
        if (name.isEmpty()) {
            return Optional.empty();
        }
        List<String> found =
                views.queues().stream()
                        .map(QueueSpec::name)
                        .filter(queue ->
                                !views.isQos(queue)
                                        && (queue.equalsIgnoreCase(name)
                                                || queue.substring(queue.lastIndexOf('/') + 1)
                                                        .equalsIgnoreCase(name)))
                        .toList();
        Optional<String> queue =
                Stream.of(hasNodes(name) ? JobQueues.ACCOUNT_PREFIX + name : name, name)
                        .filter(found::contains)
                        .findFirst()
                        .or(() -> found.stream().findFirst().filter(_ -> found.size() == 1));
        if (queue.isEmpty() && views.queues().size() > 1) {
            warn.accept(
                    "--account: %s is the name of %s, so it only labels the job; `stoker queues` lists the accounts"
                            .formatted(name, found.isEmpty() ? "no queue" : "several queues"));
        }
        return queue;
    }

    private Optional<String> qos(JobSpec job) {
        String name = job.labels().getOrDefault(QOS, "normal");
        List<String> known =
                views.queues().stream().map(QueueSpec::name).filter(views::isQos).toList();
        Optional<String> queue =
                known.stream().filter((JobQueues.QOS_PREFIX + name)::equalsIgnoreCase).findFirst();
        if (queue.isEmpty() && !name.equals("normal")) {
            if (!known.isEmpty()) {
                throw new ProblemException(
                        Problem.of(
                                ProblemCode.INVALID_FIELD,
                                "--qos: Invalid qos specification %s; expected one of %s"
                                        .formatted(
                                                name,
                                                String.join(", ", known)
                                                        .replace(JobQueues.QOS_PREFIX, ""))));
            }
            if (views.queues().size() > 1) {
                warn.accept("--qos: no QOS is defined, so %s only labels the job".formatted(name));
            }
        }
        // The default QOS must not replace one that the job has already.
        return queue.filter(_ ->
                job.labels().containsKey(QOS)
                        || !job.labels().containsKey(JobQueues.QOS) && !views.isQos(job.queue()));
    }

    private boolean hasNodes(String queue) {
        return !views.admission(queue).nodes().isEmpty();
    }

    private Optional<QueueSpec> find(String queue) {
        return views.queues().stream().filter(one -> one.name().equals(queue)).findAny();
    }
}
