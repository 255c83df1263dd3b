package io.stoker.agent.slurm;

import io.stoker.agent.account.Account;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// The text of a script that `sbatch` submits, read by a thread of its own: what comes through a
/// pipe may take long, or never end.
final class ScriptRead {

    /// More than any script may have; the controller says how much that is.
    private static final int MOST_BYTES = 1 << 20;

    private final String name;
    private final CompletableFuture<String> text = new CompletableFuture<>();
    private final Thread reader;

    /// Begins to read a file.
    ///
    /// @param name what its user calls it
    ScriptRead(String name, Path file, Optional<Account> account) {
        this.name = name;
        this.reader =
                Thread.ofPlatform()
                        .daemon()
                        .name("stoker-sbatch")
                        .start(() -> {
                            try {
                                text.complete(
                                        account.isPresent()
                                                ? read(file, account.get())
                                                : read(file));
                            } catch (IOException unreadable) {
                                text.completeExceptionally(unreadable);
                            }
                        });
    }

    private static String read(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(MOST_BYTES);
        try (FileChannel in = FileChannel.open(file, StandardOpenOption.READ)) {
            while (bytes.hasRemaining() && in.read(bytes) >= 0) {
                // Until the end, or more than there may be.
            }
        }
        return new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
    }

    /// A process of the account's own reads it: a thread would reach the agent's files through
    /// `/proc/self`.
    private static String read(Path file, Account account) throws IOException {
        Process head =
                account.command("head", "-c", String.valueOf(MOST_BYTES), "--", file.toString())
                        .start();
        FutureTask<byte[]> bytes =
                new FutureTask<>(() -> head.getInputStream().readNBytes(MOST_BYTES));
        Thread.ofPlatform().daemon().name("stoker-sbatch-read").start(bytes);
        try {
            if (head.waitFor() != 0) {
                throw new IOException(file + " cannot be read");
            }
            return new String(bytes.get(), StandardCharsets.UTF_8);
        } catch (InterruptedException | ExecutionException stopped) {
            throw new IOException(stopped);
        } finally {
            head.destroyForcibly();
        }
    }

    /// {@return what its user calls the file}
    String name() {
        return name;
    }

    /// {@return whether all of it is here, or it cannot be read}
    boolean over() {
        return text.isDone();
    }

    /// {@return the script, once it is over}
    ///
    /// @throws IOException when it cannot be read
    String text() throws IOException {
        if (text.isCompletedExceptionally()) {
            throw new IOException(text.exceptionNow());
        }
        return text.join();
    }

    /// Nobody wants it any more.
    void stop() {
        reader.interrupt();
    }
}
