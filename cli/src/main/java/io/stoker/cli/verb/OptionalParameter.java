package io.stoker.cli.verb;

import io.stoker.client.Query;
import io.stoker.client.wire.ClientException;
import java.util.function.Function;

/// A query parameter that only improves a list. Controllers before 0.5.0 refuse it.
public record OptionalParameter(String name, String value) {
    public static final OptionalParameter BY_NAME = new OptionalParameter("sort", "name");

    /// Reads with this parameter, and again without it if the request is refused.
    public <T> T read(Query query, Function<Query, T> read) {
        try {
            return read.apply(query.with(name, value));
        } catch (ClientException refused) {
            if (refused.kind() != ClientException.Kind.INVALID) {
                throw refused;
            }
            return read.apply(query);
        }
    }
}
