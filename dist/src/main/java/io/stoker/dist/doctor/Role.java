package io.stoker.dist.doctor;

import io.stoker.cli.config.Settings;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;

/// What a machine does in a cluster, as its data directory and settings show.
public enum Role {
    CONTROLLER,
    NODE,
    GATEWAY;

    /// {@return none for a machine that is not set up yet}
    public static Set<Role> of(Settings settings) {
        Path data = settings.dataDirectory();
        Set<Role> roles = EnumSet.noneOf(Role.class);
        if (Files.isDirectory(data.resolve("journal"))) {
            roles.add(CONTROLLER);
        }
        if (Files.isDirectory(data.resolve("agent"))
                || Files.isDirectory(data.resolve("keys/node"))) {
            roles.add(NODE);
        }
        if (roles.isEmpty() && ranGateway(data)) {
            roles.add(GATEWAY);
        }
        return roles;
    }

    private static boolean ranGateway(Path data) {
        try (DirectoryStream<Path> logs =
                Files.newDirectoryStream(data.resolve("logs"), "gateway-*")) {
            return logs.iterator().hasNext();
        } catch (IOException none) {
            return false;
        }
    }
}
