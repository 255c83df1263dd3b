package io.stoker.embedded;

import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.Trees;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.TreeJson;
import io.stoker.spec.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Models, data sets and GPU rates: those that Stoker ships, and the files `models/NAME.yaml` and
/// `datasets/NAME.yaml` beside a cluster's file, which win.
final class Catalog {
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final double DEFAULT_EFFICIENCY = 0.4;

    /// Without a known size, a model trains on the usual compute-optimal amount of data.
    private static final double TOKENS_PER_PARAMETER = 20;

    private final Path folder;
    private final Json shipped;

    Catalog(Path folder) throws IOException {
        this.folder = folder;
        try (InputStream in =
                Objects.requireNonNull(Catalog.class.getResourceAsStream("catalog.yaml"))) {
            this.shipped =
                    yaml("catalog.yaml", new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    static Json read(Path file) throws IOException {
        return yaml(file.toString(), text(file));
    }

    static String text(Path file) throws IOException {
        return TextInput.read(file, MAX_FILE_BYTES);
    }

    /// {@return a map; one without keys for an empty text}
    static Json yaml(String source, String text) {
        try {
            Json document =
                    Trees.yaml(source, text).map(TreeJson::of).orElse(new Json.Obj(Map.of()));
            if (!(document instanceof Json.Obj)) {
                throw new IllegalArgumentException(source + ": expected `key: value` on each line");
            }
            return document;
        } catch (MalformedException malformed) {
            throw new IllegalArgumentException(malformed.problem().located(), malformed);
        }
    }

    /// @param dataset a name, or any other text, such as a path, that the job's program understands
    Training training(String model, String dataset) {
        Map<String, Json> keys =
                new LinkedHashMap<>(
                        find("models", model)
                                .orElseThrow(() ->
                                        new IllegalArgumentException(
                                                "model: expected one of %s, or a file models/NAME.yaml beside the cluster's file, found %s"
                                                        .formatted(
                                                                String.join(
                                                                        ", ",
                                                                        shipped.at("models")
                                                                                .fields()
                                                                                .keySet()),
                                                                model)))
                                .fields());
        double parameters = positive("parameters of model " + model, keys.remove("parameters"));
        double efficiency =
                keys.containsKey("efficiency")
                        ? positive("efficiency of model " + model, keys.remove("efficiency"))
                        : DEFAULT_EFFICIENCY;
        double epochs =
                keys.containsKey("epochs")
                        ? positive("epochs of model " + model, keys.remove("epochs"))
                        : 1;
        Optional<Json> data = find("datasets", dataset);
        double operations;
        if (keys.containsKey("operationsPerSample")) {
            operations =
                    positive(
                                    "operationsPerSample of model " + model,
                                    keys.remove("operationsPerSample"))
                            * positive(
                                    "samples of dataset " + dataset,
                                    data.orElse(shipped.at("datasets").at("imagenet"))
                                            .fields()
                                            .get("samples"));
        } else {
            operations =
                    6
                            * parameters
                            * data.filter(known ->
                                            known.fields().containsKey("tokens")
                                                    || !known.fields().containsKey("samples"))
                                    .map(known ->
                                            positive(
                                                    "tokens of dataset " + dataset,
                                                    known.fields().get("tokens")))
                                    .orElse(TOKENS_PER_PARAMETER * parameters);
        }
        return new Training(model, dataset, epochs * operations, efficiency, keys);
    }

    /// {@return dense 16-bit operations a second of one GPU}
    double flops(String gpuType) {
        Map<String, Json> rates = shipped.at("flops").fields();
        if (!rates.containsKey(gpuType)) {
            throw new IllegalArgumentException(
                    "model: the speed of %s is known, but the cluster has %s; give time.expected instead"
                            .formatted(String.join(", ", rates.keySet()), gpuType));
        }
        return positive(gpuType, rates.get(gpuType));
    }

    private Optional<Json> find(String kind, String name) {
        if (name.matches("\\w[\\w.-]*")
                && Files.exists(folder.resolve(kind).resolve(name + ".yaml"))) {
            try {
                return Optional.of(read(folder.resolve(kind).resolve(name + ".yaml")));
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }
        return Optional.ofNullable(shipped.at(kind).fields().get(name.toLowerCase(Locale.ROOT)));
    }

    private static double positive(String field, @Nullable Json value) {
        String text =
                value == null
                        ? "nothing"
                        : value instanceof Json.Num number ? number.literal() : value.text();
        return Quantities.number(text)
                .map(java.math.BigDecimal::doubleValue)
                .filter(number -> number > 0)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "%s: expected a number above 0 such as 7e9, found %s"
                                        .formatted(field, text)));
    }
}
