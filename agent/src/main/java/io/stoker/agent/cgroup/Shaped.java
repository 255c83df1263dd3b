package io.stoker.agent.cgroup;

import io.stoker.agent.shaping.Shaper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Control groups that also limit how fast workers send.
public record Shaped(Cgroups inner, Shaper shaper) implements Cgroups {

    /// {@return `inner` as it is, unless this agent or an earlier one has an interface to shape}
    public static Cgroups over(Cgroups inner, String device, String table, Path notes) {
        if (device.isEmpty() && Files.notExists(notes)) {
            return inner;
        }
        Optional<Path> version2 =
                inner.parents().stream()
                        .filter(parent -> Files.exists(parent.resolveSibling("cgroup.controllers")))
                        .findFirst();
        return new Shaped(inner, new Shaper(device, table, notes, version2));
    }

    @Override
    public Cell create(String name, Limits limits) throws IOException {
        Cell cell = inner.create(name, limits);
        shaper.limit(name, limits.networkMbps());
        return cell.withTrafficGroup(shaper.group(name));
    }

    @Override
    public void release(String name) {
        inner.release(name);
        shaper.release(name);
    }

    @Override
    public Optional<String> refresh() {
        return shaper.refresh();
    }

    @Override
    public Cell find(String name) {
        return inner.find(name).withTrafficGroup(shaper.group(name));
    }

    @Override
    public void growCores(String name, int cpuMilli) throws IOException {
        inner.growCores(name, cpuMilli);
    }

    @Override
    public void closeDevices(String name, Set<String> closed, Set<String> changed)
            throws IOException {
        inner.closeDevices(name, closed, changed);
    }

    @Override
    public Isolation isolation() {
        return inner.isolation();
    }

    @Override
    public List<Path> parents() {
        return inner.parents();
    }

    @Override
    public List<Path> guardGroups() {
        return inner.guardGroups();
    }
}
