package io.stoker.server.api.resource;

import io.stoker.server.view.Views;

/// Names of jobs and nodes for replies, also of those that are gone.
public final class Names {
    private Names() {}

    public static String node(Views views, int id) {
        return views.node(id)
                .map(node -> node.spec().name())
                .or(() -> views.formerNodeName(id))
                .orElse("node-" + id);
    }

    /// {@return such as `job 12 (train)`}
    public static String job(Views views, long id) {
        return views.job(id)
                .map(job -> "job %d (%s)".formatted(id, job.spec().name()))
                .orElse("job " + id);
    }
}
