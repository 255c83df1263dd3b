package io.stoker.api.result;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.SchemaName;
import java.util.List;

@Doc("A named result and its versions.")
@SchemaName("Result")
public record ResultVersions(
        String apiVersion,
        String kind,
        String name,
        String owner,
        @Doc("users, and queues after `queue:`") List<String> sharedWith,
        @Doc("how many it has") int versionCount,
        @Doc("the newest first; in a list, only the one that its name alone means")
                List<ResultVersion> versions) {}
