package io.stoker.api;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import java.util.List;

@Doc("Jobs that are changed together.")
@RequestBody
public record JobsRequest(@Doc("1 to 10,000 ids, or tasks such as `12_7`") List<String> jobs) {}
