package io.stoker.api.policy;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("A cluster's settings, as `stoker export` prints them. A request may leave out any section.")
@RequestBody
public record Lab(
        @Nullable String apiVersion,
        @Doc(
                        "`Lab`. A request may also be a `Queue`, `Reservation` or `NodePool` as the API shows it")
                String kind,
        @Nullable Map<String, Object> policy,
        @Doc("by name") @Nullable Map<String, Object> queues,
        @Doc("by name") @Nullable Map<String, Object> prices,
        @Doc("by name") @Nullable Map<String, Object> pools,
        @Doc("by name") @Nullable Map<String, Object> reservations) {}
