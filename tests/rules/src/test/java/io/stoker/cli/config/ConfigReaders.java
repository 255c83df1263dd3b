package io.stoker.cli.config;

import java.nio.file.Path;

/// Lets the fuzz test reach readers that are not public.
public final class ConfigReaders {

    private ConfigReaders() {}

    public static Object settings(Path file) {
        return ConfigFile.read(file);
    }
}
