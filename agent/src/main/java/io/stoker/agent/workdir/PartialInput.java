package io.stoker.agent.workdir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Marks a worker that has received only a part of its standard input. An agent that crashes closes
/// the pipe, which the program takes for the end of the input.
public record PartialInput(WorkerDirectory directory) {
    public static final String CUT_OFF = "its agent stopped in the middle of its standard input";

    public void begin() throws IOException {
        Files.write(file("partial"), new byte[0]);
    }

    public void complete() throws IOException {
        Files.deleteIfExists(file("partial"));
    }

    /// For a new agent: the rest of the input will not come.
    public void abandon() throws IOException {
        if (Files.exists(file("partial")) && directory.stopped().isEmpty()) {
            directory.explain(CUT_OFF);
            Files.move(file("partial"), file("cut-off"));
        }
    }

    public boolean cutOff() {
        return Files.exists(file("cut-off"));
    }

    private Path file(String name) {
        return directory.path().resolve("stdin").resolve(name);
    }
}
