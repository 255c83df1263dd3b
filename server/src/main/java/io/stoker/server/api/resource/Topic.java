package io.stoker.server.api.resource;

import io.stoker.server.view.Views.Recorded;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/// A topic of the live stream.
///
/// @param name also the `event:` of its messages
/// @param hasId whether clients subscribe to one resource, as in `job:12`; the message is then made
///   for each client, and otherwise once for all clients with the same permissions
/// @param message makes the message of one tick from its changes and the id; empty for none
public record Topic(
        String name, boolean hasId, BiFunction<Changes, Long, Optional<Record>> message) {

    public static Topic of(String name, Function<Changes, Optional<Record>> message) {
        return new Topic(name, false, (changes, _) -> message.apply(changes));
    }

    public static Topic withId(String name, BiFunction<Changes, Long, Optional<Record>> message) {
        return new Topic(name, true, message);
    }

    /// What happened since a client's last message.
    ///
    /// @param events those that the client may see
    /// @param lost how many events before these are not kept any more
    /// @param first whether this is the first tick of the connection
    /// @param resumed whether the client still has what an earlier connection sent
    public record Changes(List<Recorded> events, long lost, boolean first, boolean resumed) {
        public boolean gap() {
            return lost > 0;
        }

        /// {@return whether the client needs the whole present state}
        public boolean needsAll() {
            return gap() || first && !resumed;
        }
    }
}
