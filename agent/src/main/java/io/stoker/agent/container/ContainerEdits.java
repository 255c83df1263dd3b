package io.stoker.agent.container;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a container gets of its node's hardware, in the terms of the Container Device Interface.
///
/// @param environment variables that the job's own override
public record ContainerEdits(
        List<Device> devices,
        List<Container.Mount> mounts,
        SortedMap<String, String> environment,
        List<Hook> hooks) {

    /// A character device.
    ///
    /// @param open whether every user inside may use it; else it keeps the node's owner and mode
    /// @param allowed whether the engine's filter lets it through from the start
    public record Device(Path source, Path target, boolean open, boolean allowed) {
        public Device(Path source, Path target, boolean open) {
            this(source, target, open, true);
        }
    }

    /// A program of the node that the engine runs.
    ///
    /// @param stage as the OCI runtime specification names it, such as `createContainer`
    public record Hook(String stage, String path, List<String> args, List<String> env) {}

    /// {@return edits to add to}
    public static ContainerEdits empty() {
        return new ContainerEdits(
                new ArrayList<>(), new ArrayList<>(), new TreeMap<>(), new ArrayList<>());
    }

    /// Adds a device, unless there is one of that name.
    public void add(Device device) {
        if (devices.stream().noneMatch(one -> one.target().equals(device.target()))) {
            devices.add(device);
        }
    }
}
