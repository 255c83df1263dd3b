package io.stoker.api.job;

import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("The nodes that a waiting job may use.")
@RequestBody
public record NodeSelectorRequest(
        @Doc("as in a job file, up to 524,288 characters; empty for any node")
                @AnyOf({String.class, Map.class})
                Object nodeSelector,
        @Doc("whose own selector is replaced; default: that of the whole job")
                @Nullable String role) {}
