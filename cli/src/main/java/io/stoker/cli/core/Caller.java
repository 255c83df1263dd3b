package io.stoker.cli.core;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The process in which a command was typed. The resident process runs the verbs of other
/// processes, so a verb must ask here and not the JVM.
public interface Caller {
    /// A program that runs a verb with streams of its own.
    Caller NONE = new Caller() {};

    /// This process.
    Caller SELF =
            new Caller() {
                @Override
                public Optional<Path> descriptor(int number) {
                    return Optional.of(Path.of("/dev/fd/" + number));
                }

                @Override
                public void onSignal(Runnable action) {
                    Runtime.getRuntime().addShutdownHook(new Thread(action, "signal"));
                }
            };

    /// {@return the link to what a standard stream is connected to}
    default Optional<Path> descriptor(int number) {
        return Optional.empty();
    }

    /// {@return whether standard output and error are one file, pipe or terminal}
    default boolean mergesOutputs() {
        try {
            Optional<Path> out = descriptor(1);
            return out.isPresent()
                    && Files.isSameFile(out.get(), descriptor(2).orElseThrow())
                    && !Files.isSameFile(out.get(), Path.of("/dev/null"));
        } catch (IOException unknown) {
            return false;
        }
    }

    /// Runs an action when Ctrl-C or another signal ends the command. It may also run at a normal
    /// end.
    default void onSignal(Runnable action) {}

    /// {@return an unconnected socket, which is closed when the command ends}
    default Socket newSocket() {
        return new Socket();
    }
}
