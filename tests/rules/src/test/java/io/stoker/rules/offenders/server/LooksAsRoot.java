package io.stoker.rules.offenders.server;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.ThreadIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

public final class LooksAsRoot {
    boolean finds(UserFiles files, Path program) throws IOException {
        return files.access(() -> runs(program));
    }

    private static boolean runs(Path program) {
        return Files.isExecutable(program);
    }

    String becomesAnother() throws IOException {
        return ThreadIdentity.as(1, 1, List.of(), () -> "");
    }
}
