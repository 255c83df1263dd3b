package io.stoker.agent.container;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Where this node's operator lets jobs have images pulled from.
///
/// @param allowed each `HOST[:PORT]`, or that with the first parts of a repository's path
/// @param timeoutMillis for one pull, with its wait behind others
/// @param keepMillis how long an unused image that was pulled stays, 0 for ever
/// @param cacheMib the limit of the [ImageCache]
public record Registries(List<String> allowed, long timeoutMillis, long keepMillis, long cacheMib) {
    /// Nothing is pulled.
    public static final Registries NONE = new Registries(List.of(), 1_800_000);

    private static final int MAX_NAME_LENGTH = 512;

    /// A first part without dot or port is no host to podman, which would then search for the
    /// image.
    private static final String HOST =
            "(?:localhost|[a-z0-9-]+(?:\\.[a-z0-9-]+)+|[a-z0-9-]+(?=:))(?::\\d{1,5})?";

    private static final String PART = "/[a-z0-9][a-z0-9._-]*";
    private static final Pattern PREFIX = Pattern.compile(HOST + "(?:" + PART + ")*");
    private static final Pattern NAME =
            Pattern.compile(
                    "(" + HOST + "(?:" + PART + ")+)(?::\\w[\\w.-]*)?(?:@sha256:[0-9a-f]{64})?");

    public Registries {
        allowed = List.copyOf(allowed);
        for (String prefix : allowed) {
            if (prefix.length() > MAX_NAME_LENGTH || !PREFIX.matcher(prefix).matches()) {
                throw new IllegalArgumentException(
                        "imageRegistries: expected HOST[:PORT][/PATH] in lower case, such as nvcr.io/nvidia, found '%s'"
                                .formatted(prefix));
            }
        }
    }

    /// Keeps every image.
    public Registries(List<String> allowed, long timeoutMillis) {
        this(allowed, timeoutMillis, 0, 100 << 10);
    }

    /// {@return whether an image has a full name below one of the allowed places}
    public boolean allows(String image) {
        Matcher name = NAME.matcher(image);
        return image.length() <= MAX_NAME_LENGTH
                && name.matches()
                && allowed.stream()
                        .anyMatch(prefix -> (name.group(1) + "/").startsWith(prefix + "/"));
    }
}
