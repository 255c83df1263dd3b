package io.stoker.model.edge;

import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Translates between this machine's paths and those of a node, which runs Linux.
public final class NodePaths {
    private static final Pattern ILLEGAL_ON_WINDOWS =
            Pattern.compile(
                    "[<>:\"|?*\\\\\\x00-\\x1f]|[. ]\\z"
                            + "|(?is)^(?=(?:CON|PRN|AUX|NUL|CONIN\\$|CONOUT\\$|(?:COM|LPT)[0-9¹²³]) *(?:\\..*)?\\z).");

    private NodePaths() {}

    public static boolean isWindows(Path path) {
        return path.getFileSystem().getSeparator().equals("\\");
    }

    /// {@return a local path with slashes} An absolute one stays absolute, as in `/C:/Users`.
    public static String of(Path local) {
        String text = local.toString().replace(local.getFileSystem().getSeparator(), "/");
        return local.isAbsolute() && !text.startsWith("/") ? "/" + text : text;
    }

    /// {@return the last name in a node's path; empty where it has none, as in `/` or `.`}
    public static String fileName(String path) {
        return Stream.of(path.split("/"))
                .filter(name -> !name.isEmpty() && !name.equals("."))
                .reduce("", (_, last) -> last);
    }

    /// {@return a node's file name, percent-encoded where the file system of `folder` forbids it}
    public static String localName(Path folder, String name) {
        return isWindows(folder)
                ? ILLEGAL_ON_WINDOWS
                        .matcher(name)
                        .replaceAll(found -> "%%%02X".formatted(found.group().codePointAt(0)))
                : name;
    }
}
