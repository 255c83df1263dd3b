package io.stoker.model.command;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.service.HeldName;
import io.stoker.model.service.LoadHistory;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.service.ServiceStatus;
import java.util.List;
import java.util.Optional;

/// Commands about [Service]s.
public sealed interface ServiceCommand extends Command {
    String name();

    /// Creates or changes a service; another template starts a rollout.
    ///
    /// @param takesHeldNames whether it may take another user's [HeldName]
    @RecordBuilder
    record PutService(
            long at,
            ServiceSpec spec,
            String by,
            Optional<IdempotencyKey> idempotencyKey,
            boolean takesHeldNames)
            implements ServiceCommand {
        /// The subjects of its outcome.
        public static final long CREATED = 0;

        public static final long CHANGED = 1;
        public static final long UNCHANGED = 2;

        public PutService(
                long at, ServiceSpec spec, String by, Optional<IdempotencyKey> idempotencyKey) {
            this(at, spec, by, idempotencyKey, false);
        }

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

    /// Replaces all replicas by the rules of a rollout.
    record RestartService(long at, String name, String by) implements ServiceCommand {}

    /// Sets the share of requests of the revision that is being rolled out.
    ///
    /// @param percent 1 to 99, [#ABORT] or [#PROMOTE]
    record SetCanary(long at, String name, int percent, String by) implements ServiceCommand {
        public static final int ABORT = 0;
        public static final int PROMOTE = 100;

        public SetCanary {
            if (percent < ABORT || percent > PROMOTE) {
                throw new IllegalArgumentException("percent: expected 0 to 100, found " + percent);
            }
        }
    }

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
    /// @param additions replicas to submit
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
    /// @param stable whether they run the stable revision, beside a canary, instead of the target
    record Additions(int count, List<Integer> avoidNodes, boolean stable) {
        public static final Additions NONE = new Additions(0, List.of(), false);

        public Additions {
            avoidNodes = List.copyOf(avoidNodes);
        }
    }

    /// @param failed whether the job ends as failed instead of cancelled
    record Stop(long jobId, boolean failed, String reason) {}
}
