package io.stoker.model;

import io.stoker.model.interactive.Notification;
import io.stoker.model.text.Texts;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The variables of a job whose values are encrypted, and which no route shows. A variable of the
/// same name in the job's environment wins.
///
/// @param encrypted by name, with one character for each byte. A value is empty in a job that was
///   not yet admitted, whose environment still holds it, and in the history
public record PrivateVariables(SortedMap<String, String> encrypted) {

    public static final PrivateVariables NONE = new PrivateVariables(Collections.emptySortedMap());

    /// Stands for a value where a job file must have one.
    public static final String PLACEHOLDER = "(private)";

    public PrivateVariables {
        encrypted = Texts.from(encrypted);
    }

    /// {@return these names without values}
    public static PrivateVariables named(Collection<String> names) {
        var empty = new TreeMap<String, String>();
        names.forEach(name -> empty.put(name, ""));
        return empty.isEmpty() ? NONE : new PrivateVariables(empty);
    }

    /// {@return the same without the names that have no value}
    public PrivateVariables withValues() {
        if (!encrypted.containsValue("")) {
            return this;
        }
        var rest = new TreeMap<>(encrypted);
        rest.values().removeIf(String::isEmpty);
        return new PrivateVariables(rest);
    }

    /// {@return those that workers get: all but a webhook's URL}
    public PrivateVariables ofWorkers() {
        if (!encrypted.containsKey(Notification.WEBHOOK)) {
            return this;
        }
        var rest = new TreeMap<>(encrypted);
        rest.remove(Notification.WEBHOOK);
        return new PrivateVariables(rest);
    }

    public Set<String> names() {
        return encrypted.keySet();
    }

    public boolean isEmpty() {
        return encrypted.isEmpty();
    }

    /// The state's digest needs a trace of the values, which are not printable.
    @Override
    public String toString() {
        return names() + "#" + encrypted.hashCode();
    }
}
