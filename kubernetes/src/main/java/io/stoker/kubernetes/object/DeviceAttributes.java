package io.stoker.kubernetes.object;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The attributes that a device has, or that a selector requires.
///
/// @param values by `DOMAIN/NAME`; a string begins with [#TEXT], unlike a number or a boolean
public record DeviceAttributes(Map<String, String> values) {
    public static final String DRIVER = "driver";
    public static final String TEXT = "'";
    public static final DeviceAttributes NONE = new DeviceAttributes(Map.of());

    /// Stands for a condition that Stoker does not evaluate. No device has it.
    public static final DeviceAttributes UNKNOWN = of("unknown", "");

    private static final Pattern WORD = Pattern.compile("[\\w.-]{1,64}");

    public static DeviceAttributes of(String name, String value) {
        return new DeviceAttributes(Map.of(name, value));
    }

    public DeviceAttributes and(DeviceAttributes other) {
        var all = new TreeMap<>(other.values);
        all.putAll(values);
        var both = new DeviceAttributes(all);
        return both.satisfies(other) ? both : both.and(UNKNOWN);
    }

    public boolean satisfies(DeviceAttributes required) {
        return values.entrySet().containsAll(required.values.entrySet());
    }

    /// {@return a string attribute in the driver's domain; empty for none}
    public String text(String name) {
        return string(string(DRIVER) + "/" + name);
    }

    private String string(String key) {
        String value = values.getOrDefault(key, "");
        return value.startsWith(TEXT) ? value.substring(1) : "";
    }

    /// {@return what such a device is sure to count as: its driver, then its type, then its
    /// profile}
    public List<String> resources() {
        List<String> names = new ArrayList<>();
        for (String part : List.of(string(DRIVER), text("type"), text("profile"))) {
            if (!WORD.matcher(part).matches()) {
                break;
            }
            names.add((names.isEmpty() ? ResourceNames.CLAIMED : names.getLast() + "/") + part);
        }
        return names;
    }

    public Amounts times(long count) {
        var counts = new TreeMap<String, Long>();
        resources().forEach(name -> counts.put(name, count));
        return new Amounts(counts);
    }
}
