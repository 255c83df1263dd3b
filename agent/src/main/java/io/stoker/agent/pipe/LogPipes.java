package io.stoker.agent.pipe;

import io.stoker.agent.workdir.WorkerDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The pipes through which a worker or a step prints if no client is attached. Its shim copies them
/// into files. A program that had such a file itself would truncate it with `> /dev/stderr`.
///
/// The shim knows these names.
public record LogPipes(WorkerDirectory directory) {

    /// {@return the pipe for the output, and for the errors unless they have their own}
    public Path output() {
        return directory.path().resolve("copy/out");
    }

    /// {@return a pipe that ends for its reader once all that was printed is in the log}
    public Path flushed() {
        return directory.path().resolve("flushed");
    }

    /// Makes one pipe for both streams, which is copied into the log.
    public void createMerged() throws IOException {
        NamedPipes.createFolder(output().resolveSibling(""));
        NamedPipes.create(output(), "rw-rw-rw-");
    }

    /// Makes a pipe for each stream. They are copied into `output` and `errors` in the directory.
    public void createSeparate() throws IOException {
        createMerged();
        NamedPipes.create(output().resolveSibling("err"), "rw-rw-rw-");
    }

    /// Makes [#flushed], which answers once, unless the worker prints into a client's pipes.
    public void createFlushed() throws IOException {
        if (Files.exists(output())) {
            NamedPipes.create(flushed(), "rw-r--r--");
        }
    }
}
