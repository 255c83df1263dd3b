package io.stoker.agent.device;

import io.stoker.agent.account.Account;
import io.stoker.model.edge.ProcessTimeout;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The commands of one MPS daemon, sent through NVIDIA's control program.
///
/// @param user the daemon's owner; empty for the agent's own user
record MpsControl(Path pipes, Optional<Account> user, String searchPath) {
    static final String PROGRAM = "nvidia-cuda-mps-control";

    private static final Logger LOG = LoggerFactory.getLogger(MpsControl.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    boolean answers() {
        return send("get_server_list").isPresent();
    }

    /// {@return whether a server refuses new clients after a fatal GPU error}
    boolean faulted() {
        return pids("get_server_list").stream()
                .flatMap(server -> send("get_server_status " + server).stream())
                .anyMatch(status -> status.contains("FAULT"));
    }

    /// Ends the GPU work of the selected clients. Their processes go on.
    void terminate(Predicate<Long> selected) {
        for (long server : pids("get_server_list")) {
            for (long client : pids("get_client_list " + server)) {
                if (selected.test(client) && !terminate(server, client)) {
                    return;
                }
            }
        }
    }

    /// {@return whether the daemon answered} The answer is CUDA's code.
    private boolean terminate(long server, long client) {
        Optional<String> code = send("terminate_client " + server + " " + client);
        if (!code.equals(Optional.of("0"))) {
            LOG.warn(
                    "MPS server {} did not terminate its client {}: {}",
                    server,
                    client,
                    code.orElse("no answer"));
        }
        return code.isPresent();
    }

    private List<Long> pids(String command) {
        return send(command)
                .orElse("")
                .lines()
                .map(String::strip)
                .filter(line -> line.matches("\\d{1,10}"))
                .map(Long::valueOf)
                .toList();
    }

    /// {@return the answer; empty when no daemon answers}
    Optional<String> send(String command) {
        return run(builder().redirectOutput(Redirect.PIPE), command + "\n");
    }

    ProcessBuilder builder() {
        ProcessBuilder builder =
                user.map(one -> one.command(PROGRAM))
                        .orElseGet(() -> new ProcessBuilder("setsid", PROGRAM));
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of("PATH", searchPath, MpsDaemons.VARIABLE, pipes.toString()));
        return builder.redirectInput(Redirect.PIPE)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD);
    }

    /// {@return the output; empty after a failure}
    static Optional<String> run(ProcessBuilder builder, String input) {
        try {
            Process process = ProcessTimeout.start(builder, TIMEOUT);
            try (Writer in = process.outputWriter()) {
                in.write(input);
            } catch (IOException endedEarly) {
                // Its exit code decides.
            }
            // A process that is stuck in the driver survives the kill.
            if (!process.onExit()
                    .thenApply(ended -> ended.exitValue() == 0)
                    .completeOnTimeout(false, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join()) {
                return Optional.empty();
            }
            try (InputStream out = process.getInputStream()) {
                return Optional.of(
                        new String(out.readNBytes(out.available()), StandardCharsets.UTF_8)
                                .strip());
            }
        } catch (IOException missing) {
            return Optional.empty();
        }
    }
}
