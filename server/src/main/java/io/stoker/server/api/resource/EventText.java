package io.stoker.server.api.resource;

import io.stoker.api.cluster.ClusterEvent;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the owner of an event says about it: a sentence for people and fields for programs.
public final class EventText {
    private final String message;
    private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    private String severity = "info";
    private ClusterEvent.Subject subject = new ClusterEvent.Subject("Cluster", null, "");

    private EventText(String message) {
        this.message = message;
    }

    /// {@return a text with this message, formatted as by [String#format]}
    public static EventText of(String format, Object... values) {
        return new EventText(format.formatted(values));
    }

    /// {@return a remark as the end of a message; nothing for an empty one}
    public static String tail(String remark) {
        return remark.isEmpty() ? "" : ": " + remark;
    }

    public EventText with(String name, @Nullable Object value) {
        fields.put(name, value);
        return this;
    }

    /// Adds who caused the event.
    public EventText by(String user) {
        return with("by", user);
    }

    public EventText warning(boolean applies) {
        severity = applies ? "warning" : severity;
        return this;
    }

    public EventText error(boolean applies) {
        severity = applies ? "error" : severity;
        return this;
    }

    /// Sets the resource that the event is about, unless that is a job or a node.
    public EventText about(String kind, @Nullable Long id, String name) {
        subject = new ClusterEvent.Subject(kind, id, name);
        return this;
    }

    String message() {
        return message;
    }

    Map<String, @Nullable Object> fields() {
        return fields;
    }

    String severity() {
        return severity;
    }

    ClusterEvent.Subject subject() {
        return subject;
    }
}
