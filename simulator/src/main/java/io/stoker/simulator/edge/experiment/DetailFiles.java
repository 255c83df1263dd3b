package io.stoker.simulator.edge.experiment;

import de.siegmar.fastcsv.writer.CsvWriter;
import io.stoker.simulator.report.Detail;
import io.stoker.simulator.report.Distribution;
import io.stoker.simulator.report.GangLine;
import io.stoker.simulator.report.HeatMap;
import io.stoker.simulator.report.HeldShare;
import io.stoker.simulator.report.Interruption;
import io.stoker.simulator.report.PowerPoint;
import io.stoker.spec.text.CsvText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/// The numbers behind the report's pictures, a CSV file each.
final class DetailFiles {

    private DetailFiles() {}

    /// {@return the names of the files written}
    static List<String> write(Detail detail, Path folder) throws IOException {
        try (CsvWriter csv = CsvWriter.builder().build(folder.resolve("held-time.csv"))) {
            csv.writeRecord("use", "gpu_hours");
            for (HeldShare share : detail.heldTime()) {
                csv.writeRecord(share.use(), ResultFiles.text(share.gpuHours()));
            }
        }
        try (CsvWriter csv = CsvWriter.builder().build(folder.resolve("interruptions.csv"))) {
            csv.writeRecord("cause", "attempts", "back_p50_s", "back_p90_s", "back_p99_s");
            for (Interruption each : detail.interruptions()) {
                csv.writeRecord(
                        each.cause(),
                        Integer.toString(each.attempts()),
                        back(each, Distribution::p50),
                        back(each, Distribution::p90),
                        back(each, Distribution::p99));
            }
        }
        try (CsvWriter csv = CsvWriter.builder().build(folder.resolve("racks.csv"))) {
            csv.writeRecord("rack", "from_s", "held_ratio");
            for (HeatMap.Row row : detail.heat().rows()) {
                for (int i = 0; i < row.heldRatios().size(); i++) {
                    csv.writeRecord(
                            CsvText.guard(row.name()),
                            ResultFiles.text(i * detail.heat().columnSeconds()),
                            ResultFiles.text(row.heldRatios().get(i)));
                }
            }
        }
        try (CsvWriter csv = CsvWriter.builder().build(folder.resolve("power.csv"))) {
            csv.writeRecord("time_s", "kilowatts", "carbon_kg_per_h");
            for (PowerPoint point : detail.power()) {
                csv.writeRecord(
                        ResultFiles.text(point.seconds()),
                        ResultFiles.text(point.kilowatts()),
                        point.carbonKgPerHour().isPresent()
                                ? ResultFiles.text(point.carbonKgPerHour().getAsDouble())
                                : "");
            }
        }
        try (CsvWriter csv = CsvWriter.builder().build(folder.resolve("gangs.csv"))) {
            csv.writeRecord("job", "name", "gpus", "placed_s", "started_s", "ended_s", "ended");
            for (GangLine gang : detail.gangs()) {
                for (GangLine.Run run : gang.attempts()) {
                    csv.writeRecord(
                            Long.toString(gang.jobId()),
                            CsvText.guard(gang.name()),
                            ResultFiles.text(gang.gpus()),
                            ResultFiles.text(run.placedSeconds()),
                            ResultFiles.orEmpty(run.startedSeconds()),
                            ResultFiles.text(run.endedSeconds()),
                            run.ended());
                }
            }
        }
        return List.of("held-time.csv", "interruptions.csv", "racks.csv", "power.csv", "gangs.csv");
    }

    private static String back(Interruption each, Function<Distribution, Double> of) {
        return each.backSeconds().map(found -> ResultFiles.text(of.apply(found))).orElse("");
    }
}
