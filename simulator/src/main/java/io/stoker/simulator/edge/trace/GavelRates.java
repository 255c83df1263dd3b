package io.stoker.simulator.edge.trace;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stoker.simulator.physics.MeasuredRates;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reader of the throughputs of Gavel, steps a second.
///
/// `{TYPE: {"('MODEL', GPUS)": {"null": RATE, "('MODEL2', GPUS)": [RATE, RATE2]}}}`; the type is
/// `v100`, `p100` or `k80`, with `_unconsolidated` for GPUs of several nodes. A rate of 0 says that
/// it did not fit.
///
/// Source: `stanford-futuredata/gavel`, tag osdi20.
public final class GavelRates {

    private static final String FILE = "gavel/simulation_throughputs.json.gz";
    private static final int MAX_CHARACTERS = 16_000_000;
    private static final String APART = "_unconsolidated";
    private static final Pattern KEY = Pattern.compile("\\('(.+)', (\\d+)\\)");

    private GavelRates() {}

    /// {@return all models that were measured, by name}
    ///
    /// @throws TraceException when the file is missing or of another kind
    public static List<MeasuredRates.Model> read(TraceFolder traces) {
        return read(traces.file(FILE));
    }

    /// {@return the models of the file that lies beside a trace and has `throughputs.json` in its
    /// name; none when there is no such file}
    static List<MeasuredRates.Model> beside(Path trace) {
        Path folder = Optional.ofNullable(trace.toAbsolutePath().getParent()).orElse(Path.of("."));
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(
                            file -> String.valueOf(file.getFileName()).contains("throughputs.json"))
                    .sorted()
                    .findFirst()
                    .map(GavelRates::read)
                    .orElse(List.of());
        } catch (IOException unreadable) {
            throw new TraceException(
                    "%s cannot be listed: %s".formatted(folder, unreadable.getMessage()),
                    unreadable);
        }
    }

    private static List<MeasuredRates.Model> read(Path file) {
        JsonNode root;
        try (BufferedReader text = TraceInput.open(file)) {
            var limit = StreamReadConstraints.builder().maxDocumentLength(MAX_CHARACTERS).build();
            root =
                    new ObjectMapper(JsonFactory.builder().streamReadConstraints(limit).build())
                            .readTree(text);
        } catch (IOException unreadable) {
            throw new TraceException(
                    "%s cannot be read: %s".formatted(file, unreadable.getMessage()), unreadable);
        }
        Map<String, MeasuredRates.Model> models = new TreeMap<>();
        for (Map.Entry<String, JsonNode> type : root.properties()) {
            for (Map.Entry<String, JsonNode> work : type.getValue().properties()) {
                add(type.getKey(), work.getKey(), work.getValue(), models);
            }
        }
        if (models.isEmpty()) {
            throw new TraceException("%s: expected rates by type, found none".formatted(file));
        }
        return new ArrayList<>(models.values());
    }

    private static void add(
            String type, String work, JsonNode rates, Map<String, MeasuredRates.Model> models) {
        Matcher key = KEY.matcher(work);
        double alone = rates.path("null").asDouble(0);
        if (!key.matches() || alone <= 0) {
            return;
        }
        boolean apart = type.endsWith(APART);
        String gpu = type.replace(APART, "").toUpperCase(Locale.ROOT);
        MeasuredRates.Model before =
                models.getOrDefault(
                        key.group(1),
                        new MeasuredRates.Model(key.group(1), Map.of(), Map.of(), Map.of()));
        Map<String, Double> compact = new TreeMap<>(before.compact());
        Map<String, Double> spread = new TreeMap<>(before.apart());
        Map<String, Double> beside = new TreeMap<>(before.beside());
        (apart ? spread : compact).put(gpu + "/" + key.group(2), alone);
        if (!apart && key.group(2).equals("1")) {
            for (Map.Entry<String, JsonNode> pair : rates.properties()) {
                Matcher other = KEY.matcher(pair.getKey());
                double together = pair.getValue().path(0).asDouble(0);
                if (other.matches() && other.group(2).equals("1") && together > 0) {
                    beside.put(gpu + "/" + other.group(1), Math.max(1, alone / together));
                }
            }
        }
        models.put(key.group(1), new MeasuredRates.Model(before.name(), compact, spread, beside));
    }
}
