package io.stoker.simulator.edge.experiment;

import io.stoker.simulator.edge.trace.CarbonSeries;
import io.stoker.simulator.edge.trace.TraceException;
import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.physics.CarbonIntensity;
import io.stoker.simulator.shell.SimulatedCluster;
import java.nio.file.Path;
import java.util.Optional;

/// Reads `carbon`, the grid's intensity: `surf-2022`, grams a kilowatt-hour such as `300`, or a
/// file such as `grid.csv` with the columns of [CarbonSeries]. A run begins at the first midnight
/// (UTC) of a series.
final class CarbonReader {

    private static final double MOST_GRAMS = 10_000;

    private CarbonReader() {}

    static Optional<CarbonIntensity> read(Section fields, TraceFolder traces, Path folder) {
        Optional<String> text = fields.text("carbon");
        if (text.isEmpty()) {
            return Optional.empty();
        }
        boolean file = text.get().endsWith(".csv") || text.get().endsWith(".csv.gz");
        try {
            if (file || text.get().equals(CarbonSeries.PRESET)) {
                Path series = file ? folder.resolve(text.get()) : traces.file(CarbonSeries.FILE);
                return Optional.of(CarbonSeries.read(series, SimulatedCluster.START_AT));
            }
            double grams = Section.plain(text.get()).orElse(-1.0);
            if (grams >= 0 && grams <= MOST_GRAMS) {
                return Optional.of(CarbonIntensity.steady(grams));
            }
        } catch (TraceException wrong) {
            throw new ExperimentException(fields.at("carbon"), "carbon: " + wrong.getMessage());
        }
        throw fields.wrong(
                "carbon", "surf-2022, a CSV file, or grams a kilowatt-hour from 0 to 10000");
    }
}
