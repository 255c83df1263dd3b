package io.stoker.cli.verb.job;

import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.model.edge.NodePaths;
import io.stoker.model.edge.SmallFile;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Suggestions;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.TreeJson;
import io.stoker.spec.sbatch.SlurmScript;
import io.stoker.spec.text.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A file that a user hands in: a job file, or a script.
///
/// @param name as the user gave it; `-` is standard input
public record SubmittedFile(String name, String text) {
    private static final int MAX_BYTES = 1 << 20;
    private static final String SCRIPT_NAMES = ".*\\.(sh|bash|zsh|ksh|py|pl|R|jl|slurm|sbatch)";
    private static final List<String> SETTINGS_KINDS =
            List.of("Lab", "Queue", "Reservation", "NodePool");
    private static final List<String> SETTINGS_SECTIONS =
            List.of("policy", "queues", "prices", "pools", "reservations");

    public static SubmittedFile read(String name, Session session) {
        return new SubmittedFile(
                name, name.equals("-") ? standardInput(session) : read(session.path(name), name));
    }

    /// {@return its YAML or JSON document; `null` for an empty file}
    public Json json() {
        return tree().map(TreeJson::of).orElse(Json.NULL);
    }

    Optional<Tree> tree() {
        try {
            return Trees.yaml(name, text);
        } catch (MalformedException malformed) {
            throw CliFailure.usage(malformed.problem().located());
        }
    }

    /// {@return whether it holds a cluster's settings, or was meant to}
    public boolean isSettings() {
        // Spares most submissions the YAML parser.
        if (isScript() || !mentions(SETTINGS_KINDS) && !mentions(SETTINGS_SECTIONS)) {
            return false;
        }
        Json document = json();
        return SETTINGS_KINDS.contains(document.at("kind").text())
                || document.at("run").absent()
                        && SETTINGS_SECTIONS.stream().anyMatch(key -> !document.at(key).absent());
    }

    private boolean mentions(List<String> words) {
        return words.stream().anyMatch(text::contains);
    }

    /// {@return whether it is a script, or was meant to be one}
    public boolean isScript() {
        return text.startsWith("#!")
                || name.matches(SCRIPT_NAMES)
                || text.lines().anyMatch(line -> line.startsWith("#SBATCH"))
                || !text.isBlank() && text.indexOf(':') < 0; // No job file is without fields.
    }

    /// {@return the job that it is as a batch script}
    ///
    /// @param arguments of the script
    /// @param options of `sbatch`
    /// @param output the file for its output when it names none, empty for none
    /// @param environment of whoever submits
    /// @param lenient whether what is not known or not supported is left out
    public SlurmScript.Job script(
            List<String> arguments,
            List<String> options,
            String output,
            Map<String, String> environment,
            Path directory,
            boolean lenient) {
        Path file = Path.of(name).getFileName();
        SlurmScript.Result result =
                SlurmScript.read(
                        new SlurmScript.Submission(
                                text,
                                name.equals("-") || file == null ? "sbatch" : file.toString(),
                                arguments,
                                options,
                                output,
                                environment,
                                NodePaths.of(directory),
                                System.currentTimeMillis(),
                                ZoneId::systemDefault,
                                lenient));
        return switch (result) {
            case SlurmScript.Job job -> job;
            case SlurmScript.Refused refused ->
                    throw CliFailure.usage(
                            name + ": " + String.join("\n  " + name + ": ", refused.problems()));
        };
    }

    private static String standardInput(Session session) {
        try {
            byte[] bytes = session.in().readNBytes(MAX_BYTES + 1);
            return decoded(bytes, "standard input");
        } catch (IOException broken) {
            throw new CliFailure(ExitCode.FAILURE, "standard input: " + broken);
        }
    }

    private static String read(Path path, String name) {
        try {
            if (!Files.exists(path)) {
                throw new CliFailure(ExitCode.NOT_FOUND, "there is no file " + name + nearby(path));
            }
            if (!Files.isRegularFile(path) || Files.size(path) > MAX_BYTES) {
                throw CliFailure.usage(name + ": expected a job file of at most 1 MiB");
            }
            return decoded(SmallFile.bytes(path, MAX_BYTES), name);
        } catch (IOException broken) {
            throw new CliFailure(ExitCode.NOT_FOUND, name + ": cannot be read: " + broken);
        }
    }

    private static String nearby(Path path) throws IOException {
        Path folder = path.toAbsolutePath().getParent();
        Path file = path.getFileName();
        if (folder == null || file == null || !Files.isDirectory(folder)) {
            return "";
        }
        List<String> names = new ArrayList<>();
        try (var files = Files.list(folder)) {
            files.forEach(found -> names.add(String.valueOf(found.getFileName())));
        }
        return Suggestions.hint(file.toString(), names);
    }

    private static String decoded(byte[] bytes, String name) {
        if (bytes.length > MAX_BYTES) {
            throw CliFailure.usage(name + ": expected a job file of at most 1 MiB");
        }
        try {
            return TextInput.decode(bytes, name);
        } catch (TextInput.NotTextException other) {
            throw CliFailure.usage(name + ": " + other.getMessage());
        }
    }
}
