package io.stoker.api.job;

import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;

@Doc("The jobs that a pending job waits for.")
@RequestBody
@SchemaName("Dependencies")
public record DependenciesRequest(
        @Doc("such as `afterok:12`; empty for none") @AnyOf({String.class, DependencyList.class})
                Object dependencies) {}
