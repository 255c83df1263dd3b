package io.stoker.server.access;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Looks up accounts and groups of this machine, in every source that it is configured with.
public final class UnixAccounts {

    /// Digits alone would be read as an id.
    private static final Pattern NAME = Pattern.compile("(?!\\d+$)\\w[\\w.@+$ -]{0,127}");

    private static final long TIMEOUT_SECONDS = 5;
    private static final int MAX_OUTPUT_BYTES = 1 << 20;

    private UnixAccounts() {}

    /// {@return the groups of an account; none when there is no such account}
    ///
    /// @throws IOException when the lookup cannot run or times out
    public static List<String> groupsOf(String user) throws IOException {
        // -z, because group names may contain spaces.
        return Stream.of(lookUp("id", "-Gnz", user).split("\0"))
                .filter(name -> !name.isEmpty())
                .toList();
    }

    public static boolean isGroup(String name) throws IOException {
        return !lookUp("getent", "group", name).isEmpty();
    }

    private static String lookUp(String program, String option, String name) throws IOException {
        if (!NAME.matcher(name).matches()) {
            return "";
        }
        Process process =
                new ProcessBuilder(program, option, name)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        var output = new FutureTask<>(() -> process.getInputStream().readNBytes(MAX_OUTPUT_BYTES));
        // A virtual thread would block its carrier on the pipe.
        Thread.ofPlatform().daemon().name("account-lookup").start(output);
        try {
            return new String(
                    output.get(TIMEOUT_SECONDS, TimeUnit.SECONDS), StandardCharsets.UTF_8);
        } catch (ExecutionException | TimeoutException failed) {
            throw new IOException(
                    "`%s %s %s` gave no answer within %d s"
                            .formatted(program, option, name, TIMEOUT_SECONDS),
                    failed);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", stopping);
        } finally {
            process.destroyForcibly();
        }
    }
}
