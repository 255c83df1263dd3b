package io.stoker.api.policy;

import io.stoker.api.schema.Doc;

@Doc("A value that applies to a queue because a queue above sets it.")
public record InheritedValue(
        @Doc("the option that sets it, such as `max-time`") String setting,
        @Doc("as that option takes it, such as `48h`") String value,
        @Doc("the queue that sets it") String from) {}
