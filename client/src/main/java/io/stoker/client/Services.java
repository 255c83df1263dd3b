package io.stoker.client;

import io.stoker.api.WaitHeaders;
import io.stoker.api.service.CanaryWeight;
import io.stoker.api.service.InferenceService;
import io.stoker.api.service.ServiceEndpoint;
import io.stoker.api.service.ServiceOwner;
import io.stoker.api.service.ServiceRollback;
import io.stoker.api.service.ServiceScale;
import io.stoker.api.stream.LogChanges;
import org.jspecify.annotations.Nullable;

/// Services by name.
public final class Services extends Resources<InferenceService> {
    Services(Endpoint collection) {
        super(collection, InferenceService.class);
    }

    /// Creates a service from a service file, or starts a rolling update of the one with its name.
    public Reply<InferenceService> submit(Submission file) {
        return Reply.of(file.send(collection()), InferenceService.class);
    }

    /// {@return the replicas that are ready}
    public Items<ServiceEndpoint> discover(String name) {
        return collection().at(name).at("endpoints").page(ServiceEndpoint.class);
    }

    /// {@return which replicas have more to read, once there are any or after at most `millis`}
    public Reply<LogChanges> awaitLogChanges(String name, Query query, long millis) {
        return collection()
                .at(name)
                .at("log-changes")
                .with(query)
                .await(LogChanges.class, WaitHeaders.END, millis);
    }

    /// Fixes the number of replicas, which turns autoscaling off.
    public Reply<InferenceService> scale(String name, int replicas) {
        return scale(name, new ServiceScale(replicas, null, null));
    }

    /// Lets load choose the number of replicas between two bounds.
    public Reply<InferenceService> autoscale(String name, int min, int max) {
        return scale(name, new ServiceScale(null, min, max));
    }

    public Reply<InferenceService> scale(String name, ServiceScale change) {
        return action(name, "scale", change);
    }

    /// @param revision null for the one before the present
    public Reply<InferenceService> rollback(String name, @Nullable Integer revision) {
        return action(name, "rollback", new ServiceRollback(revision));
    }

    /// Replaces all replicas by the rules of a rollout.
    public Reply<InferenceService> restart(String name) {
        return action(name, "restart");
    }

    /// Sets the share of requests that the new revision gets, from 1 to 99 percent.
    public Reply<InferenceService> canary(String name, int percent) {
        return action(name, "canary", new CanaryWeight(percent));
    }

    /// Gives the service to another user. For administrators of the cluster.
    public Reply<InferenceService> handOver(String name, String user) {
        return action(name, "hand-over", new ServiceOwner(user));
    }

    /// Rolls the canary's revision out to all replicas.
    public Reply<InferenceService> promote(String name) {
        return action(name, "promote");
    }

    /// Ends a canary or rollout, and returns to the stable revision.
    public Reply<InferenceService> abort(String name) {
        return action(name, "abort");
    }

    /// Removes a service. Its replicas finish their open requests first.
    public Reply<InferenceService> delete(String name) {
        return remove(name);
    }
}
