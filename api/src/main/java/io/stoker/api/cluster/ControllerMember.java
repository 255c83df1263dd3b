package io.stoker.api.cluster;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Values;
import org.jspecify.annotations.Nullable;

@Doc("One controller of the cluster.")
@SchemaName("Controller")
public record ControllerMember(Metadata metadata, Addresses spec, Status status) {

    public record Metadata(String name) {}

    public record Addresses(String http, String raft, String agents) {}

    public record Status(
            @Values({"leader", "follower"}) String role,
            @Doc("whether this reply is its own") boolean answers,
            long entriesBehind,
            @Nullable Double silentSeconds) {}
}
