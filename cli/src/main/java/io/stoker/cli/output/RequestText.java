package io.stoker.cli.output;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A job's request in words.
public final class RequestText {
    private static final Pattern ROLE = Pattern.compile("(\\d+)x(\\S+)(.*)");
    private static final Pattern BETWEEN_ROLES = Pattern.compile(" \\+ ");
    private static final Pattern NUMBER = Pattern.compile("[\\d.]+");

    private RequestText() {}

    /// @param request the API's notation, such as `16x8 H100` or `1x2 cpu + 4x1`
    /// @param virtual whether its GPUs are slots without a device
    public static String of(@Nullable String request, boolean virtual) {
        String text = Cells.text(request);
        if (!text.contains(" + ")) {
            return role(text, virtual);
        }
        return Stream.of(BETWEEN_ROLES.split(text))
                .map(role -> role(role, virtual))
                .collect(Collectors.joining(" + "));
    }

    private static String role(String text, boolean virtual) {
        Matcher role = ROLE.matcher(text);
        if (!role.matches()) {
            return text;
        }
        String workers = role.group(1).equals("1") ? "" : role.group(1) + " x ";
        String amount = role.group(2);
        String type = role.group(3);
        if (!NUMBER.matcher(amount).matches()) {
            return workers + "MIG " + amount + type;
        }
        String unit = type.equals(" cpu") ? " CPU" : (virtual ? " virtual" : "") + type + " GPU";
        return workers + amount + unit + (amount.equals("1") ? "" : "s");
    }
}
