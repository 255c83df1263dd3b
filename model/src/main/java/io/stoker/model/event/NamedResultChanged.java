package io.stoker.model.event;

import io.stoker.model.identity.Subject;
import io.stoker.model.result.NamedResult;

/// The record of a named result has another value.
public record NamedResultChanged(NamedResult result) implements Event {
    @Override
    public Subject subject() {
        return result.subject();
    }
}
