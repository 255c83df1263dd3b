package io.stoker.agent.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds out whether a program that failed had said that it got no more memory: the kernel does not
/// know, and the exit code is that of any other error.
final class MemoryWords {

    /// Launchers add some lines of their own below the last words of a rank.
    private static final int LAST_BYTES = 16_384;

    private static final Pattern WORDS =
            Pattern.compile(
                    "(?m)^(?:\\[\\w+\\]:? ?)?(?:Exception in thread .* |Terminating due to )?"
                            + "(MemoryError|numpy\\.[\\w.]*_ArrayMemoryError"
                            + "|torch\\.(?:cuda\\.)?OutOfMemoryError"
                            + "|RuntimeError: CUDA out of memory"
                            + "|java\\.lang\\.OutOfMemoryError)\\b");

    /// Errors that a lack of memory does not cause in a launcher or another rank.
    private static final Pattern OTHER_ERROR =
            Pattern.compile(
                    "(?m)^(?:\\[\\w+\\]:? ?)?(?:Assertion|Attribute|FileNotFound|Import|Index|Key|ModuleNotFound|Name|Permission|Type|Value|ZeroDivision)Error\\b");

    /// Python prints this between an error and one that its handler raised.
    private static final Pattern CHAINED =
            Pattern.compile("the above exception|The above exception");

    private MemoryWords() {}

    /// {@return the error by which the end of a log tells of it}
    static Optional<String> in(Path log) {
        return in(tail(log));
    }

    /// {@return the end of a log; empty when there is none}
    static String tail(Path log) {
        try (FileChannel file = FileChannel.open(log, StandardOpenOption.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate(LAST_BYTES);
            long from = Math.max(0, file.size() - LAST_BYTES);
            while (bytes.hasRemaining() && file.read(bytes, from + bytes.position()) > 0) {
                // Until the buffer is full or the file read.
            }
            return new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
        } catch (IOException noLog) {
            return "";
        }
    }

    /// A program that has printed the error and gone on may fail for another reason later.
    static Optional<String> in(String text) {
        return WORDS.matcher(text)
                .results()
                .reduce((_, later) -> later)
                .filter(last -> {
                    String after = text.substring(last.end());
                    return !OTHER_ERROR.matcher(after).find() || CHAINED.matcher(after).find();
                })
                .map(last -> last.group(1));
    }
}
