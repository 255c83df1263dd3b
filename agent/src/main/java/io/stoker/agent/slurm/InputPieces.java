package io.stoker.agent.slurm;

import com.google.protobuf.ByteString;
import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.EffectiveAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A step's standard input as the files `input.0`, `input.1` and so on. An empty one is the last.
/// Shell programs write and read them, so a restart of the agent loses nothing.
///
/// @param files access with the rights of the job
record InputPieces(Path folder, UserFiles files) {

    static final int MAX_BYTES = 256 << 10;

    /// How many pieces may wait for the next reader.
    static final int WINDOW = 64;

    /// The command's side: cuts descriptor 9 into pieces. A piece is complete once the next one
    /// exists, or the file `spooled`. A line on descriptor 7 says that pieces were deleted.
    static final String CUT =
            """
            spool() {
              n=0
              trap 'kill "$reader"; exit' TERM
              while dd bs=MAX_BYTES count=1 of="$ask/input.$n" <&9 & reader=$!; wait "$reader"; do
                [ -s "$ask/input.$n" ] || { true > "$ask/spooled"; return; }
                n=$((n + 1))
                true > "$ask/input.$n"
                while [ -e "$ask/input.$((n - WINDOW))" ]; do read -r _ <&7; done
              done
              true > "$ask/unreadable"
            }
            """
                    .replace("MAX_BYTES", Integer.toString(MAX_BYTES))
                    .replace("WINDOW", Integer.toString(WINDOW));

    Path file(long number) {
        return folder.resolve("input." + number);
    }

    /// {@return whether the command has written all of this piece}
    boolean isComplete(long number) {
        return files.exists(file(number + 1))
                || files.exists(folder.resolve("spooled")) && files.exists(file(number));
    }

    /// {@return the command's complete pieces in a range, until they have this many bytes}
    List<ByteString> complete(long from, long to, int enoughBytes) throws IOException {
        List<ByteString> pieces = new ArrayList<>();
        long bytes = 0;
        for (long number = from;
                number < to && bytes < enoughBytes && isComplete(number);
                number++) {
            pieces.add(ByteString.copyFrom(files.read(file(number), MAX_BYTES)));
            bytes += pieces.getLast().size();
        }
        return pieces;
    }

    /// Deletes the pieces before this one, oldest first.
    ///
    /// @return whether there were any
    boolean deleteBefore(long number) throws IOException {
        return files.access(() -> {
            long first = number;
            while (EffectiveAccess.exists(file(first - 1))) {
                first--;
            }
            for (long one = first; one < number; one++) {
                Files.delete(file(one));
            }
            return first < number;
        });
    }

    /// Wakes the shell program that waits at a named pipe in the folder.
    void wake(String pipe) {
        send(pipe, "\n");
    }

    /// Releases a task that opens `/dev/stdin` after its writer has gone, and waits for another.
    void releaseReader(String pipe) {
        send(pipe, "");
    }

    private void send(String pipe, String text) {
        try {
            files.send(folder.resolve(pipe), text);
        } catch (IOException notWaiting) {
            // It has not begun, or has enough lines to read.
        }
    }
}
