package io.stoker.api.compat;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("The parsed command line of a Slurm command.")
@RequestBody
@SchemaName("SlurmQuestion")
public record SlurmRequest(
        @Doc("by long name, such as `format`") @Nullable Map<String, String> options,
        @Doc("positional arguments") @Nullable List<String> words) {}
