package io.stoker.agent.kernel;

import io.stoker.agent.gpu.Xids;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// One error with its repeats and consequences. [Incidents] is its only writer.
public final class Incident {
    private static final int MAX_RELATED = 16;

    private final KernelEvent first;
    private final String uuid;
    private final Set<String> related = new LinkedHashSet<>();
    private Xids.Action action;
    private double lastSeconds;
    private long lines = 1;

    Incident(KernelEvent first, String uuid) {
        this.first = first;
        this.uuid = uuid;
        this.action = first.action();
        this.lastSeconds = first.seconds();
    }

    void add(KernelEvent event) {
        lines++;
        lastSeconds = event.seconds();
        // Switches that lose their link to a failed GPU are not broken themselves.
        if (event.ofSwitch() == first.ofSwitch() && event.action().compareTo(action) > 0) {
            action = event.action();
        }
        if (event.code() != first.code() && related.size() < MAX_RELATED) {
            related.add((event.ofSwitch() ? "SXid " : "Xid ") + event.code());
        }
    }

    /// {@return how long before an event its last line came; `NaN` in a log without times}
    double secondsTo(KernelEvent event) {
        return Math.abs(event.seconds() - lastSeconds);
    }

    public KernelEvent first() {
        return first;
    }

    /// {@return the GPU's UUID; empty when the log does not give it}
    public String uuid() {
        return uuid;
    }

    /// {@return the strongest action that one of its lines calls for}
    public Xids.Action action() {
        return action;
    }

    /// {@return the other codes that belong to it, such as `Xid 154`}
    public List<String> related() {
        return List.copyOf(related);
    }

    public long lines() {
        return lines;
    }
}
