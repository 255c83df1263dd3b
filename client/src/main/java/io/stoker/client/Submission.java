package io.stoker.client;

import io.stoker.client.wire.ServerClient;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.Trees;

/// A job file to send.
///
/// @param text YAML or JSON
/// @param user the job's user where the file names none; blank for the caller
/// @param dryRun whether the file is only checked
/// @param key the idempotency key: two submissions with one key make one job
public record Submission(String text, String user, boolean dryRun, String key) {
    /// A file to submit once, as the caller.
    public Submission(String text) {
        this(text, "", false, ServerClient.newKey());
    }

    ServerClient.Reply send(Endpoint endpoint) {
        Query query =
                Query.NONE
                        .with("user", user.isBlank() ? null : user)
                        .with("dryRun", dryRun ? "true" : null);
        String type = Trees.formatOf(text) == Format.JSON ? "application/json" : "application/yaml";
        return endpoint.server().call("POST", endpoint.with(query).path(), type, text, key);
    }
}
