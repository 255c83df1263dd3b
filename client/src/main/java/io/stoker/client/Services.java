package io.stoker.client;

import io.stoker.api.service.InferenceService;
import io.stoker.api.service.ServiceEndpoint;
import io.stoker.api.service.ServiceRollback;
import io.stoker.api.service.ServiceScale;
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

    /// Removes a service. Its replicas finish their open requests first.
    public Reply<InferenceService> delete(String name) {
        return remove(name);
    }
}
