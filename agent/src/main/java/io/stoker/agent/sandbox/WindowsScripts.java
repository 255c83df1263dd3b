package io.stoker.agent.sandbox;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.spec.text.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Scripts that were saved on Windows. A shell takes their line endings and byte order mark for
/// parts of its commands, and may still exit with 0. The worker's copy of an upload is converted. A
/// file of the node is not Stoker's to change, so it is refused.
public final class WindowsScripts {
    private static final String UTF_8_MARK = "\u00ef\u00bb\u00bf";

    /// A process with a timeout reads the file, since a user could put a named pipe in its place.
    private static final String HAS_CRLF_OR_BOM =
            """
            export LC_ALL=C
            case $(head -c 256 -- "$1" | head -n 1) in
                ?ELF*) false ;;
                *"$(printf '\\r')" | "$(printf '\\357\\273\\277')"* | "$(printf '\\377\\376')"*) true ;;
                *) false ;;
            esac
            """;

    private WindowsScripts() {}

    /// {@return a file with LF and without a byte order mark, if it is a script from Windows}
    public static Optional<byte[]> converted(String name, byte[] bytes) {
        String raw = new String(bytes, ISO_8859_1);
        String text = raw.startsWith(UTF_8_MARK) ? raw.substring(UTF_8_MARK.length()) : raw;
        if (raw.startsWith("\u00ff\u00fe") || raw.startsWith("\u00fe\u00ff")) {
            try {
                text = new String(TextInput.decode(bytes).getBytes(UTF_8), ISO_8859_1);
            } catch (TextInput.NotTextException binary) {
                return Optional.empty();
            }
        }
        boolean script = name.endsWith(".sh") || name.endsWith(".bash") || text.startsWith("#!");
        // Where the first line has LF, a later CR is meant; an archive after the text has zeros.
        return script
                        && (!text.equals(raw) || text.startsWith("\r\n", text.indexOf('\n') - 1))
                        && text.indexOf('\0') < 0
                ? Optional.of(text.replace("\r\n", "\n").getBytes(ISO_8859_1))
                : Optional.empty();
    }

    /// Refuses a job whose one command starts such a script, by itself or with a shell.
    ///
    /// @param work where the worker starts
    /// @param reads hears of the file first, because its file system may hang
    public static void requireNone(
            JobSpec job,
            Path work,
            Enclosure enclosure,
            Optional<JobUser> user,
            Consumer<Path> reads)
            throws IOException, Program.NotRunnable {
        Optional<String> script =
                script(words(job.workload()))
                        .filter(name -> job.launch().image().isEmpty() || !name.startsWith("/"));
        script.map(work::resolve).ifPresent(reads);
        if (script.isPresent()
                && JobUser.filesOf(user).test(work.resolve(script.get()), Files::isRegularFile)
                && ChosenFolders.succeeds(
                        enclosure, user, HAS_CRLF_OR_BOM, work.resolve(script.get()))) {
            throw Program.NotRunnable.onAnyNode(
                    126,
                    "run: '%s' has Windows line endings (CRLF) or a byte order mark (BOM), which Linux reads as part of its commands; save it as UTF-8 with LF, or convert it with `dos2unix`"
                            .formatted(script.get()));
        }
    }

    /// A text without any of the shell's syntax is the list of its words. No other text is read.
    private static List<String> words(Workload workload) {
        return switch (workload) {
            case Workload.Exec exec -> exec.argv();
            case Workload.Script script when script.text().strip().matches("[\\w./=:,+ -]+") ->
                    List.of(script.text().strip().split(" +"));
            case Workload.Script _, Workload.Builtin _ -> List.of();
        };
    }

    private static Optional<String> script(List<String> words) {
        if (!words.isEmpty() && words.getFirst().matches("(.*/)?(ba|da|z)?sh|source|\\.")) {
            return words.stream().skip(1).dropWhile(word -> word.matches("-[eluvx]+")).findFirst();
        }
        return words.stream().findFirst().filter(name -> name.contains("/") && !name.contains("="));
    }
}
