package io.stoker.simulator.edge.trace;

import io.stoker.simulator.physics.CarbonIntensity;
import java.nio.file.Path;
import java.util.List;

/// Reader of a grid's carbon intensity over time.
///
/// Columns: `timestamp,carbon_intensity`, UTC and grams of carbon dioxide a kilowatt-hour, at even
/// distances. The preset is the Dutch grid in 2022, every 15 minutes over 52 weeks.
///
/// Source of the preset: inputs of OpenDC for SURF Lisa.
public final class CarbonSeries {

    /// What experiments call the preset.
    public static final String PRESET = "surf-2022";

    /// Where it lies in the folder of traces.
    public static final String FILE = "surf/carbon_NL_2022.csv.gz";

    private record Reading(long at, double gramsPerKwh) {}

    private CarbonSeries() {}

    /// Reads a file.
    ///
    /// @param startAt the midnight at which the run begins, epoch ms; each value keeps its time of
    ///   day
    /// @throws TraceException when a row is broken or missing: all after it would count too early
    public static CarbonIntensity read(Path file, long startAt) {
        TraceRead<Reading> read =
                CsvRows.read(
                        file,
                        List.of("timestamp", "carbon_intensity"),
                        row -> new Reading(row.time("timestamp"), row.decimal("carbon_intensity")));
        if (!read.broken().isEmpty()) {
            throw new TraceException(String.join("; ", read.notices()));
        }
        List<Reading> rows = read.rows();
        if (rows.size() < 2) {
            throw new TraceException(
                    "%s: expected two values or more, found %d".formatted(file, rows.size()));
        }
        long step = rows.get(1).at() - rows.getFirst().at();
        for (int i = 1; i < rows.size(); i++) {
            if (step < 1 || rows.get(i).at() - rows.get(i - 1).at() != step) {
                throw new TraceException(
                        "%s: expected values every %d s, found another distance before line %d"
                                .formatted(file, step / 1_000, i + 2));
            }
        }
        // The run begins at the first midnight of the series.
        return new CarbonIntensity(
                startAt - Math.floorMod(-rows.getFirst().at(), 86_400_000L),
                step,
                rows.stream().mapToDouble(Reading::gramsPerKwh).toArray());
    }
}
