package io.stoker.protocol.result;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.StringJoiner;

/// The paths in a manifest: names with `/` between them. A name that is no text is NUL and then its
/// bytes as in a URL, because only a URL keeps such bytes in Java.
public final class ResultPaths {
    private static final String BYTES = "\0";

    private ResultPaths() {}

    /// {@return the text for a name, or for the target of a link}
    public static String of(Path path) {
        String text = path.toString();
        if (text.indexOf('\uFFFD') < 0) {
            return text;
        }
        var names = new StringJoiner("/", path.isAbsolute() ? "/" : "", "");
        for (Path name : path) {
            names.add(
                    name.toString().indexOf('\uFFFD') < 0
                            ? name.toString()
                            : BYTES
                                    + Path.of("/")
                                            .resolve(name)
                                            .toUri()
                                            .getRawPath()
                                            .replace("/", ""));
        }
        return names.toString();
    }

    /// Reverses [#of].
    public static Path toPath(String text) {
        if (!text.contains(BYTES)) {
            return Path.of(text);
        }
        Path path = Path.of(text.startsWith("/") ? "/" : "");
        for (String name : text.split("/", -1)) {
            path =
                    path.resolve(
                            name.startsWith(BYTES)
                                    ? Path.of(URI.create("file:///" + name.substring(1)))
                                            .getFileName()
                                    : Path.of(name));
        }
        return path;
    }

    /// {@return a path for people and for other systems; bytes that are no text stay escaped}
    public static String text(String path) {
        return path.replace(BYTES, "");
    }

    /// Refuses a path that could lead out of its folder. A manifest may come from another node.
    public static String requireInside(String path) throws IOException {
        for (String name : path.split("/", -1)) {
            boolean escaped = name.startsWith(BYTES);
            String plain =
                    escaped ? name.replace("%2E", ".").replace("%2e", ".").substring(1) : name;
            if (plain.isEmpty()
                    || plain.equals(".")
                    || plain.equals("..")
                    || plain.contains(BYTES)
                    || escaped
                            && !plain.matches(
                                    "(?:[\\w!$&'()*+,;=:@.~-]|%(?!2[Ff]|00)\\p{XDigit}{2})+")) {
                throw new ResultException(
                        ResultException.Kind.REFUSED,
                        "expected a path inside a result, found '%.200s'".formatted(text(path)));
            }
        }
        return path;
    }

    public static String parent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    public static String join(String folder, String name) {
        return folder.isEmpty() ? name : folder + "/" + name;
    }

    /// {@return the name under which a rank's file is kept beside another of its name}
    public static String ofRank(String path, int rank) {
        int dot = path.lastIndexOf('.');
        int at = dot > path.lastIndexOf('/') + 1 ? dot : path.length();
        return path.substring(0, at) + ".rank-" + rank + path.substring(at);
    }
}
