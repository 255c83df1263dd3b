package io.stoker.api.result;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import java.util.List;

@Doc("Who gains or loses access to a named result.")
@RequestBody
@SchemaName("ResultShareRequest")
public record ShareRequest(@Doc("1 to 100 users, and queues after `queue:`") List<String> with) {}
