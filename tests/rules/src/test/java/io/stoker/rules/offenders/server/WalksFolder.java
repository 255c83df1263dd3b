package io.stoker.rules.offenders.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

public final class WalksFolder {
    Stream<Path> all(Path folder) throws IOException {
        return Files.walk(folder);
    }
}
