package io.stoker.model;

import java.util.List;
import java.util.Optional;

/// Commands about [Service]s. They need [FeatureLevel#SERVICES].
public sealed interface ServiceCommand extends Command {
    String name();

    /// Creates or changes a service; another template starts a rollout.
    record PutService(long at, ServiceSpec spec, String by, Optional<IdempotencyKey> idempotencyKey)
            implements ServiceCommand {
        @Override
        public String name() {
            return spec.name();
        }
    }

    /// Changes the bounds of the number of replicas.
    record ScaleService(long at, String name, int min, int max, String by)
            implements ServiceCommand {}

    /// Rolls an earlier template out again.
    ///
    /// @param revision 0 for the one before the present
    record RollbackService(long at, String name, int revision, String by)
            implements ServiceCommand {}

    /// Removes a service and cancels its replicas.
    record DeleteService(long at, String name, String by) implements ServiceCommand {}

    /// An autoscaler's decision.
    record SetDesiredReplicas(
            long at, String name, int replicas, Service.Trigger trigger, String reason)
            implements ServiceCommand {}

    /// Adds a finished bin to a service's [LoadHistory].
    record RecordLoad(long at, String name, LoadHistory.Bin bin) implements ServiceCommand {}

    /// The leader's next step for a service. Refused unless the service still has this version.
    ///
    /// @param additions replicas of the status's target revision to submit
    /// @param stops replicas whose jobs end
    /// @param summary what changed, for the event
    record UpdateReplicas(
            long at,
            String name,
            long version,
            ServiceStatus status,
            Additions additions,
            List<Stop> stops,
            String summary)
            implements ServiceCommand {
        public UpdateReplicas {
            stops = List.copyOf(stops);
        }
    }

    /// @param avoidNodes nodes that they take only when no other has room
    record Additions(int count, List<Integer> avoidNodes) {
        public static final Additions NONE = new Additions(0, List.of());

        public Additions {
            avoidNodes = List.copyOf(avoidNodes);
        }
    }

    /// @param failed whether the job ends as failed instead of cancelled
    record Stop(long jobId, boolean failed, String reason) {}
}
