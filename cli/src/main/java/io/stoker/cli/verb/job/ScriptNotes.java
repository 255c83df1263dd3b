package io.stoker.cli.verb.job;

import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.JobVariables;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import io.stoker.spec.sbatch.Fate;
import io.stoker.spec.sbatch.Note;
import io.stoker.spec.sbatch.SlurmScript;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Says what became of the options of a batch script.
public final class ScriptNotes {
    private static final Pattern NOT_IN_COMMENTS =
            Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\uFFFE\\uFFFF]");

    private ScriptNotes() {}

    /// Prints the job file that a script becomes, with a list for each [Fate] as comments.
    ///
    /// @return the exit code
    static int explain(JobRequest request, OutputFormat format, Session session) {
        SlurmScript.Job script =
                request.script()
                        .orElseThrow(() ->
                                CliFailure.usage(
                                        "--explain: expected a script that begins with #!, found a job file or a command"
                                                + "\n  `--dry-run` checks those."));
        // The notes are comments of YAML, which JSON does not have.
        boolean json = format == OutputFormat.JSON || format == OutputFormat.JSONL;
        PrintStream notes = json ? session.err() : session.out();
        lists(script.notes(), List.of(Fate.values()), notes);
        Listing.printDocument(
                session,
                json ? format : OutputFormat.YAML,
                withoutInherited(JsonReader.read(request.body()), notes, session),
                () -> {});
        return ExitCode.OK;
    }

    /// Takes the submitter's own variables out of a job and prints their names. A value may be a
    /// secret whatever its name, and this output is saved and shared.
    private static Json withoutInherited(Json job, PrintStream notes, Session session) {
        Map<String, Json> variables = new LinkedHashMap<>(job.at("env").fields());
        List<String> inherited =
                variables.entrySet().stream()
                        .filter(variable ->
                                variable.getValue()
                                        .text()
                                        .equals(session.environment().get(variable.getKey())))
                        .map(Map.Entry::getKey)
                        .toList();
        if (inherited.isEmpty()) {
            return job;
        }
        notes.printf(
                "# from your environment, values not shown; submit this file with:%n#   --export %s%n",
                oneLine(String.join(",", inherited)));
        inherited.forEach(variables::remove);
        Map<String, Json> fields = new LinkedHashMap<>(job.fields());
        fields.put("env", new Json.Obj(variables));
        JobVariables.changePrivateNames(fields, List.of(), inherited);
        return new Json.Obj(fields);
    }

    /// Prints the notes with these fates, each kind below its heading, as comments.
    static void lists(List<Note> notes, List<Fate> fates, PrintStream out) {
        int origins = notes.stream().mapToInt(note -> note.origin().length()).max().orElse(0);
        int options = notes.stream().mapToInt(note -> note.what().length()).max().orElse(0);
        String line =
                "#   %-" + Math.max(1, origins) + "s  %-" + Math.clamp(options, 1, 60) + "s  %s%n";
        for (Fate fate : fates) {
            List<Note> some = notes.stream().filter(note -> note.fate() == fate).toList();
            if (!some.isEmpty()) {
                out.printf("# %s:%n", fate == Fate.REFUSED ? "left out" : fate.word());
                some.forEach(note ->
                        out.printf(
                                line,
                                oneLine(note.origin()),
                                oneLine(note.what()),
                                oneLine(note.becomes())));
            }
        }
    }

    /// A line break in a foreign key would end the comment, and its rest would be keys of the job.
    private static String oneLine(String text) {
        return NOT_IN_COMMENTS
                .matcher(text)
                .replaceAll(found -> "\\\\u%04x".formatted(found.group().codePointAt(0)));
    }

    /// Tells who submits a script that not all is as it asks.
    public static void tell(SlurmScript.Job script, String name, Session session) {
        if (script.manner().quiet()) {
            return;
        }
        for (Note note : script.notes()) {
            if (note.fate() == Fate.REFUSED) {
                session.say(
                        "%s %s: left out %s: %s"
                                .formatted(
                                        session.errInk().yellow("warning:"),
                                        note.origin(),
                                        note.what(),
                                        note.becomes()));
            }
        }
        script.differences(name).ifPresent(text -> session.say("note: " + text));
    }
}
