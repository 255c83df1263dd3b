package io.stoker.client;

import io.stoker.api.CancelRequest;
import io.stoker.api.RequeueRequest;
import io.stoker.api.job.SubmittedWorkflow;

/// The runs of workflows. [Jobs#submit] creates one from a file with `jobs`.
public final class Workflows extends Resources<SubmittedWorkflow> {
    Workflows(Endpoint collection) {
        super(collection, SubmittedWorkflow.class);
    }

    /// @param user whose newest run a name means, on a cluster without tokens
    public Reply<SubmittedWorkflow> find(String idOrName, String user) {
        return collection()
                .at(idOrName)
                .with(Query.NONE.with("user", user))
                .get(SubmittedWorkflow.class);
    }

    public Reply<SubmittedWorkflow> cancel(String id, CancelRequest request) {
        return action(id, "cancel", request);
    }

    public Reply<SubmittedWorkflow> requeue(String id, RequeueRequest request) {
        return action(id, "requeue", request);
    }
}
