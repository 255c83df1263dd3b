package io.stoker.agent.sandbox;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.EffectiveAccess;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.feature.SetupCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Says in a worker's log when a script that its job names was saved on Windows, which a shell's
/// own errors do not. The job still starts, because some such scripts work.
public record ScriptWarnings(
        WorkerDirectory directory, Enclosure enclosure, Optional<JobUser> user) {
    private static final int MAX_SCRIPTS = 8;

    /// A relative path as a command.
    private static final Pattern COMMAND =
            Pattern.compile("(?m)(?:^|[;&|]|\\b(?:exec|srun|sh -c) )[ \t]*+([\\w.-]++/[\\w./-]++)");

    private static final Pattern SHELL_FILE =
            Pattern.compile("(?<![^\\s\"'])([\\w./-]++)(?<=\\.sh|\\.bash)");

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

    /// @param work where the worker starts
    public void write(JobSpec job, Path work) throws IOException {
        String text =
                SetupCommand.of(job).orElse("")
                        + "\n"
                        + switch (job.workload()) {
                            case Workload.Exec exec -> String.join(" ", exec.argv());
                            case Workload.Script script -> script.text();
                            case Workload.Builtin _ -> "";
                        };
        List<String> commands = find(COMMAND, text);
        Set<String> scripts = new LinkedHashSet<>(commands);
        scripts.addAll(find(SHELL_FILE, text));
        UserFiles files = JobUser.filesOf(user);
        for (String name : scripts) {
            Path file = work.resolve(name);
            if (!files.test(file, Files::isRegularFile)) {
                continue;
            }
            if (ChosenFolders.succeeds(enclosure, user, HAS_CRLF_OR_BOM, file)) {
                directory.explain(
                        "'%s' has Windows line endings (CRLF) or a byte order mark (BOM), which Linux reads as part of its commands; save it as UTF-8 with LF, or convert it with `dos2unix`"
                                .formatted(name));
            }
            if (commands.contains(name)
                    && !text.contains("chmod")
                    && !files.test(file, EffectiveAccess::isExecutable)) {
                directory.explain(
                        "'%s' is not executable; chmod +x it or name its interpreter first"
                                .formatted(name));
            }
        }
    }

    private static List<String> find(Pattern pattern, String text) {
        // A continued line begins with an argument, not with a command.
        return pattern.matcher(text.replace("\\\n", " "))
                .results()
                .map(found -> found.group(1))
                .distinct()
                .limit(MAX_SCRIPTS)
                .toList();
    }
}
