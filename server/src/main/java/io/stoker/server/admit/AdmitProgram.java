package io.stoker.server.admit;

import io.stoker.server.program.SitePrograms;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs the program, with limits on its time, its output and the number of runs at once.
final class AdmitProgram {
    private static final int MAX_ERROR_BYTES = 65_536;
    private static final int KEPT_CHARACTERS = 2_000;
    private static final int ADDED_BYTES = 1 << 20;

    /// JSON's escapes make a text up to three times as long as its UTF-8.
    private static final int GROWTH = 3;

    /// @param run the timeout of one run
    /// @param start by when all runs of one request must have started
    record Limits(int running, int waiting, Duration run, Duration start) {
        /// Both times together stay below the 30 s that clients wait for a reply.
        static final Limits DEFAULT =
                new Limits(8, 256, Duration.ofSeconds(10), Duration.ofSeconds(15));
    }

    enum End {
        ACCEPTED,
        REFUSED,
        FAILED,
        BUSY
    }

    /// @param message its standard error, or the cause of a failure
    record Result(End end, String output, String message) {}

    interface Input {
        byte[] bytes() throws IOException;
    }

    private final String command;
    private final Limits limits;
    private final Semaphore running;
    private final Semaphore present;

    AdmitProgram(String command, Limits limits) {
        this.command = command;
        this.limits = limits;
        running = new Semaphore(limits.running(), true);
        present = new Semaphore(limits.running() + limits.waiting());
    }

    /// @param input may start a process too, so it is called within the limit of runs at once
    /// @param requestNanos when the request began
    Result run(Input input, long requestNanos) {
        long leftNanos = requestNanos + limits.start().toNanos() - System.nanoTime();
        if (leftNanos <= 0) {
            return failed(
                    "it has not checked all jobs of this request within %d s; submit fewer at once"
                            .formatted(limits.start().toSeconds()));
        }
        var busy = new Result(End.BUSY, "", "too many jobs wait for it; try again");
        if (!present.tryAcquire()) {
            return busy;
        }
        try {
            if (!running.tryAcquire(leftNanos, TimeUnit.NANOSECONDS)) {
                return busy;
            }
            try {
                return execute(input.bytes());
            } finally {
                running.release();
            }
        } catch (IOException cannot) {
            return failed("it could not be run: " + cannot.getMessage());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return failed("it was interrupted");
        } finally {
            present.release();
        }
    }

    private Result execute(byte[] input) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + limits.run().toNanos();
        int maxBytes = ADDED_BYTES + GROWTH * input.length;
        Process process = SitePrograms.shell(System.getenv(), command, "stoker-admit").start();
        boolean ended = false;
        try {
            onPlatformThread(() -> write(process, input));
            Future<byte[]> errors = onPlatformThread(() -> errors(process));
            byte[] output =
                    await(
                            onPlatformThread(
                                    () -> process.getInputStream().readNBytes(maxBytes + 1)),
                            endNanos);
            if (output.length > maxBytes) {
                return failed("it printed more than %d bytes".formatted(maxBytes));
            }
            String message = printable(await(errors, endNanos));
            int code = await(process.onExit(), endNanos).exitValue();
            ended = true;
            return result(code, output, message);
        } catch (TimeoutException late) {
            return failed(
                    "it timed out after %d s and was killed".formatted(limits.run().toSeconds()));
        } catch (ExecutionException unreadable) {
            return failed("its output could not be read: " + unreadable.getCause());
        } finally {
            if (!ended) {
                SitePrograms.kill(process);
            }
        }
    }

    private static Result result(int code, byte[] output, String message) {
        if (code == 1) {
            return new Result(End.REFUSED, "", message.isEmpty() ? "no reason given" : message);
        }
        if (code != 0) {
            return failed("exit code " + code + (message.isEmpty() ? "" : ": " + message));
        }
        try {
            CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(output));
            return new Result(End.ACCEPTED, text.toString(), message);
        } catch (CharacterCodingException other) {
            return failed("its output is not valid UTF-8");
        }
    }

    private static Result failed(String cause) {
        return new Result(End.FAILED, "", cause);
    }

    /// A program that does not read its input makes this fail, which nobody needs to know.
    private static int write(Process process, byte[] input) throws IOException {
        try (OutputStream pipe = process.getOutputStream()) {
            pipe.write(input);
            pipe.write('\n');
        }
        return input.length;
    }

    private static byte[] errors(Process process) throws IOException {
        try (InputStream pipe = process.getErrorStream()) {
            byte[] start = pipe.readNBytes(MAX_ERROR_BYTES);
            pipe.transferTo(OutputStream.nullOutputStream());
            return start;
        }
    }

    private static String printable(byte[] errors) {
        String text = new String(errors, StandardCharsets.UTF_8).strip();
        return text.substring(0, Math.min(text.length(), KEPT_CHARACTERS))
                .replaceAll("[\\p{Cc}\\p{Cs}&&[^\\n]]", " ");
    }

    /// A virtual thread would block its carrier on a pipe.
    private static <T> Future<T> onPlatformThread(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().name("stoker-admit").start(task);
        return task;
    }

    private static <T> T await(Future<T> future, long endNanos)
            throws ExecutionException, InterruptedException, TimeoutException {
        return future.get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
}
