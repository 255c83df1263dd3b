package io.stoker.api.pool;

import io.stoker.api.NamedMetadata;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Nodes that are started when jobs wait for them and stopped when they are idle.")
public record NodePool(
        String apiVersion, String kind, NamedMetadata metadata, Spec spec, Status status) {

    public record Spec(
            int min,
            int max,
            @Doc("as a host list") String nodes,
            @Doc("null unless the caller is an administrator of the whole cluster")
                    @Nullable String resume,
            @Doc("null unless the caller is an administrator of the whole cluster")
                    @Nullable String suspend,
            double idleSeconds,
            double cooldownSeconds,
            double bootTimeoutSeconds,
            double commandTimeoutSeconds,
            @Doc("whether suspended nodes keep their results") boolean disksSurvive) {}

    public record Status(
            int up,
            int resuming,
            @Doc("draining or suspending") int stopping,
            int suspended,
            @Doc("null until it is set or a node has joined") @Nullable Shape shape,
            @Doc("the nodes that are not suspended") List<Member> nodes,
            List<Failure> failures,
            @Doc("the last ten, newest first") List<PoolDecision> decisions) {}

    public record Shape(
            int gpus,
            @Nullable String gpuType,
            @Nullable Double cpus,
            @Nullable Long memoryMib,
            @Doc("whether a node that joined reported it") boolean learned) {}

    public record Member(
            String name,
            @Values({"resuming", "up", "draining", "suspending"}) String phase,
            @Timestamp @Nullable String since) {}

    public record Failure(
            @Values({"resume", "suspend"}) String action,
            @Doc("failures in a row") int count,
            String message,
            @Timestamp @Nullable String retryAt,
            @Doc(
                            "the end of the command's output; null unless the caller is an administrator of the whole cluster")
                    @Nullable String output) {}
}
