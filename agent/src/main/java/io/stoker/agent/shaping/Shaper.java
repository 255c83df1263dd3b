package io.stoker.agent.shaping;

import io.stoker.agent.machine.KernelFiles;
import io.stoker.agent.shaping.TrafficControl.Rate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the kernel's limits equal to the rates of the running workers. Where that fails, they run
/// without a limit. Safe for any thread.
public final class Shaper {
    private static final Logger LOG = LoggerFactory.getLogger(Shaper.class);

    /// A reload of the firewall deletes the rules.
    private static final Duration RENEW = Duration.ofSeconds(30);

    private final TrafficControl control;
    private final Path notes;
    private final Map<String, Rate> rates = new ConcurrentHashMap<>();
    private final Optional<Path> parent;
    private volatile String problem = "";
    private volatile long appliedAt;

    /// Takes over the limits of an earlier agent.
    ///
    /// @param device the network interface; empty for no limits
    /// @param table unique among the agents of this host
    /// @param notes a folder that tells the next agent the interface and the rates
    /// @param parent the control group of version 2 that holds the workers' groups
    public Shaper(String device, String table, Path notes, Optional<Path> parent) {
        this.control = new TrafficControl(device, table);
        this.notes = notes;
        this.parent = parent;
        String earlier = KernelFiles.text(notes.resolve("interface"));
        if (!earlier.isEmpty() && !earlier.equals(device)) {
            try {
                Files.delete(notes.resolve("interface"));
                new TrafficControl(earlier, table).apply(rates.values());
            } catch (IOException failed) {
                LOG.warn(
                        "shapeInterface: limits may be left on {}: {}",
                        earlier,
                        failed.getMessage());
            }
        }
        for (Path file : KernelFiles.list(notes, "[0-9]*")) {
            KernelFiles.number(file).ifPresent(mbps -> enter(file.getFileName().toString(), mbps));
        }
        apply();
    }

    /// Limits a worker that is about to start.
    ///
    /// @param mbps 0 for no limit
    public void limit(String name, int mbps) throws IOException {
        if (mbps > 0 && parent.isPresent() && !control.device().isEmpty()) {
            Files.createDirectories(parent.get().resolve(name));
            Files.writeString(Files.createDirectories(notes).resolve(name), mbps + "\n");
            enter(name, mbps);
            apply();
        }
    }

    /// {@return the group by which a worker's packets are known, if it has one}
    public Optional<Path> group(String name) {
        return parent.map(one -> one.resolve(name)).filter(Files::isDirectory);
    }

    public void release(String name) {
        if (forget(name)) {
            apply();
        }
    }

    /// {@return why workers are not limited}
    public Optional<String> refresh() {
        if (System.nanoTime() - appliedAt > RENEW.toNanos()
                || rates.keySet().stream().anyMatch(name -> group(name).isEmpty())) {
            apply();
        }
        return Optional.of(problem).filter(text -> !text.isEmpty());
    }

    private synchronized void enter(String name, long mbps) {
        long id =
                LongStream.iterate(1, i -> i + 1)
                        .filter(i -> rates.values().stream().noneMatch(rate -> rate.id() == i))
                        .findFirst()
                        .orElseThrow();
        parent.ifPresent(
                one -> rates.put(name, new Rate(id, mbps, one.resolve(name), levelBelow(one))));
    }

    private static int levelBelow(Path group) {
        return group.getParent() instanceof Path above
                        && Files.exists(above.resolve("cgroup.procs"))
                ? 1 + levelBelow(above)
                : 1;
    }

    private boolean forget(String name) {
        notes.resolve(name).toFile().delete();
        return rates.remove(name) != null;
    }

    private synchronized void apply() {
        appliedAt = System.nanoTime();
        rates.keySet().stream().filter(name -> group(name).isEmpty()).forEach(this::forget);
        if (control.device().isEmpty()) {
            return;
        }
        if (parent.isEmpty()) {
            report(
                    "the agent cannot make control groups of version 2; mount them, and run it as root");
            return;
        }
        try {
            if (KernelFiles.text(notes.resolve("interface")).isEmpty()) {
                Files.writeString(
                        Files.createDirectories(notes).resolve("interface"), control.device());
            }
            control.apply(List.copyOf(rates.values()));
            problem = "";
        } catch (IOException failed) {
            report(String.valueOf(failed.getMessage()));
        }
    }

    private void report(String reason) {
        String text =
                "shapeInterface: sending on %s is not limited: %s"
                        .formatted(control.device(), reason);
        if (!text.equals(problem)) {
            LOG.warn("{}", text);
        }
        problem = text;
    }
}
