package io.stoker.agent.slurm;

import com.google.protobuf.ByteString;
import io.stoker.protocol.proto.StepStart;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What the tasks of a step read. As under Slurm, each gets the standard input of `srun`, unless
/// `--input` says otherwise.
///
/// A single reader on the script's worker reads a stream. For others the command cuts its input
/// into pieces. A short input is sent with the step, and any other follows it: see [StepFeed].
final class StepInput {

    /// Longest input that is sent with the step.
    private static final int MAX_BYTES = 1 << 20;

    /// How long the start of a step waits for the end of such an input.
    private static final long TIMEOUT_MILLIS = 250;

    /// Tells a later agent that the input follows the step.
    private static final String STREAMED = "streamed";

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
        boolean local = request.tasks().getOrDefault(0, List.of()).contains(input.getInputTask());
        if (local && (input.hasInputTask() || request.taskCount() == 1)) {
            ask.feed("stream");
            return Optional.of(input.setInputFile(pipe.toString().replace("%", "%%")).build());
        }
        ask.feed("spool");
        if (ask.noted(STREAMED).isEmpty()) {
            var pieces = new InputPieces(ask.folder(), ask.files());
            List<ByteString> all = pieces.complete(0, InputPieces.WINDOW, MAX_BYTES + 1);
            ByteString whole = ByteString.copyFrom(all);
            if (!all.isEmpty() && all.getLast().isEmpty() && whole.size() <= MAX_BYTES) {
                return Optional.of(input.setInputData(whole).build());
            }
            long askedAt = ask.files().modifiedAt(ask.folder().resolve("fed")).toMillis();
            if (System.currentTimeMillis() - askedAt < TIMEOUT_MILLIS) {
                return Optional.empty();
            }
            ask.note(STREAMED, List.of(1L));
        }
        return Optional.of(input.setInputFollows(true).build());
    }
}
