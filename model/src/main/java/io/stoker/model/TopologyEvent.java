package io.stoker.model;

/// Events of [NodeLocations].
public sealed interface TopologyEvent extends Event {
    record TopologySet(NodeLocations locations, String by) implements TopologyEvent {
        @Override
        public Subject subject() {
            return locations.subject();
        }
    }
}
