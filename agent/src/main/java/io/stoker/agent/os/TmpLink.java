package io.stoker.agent.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The short name by which a worker knows its `tmp`. That name ends with the worker, and for the
/// agent it may lead to another worker of the job.
///
/// @param worker the worker's folder
public record TmpLink(Path worker) {

    /// {@return the link that records the short name of the worker's folder}
    public Path note() {
        return worker.resolve("tmp-link");
    }

    /// {@return that name; the folder itself where it has none}
    public Path shortName() {
        try {
            return Files.readSymbolicLink(note());
        } catch (IOException none) {
            return worker;
        }
    }

    /// {@return a path of the worker's as the agent finds it}
    public Path outside(Path seen) {
        Path name = shortName();
        return seen.startsWith(name)
                ? worker.resolve(name.relativize(seen))
                : new ShmFolder(worker).outside(seen);
    }
}
