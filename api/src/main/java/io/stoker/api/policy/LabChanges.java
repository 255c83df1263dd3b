package io.stoker.api.policy;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Values;
import java.util.List;

@Doc("The difference between a file of settings and the cluster.")
public record LabChanges(
        String apiVersion,
        String kind,
        @Doc("false for a dry run, and without changes") boolean applied,
        @Doc("who can do less afterwards") List<String> losses,
        List<Change> changes,
        @Doc("what only `prune` removes, and reservations that have ended") List<String> notes) {

    @SchemaName("LabChange")
    public record Change(
            @Values({"create", "change", "delete"}) String action,
            @Values({"policy", "queue", "price", "pool", "reservation"}) String kind,
            @Doc("empty for the policy") String name,
            @Doc("such as `quota: 4 -> 8`") List<String> settings) {}
}
