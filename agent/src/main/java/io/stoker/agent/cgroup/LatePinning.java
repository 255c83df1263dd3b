package io.stoker.agent.cgroup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Begins [CorePinning] when the node first has real GPUs. Safe for any thread.
public final class LatePinning implements Cgroups {
    private final Cgroups inner;
    private final Path notes;
    private final CoreTopology topology;
    private @Nullable Cgroups pinning;

    public LatePinning(Cgroups inner, Path notes, CoreTopology topology) {
        this.inner = inner;
        this.notes = notes;
        this.topology = topology;
    }

    private synchronized Cgroups current() {
        if (pinning == null
                && topology.gpus().get().specs().stream().anyMatch(gpu -> !gpu.virtual())) {
            pinning = CorePinning.over(inner, notes, topology);
        }
        return pinning == null ? inner : pinning;
    }

    @Override
    public Isolation isolation() {
        return inner.isolation();
    }

    @Override
    public Cell create(String name, Limits limits) throws IOException {
        return current().create(name, limits);
    }

    @Override
    public Cell find(String name) {
        return current().find(name);
    }

    @Override
    public void closeDevices(String name, Set<String> closed, Set<String> changed)
            throws IOException {
        inner.closeDevices(name, closed, changed);
    }

    @Override
    public void growCores(String name, int cpuMilli) throws IOException {
        current().growCores(name, cpuMilli);
    }

    @Override
    public void release(String name) {
        current().release(name);
    }

    @Override
    public List<Path> parents() {
        return current().parents();
    }

    @Override
    public List<Path> guardGroups() {
        return inner.guardGroups();
    }
}
