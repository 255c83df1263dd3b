package io.stoker.agent.slurm;

import com.google.protobuf.ByteString;
import io.stoker.agent.account.UserFiles;
import io.stoker.protocol.proto.StepInputPieces;
import io.stoker.protocol.proto.StepInputStanding;
import io.stoker.protocol.proto.StepStart;
import io.stoker.spec.text.ShellText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The input that follows a part of a step, on that part's node. Beside each task that reads it, a
/// shell program copies the pieces into the task's pipe, and notes in `read.TASK` how far it is.
record PartInput(InputPieces pieces) {

    /// A task's variable that names the folder of the pieces.
    static final String VARIABLE = "STOKER_INPUT_PIECES";

    private static final String COPY =
            """
            trap '' HUP INT QUIT TERM USR1 USR2 ALRM
            exec 3<>"$1/wake.$2"
            n=0
            while :; do
              echo $n > "$1/read.$2"
              until [ -e "$1/input.$n" ]; do read -r _ <&3; done
              [ -s "$1/input.$n" ] && command -p cat "$1/input.$n" || break
              n=$((n + 1))
            done
            echo closed > "$1/read.$2"
            """;

    /// Shell text that gives a task such an input, if it has [#VARIABLE].
    static final String OPEN =
            """
            if [ -n "$STOKER_INPUT_PIECES" ]; then
              _pieces=$(printf %b "$STOKER_INPUT_PIECES"); unset STOKER_INPUT_PIECES
              command -p mkfifo -m 600 "$_pieces/in.$SLURM_PROCID" "$_pieces/wake.$SLURM_PROCID" || exit 126
              (/bin/sh -c COPY stoker-input "$_pieces" "$SLURM_PROCID" 2>/dev/null >"$_pieces/in.$SLURM_PROCID" &)
              exec <"$_pieces/in.$SLURM_PROCID"
            fi
            """
                    .replace("COPY", ShellText.quoted(COPY));

    private static final int MAX_NOTE_BYTES = 1 << 20;

    /// @param part the part's folder
    PartInput(Path part, UserFiles files) {
        this(new InputPieces(folder(part), files));
    }

    static Path folder(Path part) {
        return part.resolve("ranks");
    }

    /// {@return how many tasks of a part read such an input}
    static int readers(StepStart part) {
        return tasks(part).size();
    }

    private static List<Integer> tasks(StepStart part) {
        return part.getTasksList().stream()
                .filter(task -> !part.hasInputTask() || part.getInputTask() == task)
                .filter(_ -> part.getInputFollows())
                .toList();
    }

    /// Notes the readers of a part that has just been started.
    void begin(StepStart part) throws IOException {
        if (readers(part) > 0) {
            write("stored", "0");
            write("readers", String.join(" ", tasks(part).stream().map(String::valueOf).toList()));
        }
    }

    /// Stores the pieces that come next; others were sent twice.
    void store(StepInputPieces sent) throws IOException {
        long stored = number("stored");
        if (sent.getFirst() != stored || sent.getPiecesCount() == 0) {
            return;
        }
        for (ByteString piece : sent.getPiecesList()) {
            pieces.files().replace(pieces.file(stored++), piece.toByteArray());
        }
        write("stored", Long.toString(stored));
        for (String task : read("readers").split(" ")) {
            pieces.wake("wake." + task);
        }
    }

    /// Deletes the pieces that every task has read.
    ///
    /// @return empty for a part without such an input
    Optional<StepInputStanding> standing() {
        if (!pieces.files().exists(pieces.folder().resolve("readers"))) {
            return Optional.empty();
        }
        long stored = number("stored");
        long slowest = stored;
        long fastest = 0;
        for (String task : read("readers").split(" ")) {
            if (read("read." + task).equals("closed")) {
                pieces.releaseReader("in." + task);
            } else {
                long read = number("read." + task);
                slowest = Math.min(slowest, read);
                fastest = Math.max(fastest, read);
            }
        }
        try {
            pieces.deleteBefore(slowest);
        } catch (IOException gone) {
            // The folder goes with its worker.
        }
        return Optional.of(
                StepInputStanding.newBuilder().setStored(stored).setRead(fastest).build());
    }

    private void write(String name, String text) throws IOException {
        pieces.files().replace(pieces.folder().resolve(name), text);
    }

    /// {@return 0 for a file that is just being written}
    private long number(String name) {
        String text = read(name);
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }

    private String read(String name) {
        try {
            return pieces.files().text(pieces.folder().resolve(name), MAX_NOTE_BYTES).strip();
        } catch (IOException notYet) {
            return "";
        }
    }
}
