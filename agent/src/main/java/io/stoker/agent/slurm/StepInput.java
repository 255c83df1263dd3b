package io.stoker.agent.slurm;

import com.google.protobuf.ByteString;
import io.stoker.protocol.proto.StepStart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What the tasks of a step read. As under Slurm, each gets the standard input of `srun`, unless
/// `--input` says otherwise.
///
/// A single reader on the script's worker reads a stream. For others the input is collected first
/// and sent with the step. If it is too long or too slow for that, the first task alone reads it.
final class StepInput {

    /// Longest input that several tasks, or tasks on other workers, can get.
    static final int MAX_BYTES = 1 << 20;

    /// How long the start of a step waits for the end of such an input.
    private static final long TIMEOUT_MILLIS = 5_000;

    private StepInput() {}

    /// {@return the input's fields of each part; empty while it is being collected}
    static Optional<StepStart> of(Ask ask, SrunRequest request) throws IOException {
        StepStart.Builder input = StepStart.newBuilder();
        String mode = request.files().input();
        if (mode.matches("\\d{1,7}")) {
            input.setInputTask(Integer.parseInt(mode));
        } else if (!mode.matches("(?i)|all|none")) {
            return Optional.of(input.setInputFile(mode).build());
        }
        Path pipe = ask.folder().resolve("in");
        if (mode.equalsIgnoreCase("none") || !ask.files().exists(pipe)) {
            return Optional.of(StepStart.getDefaultInstance());
        }
        String stream = pipe.toString().replace("%", "%%");
        boolean local = request.tasks().getOrDefault(0, List.of()).contains(input.getInputTask());
        if (local && (input.hasInputTask() || request.taskCount() == 1)) {
            ask.feed("stream");
            return Optional.of(input.setInputFile(stream).build());
        }
        ask.feed("spool");
        Path spool = ask.folder().resolve("input");
        boolean spooled =
                ask.files().exists(ask.folder().resolve("spooled"))
                        && ask.files().test(spool, Files::isRegularFile);
        if (spooled && ask.files().access(() -> Files.size(spool)) <= MAX_BYTES) {
            return Optional.of(
                    input.setInputData(ByteString.copyFrom(ask.files().read(spool, MAX_BYTES)))
                            .build());
        }
        long askedAt = ask.files().modifiedAt(ask.folder().resolve("fed")).toMillis();
        if (!spooled && System.currentTimeMillis() - askedAt < TIMEOUT_MILLIS) {
            return Optional.empty();
        }
        ask.show(
                "",
                "srun: warning: standard input did not end within %d MiB and %d s, so %s reads it; use --input=FILE%n"
                        .formatted(
                                MAX_BYTES >> 20,
                                TIMEOUT_MILLIS / 1_000,
                                local ? "only task 0" : "no task"));
        return Optional.of(
                local
                        ? input.setInputTask(0).setInputFile(stream).build()
                        : StepStart.getDefaultInstance());
    }
}
