package io.stoker.kubernetes;

import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.QueueTemplate;
import io.stoker.model.feature.KubeNodes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The pod template of each queue. The planner learns from labels which nodes each one suits.
public final class Templates {
    private static final int MAX_TEMPLATES = 1_000;

    private final Cache cache;
    private final Map<String, QueueTemplate> byQueue = new TreeMap<>();
    private final Set<Long> waitingJobs = new LinkedHashSet<>();
    private boolean known = true;
    private boolean current = true;

    Templates(Cache cache) {
        this.cache = cache;
    }

    /// A list of templates will follow. No pod is made before it.
    public void expect() {
        known = false;
        current = false;
    }

    /// The watch has failed. No pod is made until the next list, and without any list no job is
    /// placed.
    public void interrupted() {
        if (!known) {
            set(forAll("they cannot be read"));
        }
        current = false;
    }

    private static List<QueueTemplate> forAll(String problem) {
        return List.of(QueueTemplate.unusable("objects", KubeNodes.ALL_QUEUES, problem));
    }

    public void set(List<QueueTemplate> all) {
        byQueue.clear();
        for (QueueTemplate one :
                all.size() <= MAX_TEMPLATES
                        ? all
                        : forAll(
                                "expected at most %d, found %d"
                                        .formatted(MAX_TEMPLATES, all.size()))) {
            byQueue.merge(
                    one.queue(),
                    one,
                    (first, _) ->
                            QueueTemplate.unusable(
                                    one.name(),
                                    one.queue(),
                                    first.name() + " names the same queue; delete one"));
        }
        for (QueueTemplate one : byQueue.values()) {
            if (!one.problem().isEmpty()) {
                cache.effects.warn(
                        "Kubernetes: the jobs of queue %s get no pods: PodTemplate %s: %s"
                                .formatted(one.queue(), one.name(), one.problem()));
            }
        }
        known = true;
        current = true;
        cache.dirtyNodes.addAll(cache.nodes.keySet());
        cache.dirtyJobs.addAll(waitingJobs);
        waitingJobs.clear();
    }

    /// {@return a job's template; empty while it is not certain, and the job is then marked later}
    Optional<QueueTemplate> of(Job job) {
        if (!current) {
            waitingJobs.add(job.id());
            return Optional.empty();
        }
        return Optional.of(first(KubeNodes.lineage(job.spec().queue()).stream()));
    }

    private QueueTemplate first(Stream<String> queues) {
        return queues.flatMap(name -> Stream.ofNullable(byQueue.get(name)))
                .findFirst()
                .orElse(QueueTemplate.NONE);
    }

    /// {@return a node's labels, with one for each queue that differs from the queue above it}
    SortedMap<String, String> labels(KubeNode node, @Nullable Node registered) {
        var labels = new TreeMap<>(node.spec().labels());
        if (!known && registered != null) {
            registered
                    .spec()
                    .labels()
                    .forEach((key, value) -> {
                        if (key.startsWith(KubeNodes.TEMPLATE)) {
                            labels.put(key, value);
                        }
                    });
        }
        byQueue.forEach((queue, template) -> {
            boolean suits = template.suits(node);
            if (suits
                    != first(KubeNodes.lineage(queue).stream().filter(name -> !name.equals(queue)))
                            .suits(node)) {
                labels.put(KubeNodes.TEMPLATE + queue, String.valueOf(suits));
            }
        });
        return labels;
    }
}
