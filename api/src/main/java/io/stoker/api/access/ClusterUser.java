package io.stoker.api.access;

import io.stoker.api.schema.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("A user and what they use.")
public record ClusterUser(
        String apiVersion,
        String kind,
        String name,
        boolean disabled,
        @Nullable String disabledBy,
        @Doc("the highest of their tokens; null without one") @Nullable String role,
        @Doc("as last seen") List<String> groups,
        @Doc("of which they are a member") List<String> queues,
        String defaultQueue,
        int running,
        long pending,
        long heldGpuMilli,
        int services,
        int schedules,
        int tokens) {}
