package io.stoker.agent.workdir;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/// Marks a worker that has received only a part of its standard input, for the next agent.
public record PartialInput(WorkerDirectory directory) {

    public static final String CUT_OFF = "its agent stopped in the middle of its standard input";

    public Path folder() {
        return directory.path().resolve("stdin");
    }

    /// {@return the named pipe that the worker reads}
    public Path pipe() {
        return file("pipe");
    }

    /// {@return the named pipe through which the agent lets the input end}
    public Path release() {
        return file("release");
    }

    /// @param bytes how many the pipe will have had after the next write
    public void begin(long bytes) throws IOException {
        Files.writeString(file("partial"), Long.toString(bytes));
    }

    /// {@return the last number given to [#begin]; the largest if it cannot be read}
    public long writtenBytes() {
        try {
            return Files.exists(file("partial"))
                    ? Long.parseLong(Files.readString(file("partial")))
                    : 0;
        } catch (IOException | NumberFormatException damaged) {
            return Long.MAX_VALUE;
        }
    }

    /// {@return whether all that was written is still in the pipe}
    public boolean isUnread() {
        try (var held = new RandomAccessFile(pipe().toFile(), "rw")) {
            return new FileInputStream(held.getFD()).available() == writtenBytes();
        } catch (IOException gone) {
            return false;
        }
    }

    public void complete() throws IOException {
        Files.write(file("complete"), new byte[0]);
        Files.deleteIfExists(file("partial"));
    }

    /// Notes that the program gets an end of file because no client has come.
    public void expire() throws IOException {
        Files.write(file("expired"), new byte[0]);
    }

    public boolean hasEnded() {
        return isComplete() || Files.exists(file("expired"));
    }

    public boolean isComplete() {
        return Files.exists(file("complete"));
    }

    /// {@return whether the program cannot have read an end of file in place of its input}
    public boolean isIntact() {
        return !Files.exists(folder())
                || Files.exists(release()) && !Files.exists(file("expired")) && !cutOff();
    }

    /// For a new agent: the rest of an input that the program has begun to read will not come.
    public void abandon() throws IOException {
        boolean unharmed =
                Files.exists(release())
                        && (directory.exitCode().isPresent() || isComplete() || isUnread());
        if (Files.exists(file("partial")) && directory.stopped().isEmpty() && !unharmed) {
            directory.explain(CUT_OFF);
            Files.move(file("partial"), file("cut-off"));
        }
    }

    public boolean cutOff() {
        return Files.exists(file("cut-off"));
    }

    private Path file(String name) {
        return folder().resolve(name);
    }
}
