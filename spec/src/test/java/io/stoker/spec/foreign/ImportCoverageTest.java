package io.stoker.spec.foreign;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.jobfile.ServiceFile;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.TreeJson;
import io.stoker.spec.json.YamlWriter;
import io.stoker.spec.sbatch.Fate;
import io.stoker.spec.sbatch.Note;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Every field of the files in `imports` is mapped or reported.
class ImportCoverageTest {

    private static final Path FOLDER = Path.of("src/test/resources/imports");

    static List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static String text(String name) throws IOException {
        return Files.readString(FOLDER.resolve(name));
    }

    private static Imported read(String name, String text) {
        return ForeignSystem.valueOf(name.split("-")[0].toUpperCase(Locale.ROOT))
                .read(text, Path.of("/here"), Path.of("/home/ana"));
    }

    /// {@return for the path of each value, the document with that value changed}
    private static Map<String, Json> changes(String path, Json node) {
        Map<String, Json> all = new LinkedHashMap<>();
        switch (node) {
            case Json.Obj(var members) ->
                    members.forEach((key, value) ->
                            changes(path.isEmpty() ? key : path + "." + key, value)
                                    .forEach((at, changed) -> {
                                        var copy = new LinkedHashMap<>(members);
                                        copy.put(key, changed);
                                        all.put(at, new Json.Obj(copy));
                                    }));
            case Json.Arr(var items) ->
                    IntStream.range(0, items.size())
                            .forEach(i ->
                                    changes(path + "[" + i + "]", items.get(i))
                                            .forEach((at, changed) -> {
                                                var copy = new ArrayList<>(items);
                                                copy.set(i, changed);
                                                all.put(at, new Json.Arr(copy));
                                            }));
            case Json.Num number -> all.put(path, Json.of(number.whole() + 1_000));
            case Json.Bool(var truth) -> all.put(path, Json.of(!truth));
            default -> all.put(path, Json.of("other"));
        }
        return all;
    }

    /// An approximation speaks for its own key and for the entries of a list or map there, not for
    /// whole pods.
    private static boolean reports(Note note, String path) {
        return Stream.of(
                        note.fate() == Fate.IGNORED
                                ? note.becomes().split(", ")
                                : new String[] {note.what()})
                .filter(path::startsWith)
                .map(key -> path.substring(key.length()))
                .anyMatch(below ->
                        below.matches("([.\\[].*)?")
                                && (note.fate() != Fate.APPROXIMATED
                                        || !below.contains(".template")));
    }

    private static List<String> texts(Imported imported) {
        return imported.notes().stream().map(Note::becomes).sorted().toList();
    }

    private static boolean changesResult(String name, Json changed, Imported before) {
        try {
            Imported after = read(name, YamlWriter.write(changed));
            return !after.file().equals(before.file()) || !texts(after).equals(texts(before));
        } catch (ImportException refused) {
            return true;
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void eachFieldChangesTheResultOrIsReported(String name) throws IOException, MalformedException {
        Imported imported = read(name, text(name));
        Map<String, Json> silent = changes("", TreeJson.of(Trees.read(text(name), Format.YAML)));
        assertThat(silent).hasSizeGreaterThan(5);

        silent.keySet()
                .removeIf(path -> imported.notes().stream().anyMatch(note -> reports(note, path)));
        silent.values().removeIf(changed -> changesResult(name, changed, imported));

        assertThat(silent.keySet()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("files")
    void theResultIsValid(String name) throws IOException, MalformedException {
        Imported imported = read(name, text(name));
        Tree file = Trees.read(YamlWriter.write(imported.without(List.of("upload"))), Format.YAML);
        var defaults = new JobFile.Defaults(0, "ana");
        List<FileProblem> problems = new ArrayList<>();
        if (ServiceFile.isService(file)) {
            ServiceFile.parse(file, defaults, problems);
        } else if (JobFile.parse(file, defaults) instanceof JobFile.Refused refused) {
            problems.addAll(refused.problems());
        }
        assertThat(problems).isEmpty();
        assertThat(imported.notes())
                .filteredOn(Note::warns)
                .allMatch(note -> note.becomes().equals(Containers.NO_VOLUMES));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    skypilot-task;    upload;                    /here/src
                    skypilot-task;    ports;                     p8888
                    skypilot-task;    run;                       --port ${STOKER_PORT_P8888:-8888} --seed 8888
                    skypilot-task;    retries.exitCodes.requeue; 33
                    skypilot-service; replicas.target.rate;      2.5
                    skypilot-service; readiness.http;            /health
                    skypilot-service; run;                       --port=${PORT} localhost:${PORT}/v1
                    k8s-deployment;   run;                       --port "$PORT" --tokens 8000
                    k8s-deployment;   rollout.surge;             2
                    k8s-cronjob;      nodeSelector;              disk=nvme,zone=a|zone=b,!hostname=n1,!hostname=n2
                    k8s-cronjob;      scratch;                   20Gi
                    k8s-cronjob;      requests.efa;              4
                    k8s-cronjob;      retries.rules;             fail
                    k8s-pytorchjob;   retries;                   100
                    k8s-jobset;       roles;                     hostname=n1
                    ray-submission;   upload;                    ./src
                    """)
    void newerKeysAreWritten(String name, String key, String expected) throws IOException {
        assertThat(read(name, text(name + ".yaml")).file().at(key).toString()).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"serve", "sh -c 'serve --port 8080'"})
    void aServiceWhosePortCannotBeReplacedIsNotComplete(String run) {
        String task =
                "{service: {replicas: 2}, resources: {ports: 8080}, run: \"%s\"}".formatted(run);
        assertThat(read("skypilot", task).notes())
                .filteredOn(Note::warns)
                .extracting(Note::becomes)
                .containsExactly(FixedPort.NOT_FOUND);
    }
}
