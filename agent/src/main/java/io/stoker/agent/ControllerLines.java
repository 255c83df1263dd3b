package io.stoker.agent;

import io.grpc.Channel;
import java.util.List;

/// How an agent reaches controllers. Its owner makes the channels and closes them.
public interface ControllerLines {

    /// {@return the names of those that the agent is started with, such as `10.0.0.7:8002`}
    List<String> names();

    /// {@return the channel to a controller; the same for the same name}
    ///
    /// @param controller one of [#names], or where the leader says that agents reach another one
    Channel to(String controller);

    /// Keeps the leader's list of controllers for the next start.
    ///
    /// @param controllers empty if the one that was called last is the only one
    default void remember(List<String> controllers) {}

    /// {@return whether the leader's URL replaces [AgentConfig#apiUrl] for jobs}
    default boolean followsApi() {
        return false;
    }

    /// {@return the only controller there is}
    static ControllerLines only(Channel channel) {
        return new ControllerLines() {
            @Override
            public List<String> names() {
                return List.of("controller");
            }

            @Override
            public Channel to(String controller) {
                return channel;
            }
        };
    }
}
