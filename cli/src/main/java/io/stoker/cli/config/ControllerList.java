package io.stoker.cli.config;

import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A file with the URLs of a cluster's controllers, one in each line. A controller keeps one in its
/// data directory and one beside its sign-in socket, with its own URL first.
public final class ControllerList {
    private static final int MAX_BYTES = 1 << 16;

    private ControllerList() {}

    public static Path in(Path data) {
        return data.resolve("controllers");
    }

    /// {@return the URLs; none if the file cannot be read}
    public static List<String> read(Path file) {
        try {
            return SmallFile.text(file, MAX_BYTES).lines().filter(line -> !line.isBlank()).toList();
        } catch (IOException none) {
            return List.of();
        }
    }

    /// {@return the settings with the other controllers, if they only imply this machine's}
    public static Settings extend(Settings settings) {
        Settings.Value server = settings.value(Setting.SERVER);
        if (!server.origin().equals(settings.value(Setting.HTTP).origin())) {
            return settings;
        }
        List<String> all = new ArrayList<>(read(in(settings.dataDirectory())));
        if (all.size() < 2
                || !all.getFirst().endsWith(":" + settings.address(Setting.HTTP).port())) {
            return settings;
        }
        all.set(0, server.text());
        return settings.with(Setting.SERVER, String.join(",", all), server.origin());
    }
}
