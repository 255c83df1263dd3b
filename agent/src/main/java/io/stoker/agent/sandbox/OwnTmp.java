package io.stoker.agent.sandbox;

import java.nio.file.Path;

/// A worker's own `/tmp` hides the node's, and is deleted with the worker.
final class OwnTmp {
    private OwnTmp() {}

    /// Refuses a path of the node that such a worker would not find. It can start in its `/tmp`.
    static void requireOutside(String field, Path path) throws Program.NotRunnable {
        boolean startsThere = field.equals("workdir") && path.getNameCount() == 1;
        if (path.startsWith("/tmp") && !startsThere) {
            throw new Program.NotRunnable(
                    126,
                    "%s: expected a folder outside /tmp, because the worker has its own /tmp; found %s"
                            .formatted(field, path));
        }
    }
}
