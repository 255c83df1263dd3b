package io.stoker.api.access;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("A key to create.")
@RequestBody
public record ModelKeyRequest(
        @Doc(
                        "models, services with all their models, or `MODEL@SERVICE` for a name that only the engine lists")
                List<String> models,
        @Doc("default the caller; others need an administrator") @Nullable String user,
        @Doc("requests at each gateway, such as `100/minute`") @Nullable String rate,
        @Doc("open requests at each gateway") @Nullable Integer maxOpen,
        @Doc("prompt and completion tokens, such as `5M/day`; without a period, in total")
                @Nullable String tokens,
        @Nullable String note,
        @Doc("a duration, or `never`; default `90d`") @Nullable String expires) {
    /// {@return a key for the caller, without limits}
    public static ModelKeyRequest of(String... models) {
        return new ModelKeyRequest(List.of(models), null, null, null, null, null, null);
    }
}
