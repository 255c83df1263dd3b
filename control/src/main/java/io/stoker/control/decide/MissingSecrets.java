package io.stoker.control.decide;

import io.stoker.control.node.StartRefusals;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.Cause;
import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.WorkerExit;
import io.stoker.model.access.UserSecret;
import io.stoker.model.event.Event;
import io.stoker.model.feature.AutomaticHold;
import io.stoker.model.feature.RefusedNodes;
import io.stoker.model.level.ClusterFeature;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Holds a job that the nodes refuse for a secret, until its user sets one that it names. Only a
/// node can tell that a secret is missing, because it may have one as a file.
final class MissingSecrets {
    private MissingSecrets() {}

    /// A service replaces its failed replicas itself.
    static boolean explains(ClusterState state, Job job, WorkerExit exit) {
        return exit.refused()
                && exit.code() == UserSecret.MISSING_CODE
                && job.spec().kind() != JobKind.SERVICE
                && state.has(ClusterFeature.SECRET_HOLDS);
    }

    /// Adds the way back into the queue, which uses no retry.
    static void await(ClusterState state, Job job, List<Event> events) {
        if (!RefusedNodes.of(job.spec()).isEmpty()) {
            events.add(StartRefusals.cleared(job));
        }
        events.add(new Event.JobRequeued(job.id(), Cause.REQUEUED, job.retries(), 0, -1));
        // The secret may have been set since the order was sent.
        if (names(job.spec())
                .anyMatch(name ->
                        !state.secrets().containsKey(UserSecret.id(job.spec().user(), name)))) {
            events.add(new Event.JobHeld(job.id(), AutomaticHold.MISSING_SECRET));
        }
    }

    /// {@return the events that release the jobs which may have lacked this secret}
    static List<Event> releases(ClusterState state, UserSecret secret) {
        var events = new TreeMap<Long, Event>();
        state.jobs()
                .forEach(job -> {
                    if (job.heldBy().equals(AutomaticHold.MISSING_SECRET)
                            && !job.state().terminal()
                            && job.spec().user().equals(secret.owner())
                            && names(job.spec()).anyMatch(secret.name()::equals)) {
                        events.put(job.id(), new Event.JobReleased(job.id(), secret.owner()));
                    }
                });
        return List.copyOf(events.values());
    }

    private static Stream<String> names(JobSpec job) {
        return job.environment().entrySet().stream()
                .filter(one -> one.getKey().startsWith(JobSpec.SECRET))
                .map(Map.Entry::getValue);
    }
}
