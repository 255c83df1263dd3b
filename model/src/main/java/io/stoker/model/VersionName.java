package io.stoker.model;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names a version of a [NamedResult], as `[USER/]NAME[:VERSION]`.
///
/// @param owner empty for the user who reads it
/// @param number 0 for the newest
public record VersionName(String owner, String name, int number) {
    private static final int MAX_OWNER = 64;
    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,62}";
    private static final Pattern TEXT =
            Pattern.compile(
                    "(?:([^\\p{Cntrl}]{1,%d})/)?(%s)(?::([1-9]\\d{0,8}))?"
                            .formatted(MAX_OWNER, NAME));

    /// @throws IllegalArgumentException with a message that lacks the field
    public static VersionName parse(String text) {
        Matcher found = TEXT.matcher(text);
        if (!found.matches()) {
            throw new IllegalArgumentException(
                    "expected a result as [USER/]NAME[:VERSION], such as model or ada/model:2, found '%.100s'"
                            .formatted(text));
        }
        return new VersionName(
                Objects.requireNonNullElse(found.group(1), ""),
                found.group(2),
                found.group(3) == null ? 0 : Integer.parseInt(found.group(3)));
    }

    /// {@return the name, if a result can have it}
    public static String requireName(String field, String name) {
        if (!name.matches(NAME)) {
            throw new IllegalArgumentException(
                    "%s: expected a name of 1 to 63 letters, digits and ._-, beginning with a letter or digit, found '%.100s'"
                            .formatted(field, name));
        }
        return name;
    }

    /// {@return the name as this user means it}
    public VersionName of(String user) {
        return owner.isEmpty() ? new VersionName(user, name, number) : this;
    }

    public VersionName withNumber(int value) {
        return new VersionName(owner, name, value);
    }

    /// {@return the id of its result}
    public String id() {
        return owner.isEmpty() ? name : owner + "/" + name;
    }

    public String text() {
        return number == 0 ? id() : id() + ":" + number;
    }
}
