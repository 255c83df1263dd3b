package io.stoker.server.result.store;

import java.util.regex.Pattern;

/// Keys come from nodes, and none may lead out of its store or name all of it.
final class Keys {
    private static final String WORD = "[0-9A-Za-z][\\w.-]{0,127}";
    private static final Pattern KEY = Pattern.compile(WORD + "/" + WORD);
    private static final Pattern PREFIX = Pattern.compile(WORD + "/?");

    private Keys() {}

    static String checked(String key) {
        if (!KEY.matcher(key).matches()) {
            throw new IllegalArgumentException("expected a key such as DIGEST/17, found " + key);
        }
        return key;
    }

    /// {@return the prefix with its final slash}
    static String folder(String prefix) {
        if (!PREFIX.matcher(prefix).matches()) {
            throw new IllegalArgumentException("expected a key's first part, found " + prefix);
        }
        return prefix.endsWith("/") ? prefix : prefix + "/";
    }
}
