package io.stoker.control.state;

import io.stoker.control.bounds.Invariant;
import io.stoker.model.Service;
import io.stoker.model.ServiceEvent;

/// Services by name.
public final class ServiceTable extends ResourceTable<String, Service> {
    ServiceTable() {
        super(Service.class, Service.KIND);
    }

    @Override
    String key(String id) {
        return id;
    }

    void evolve(ClusterState state, ServiceEvent event) {
        switch (event) {
            case ServiceEvent.ServiceChanged e -> store(state, e.service());
            case ServiceEvent.ServiceDeleted e -> remove(e.service().name());
            case ServiceEvent.ReplicasAdded e -> {
                store(state, e.service());
                for (long id : e.jobIds()) {
                    Job job = Invariant.present(state.jobs.get(id), "replica %d has no job", id, 0);
                    state.pending.remove(id);
                    job.avoidNodes = e.avoidNodes();
                    Evolver.reindex(state, job);
                }
            }
        }
    }
}
