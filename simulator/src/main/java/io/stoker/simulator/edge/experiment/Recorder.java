package io.stoker.simulator.edge.experiment;

import io.stoker.simulator.edge.page.ReportPage;
import io.stoker.simulator.physics.AttemptCost;
import io.stoker.simulator.report.Detail;
import io.stoker.simulator.report.RunDetail;
import io.stoker.simulator.shell.Observer;
import io.stoker.simulator.shell.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/// Keeps a run in a folder: every event while it runs, the numbers and the report at its end.
final class Recorder implements AutoCloseable {

    private static final String EVENTS = "events.log.zst";

    private final Path folder;
    private final EventLog events;
    private RunDetail detail = new RunDetail(SimulatedCluster.START_AT, 0, 0);
    private long endAt;

    /// @param goesOn whether the events that are there stay
    Recorder(Path folder, boolean goesOn) {
        this.folder = folder;
        try {
            Files.createDirectories(folder);
            this.events = new EventLog(folder.resolve(EVENTS), SimulatedCluster.START_AT, goesOn);
        } catch (IOException unwritable) {
            throw new ExperimentException(
                    "--out %s cannot be written: %s".formatted(folder, unwritable));
        }
    }

    /// {@return who is to be told of the run}
    ///
    /// @param expectedSpanMillis how long it may take in virtual time
    /// @param nodes how many the cluster has
    Observer begin(long expectedSpanMillis, int nodes) {
        detail = new RunDetail(SimulatedCluster.START_AT, expectedSpanMillis, nodes);
        return Observer.both(detail, events);
    }

    /// {@return where everything goes}
    Path folder() {
        return folder;
    }

    /// {@return the log of all events}
    EventLog events() {
        return events;
    }

    /// {@return what the report will show}
    RunDetail detail() {
        return detail;
    }

    /// Goes on with what was learned before the run was interrupted.
    void goOn(RunDetail before) {
        detail = before;
    }

    /// The run is about to begin.
    void watch(LongFunction<AttemptCost> costs) {
        detail.askCosts(costs);
    }

    /// Reads the fleet's energy when it is time for it.
    void look(SimulatedCluster cluster) {
        if (cluster.now() >= detail.energyWantedAt()) {
            detail.energy(cluster.now(), cluster.fleet().use(cluster.now()));
        }
    }

    /// The run is over.
    ///
    /// @param at when it ended, epoch ms
    void end(long at) {
        endAt = at;
    }

    /// Writes all files but the events, which are there already.
    void write(Result result) {
        ResultFiles.write(result, folder);
        Detail found = detail.detail(endAt, result.measures());
        List<String> files = new ArrayList<>(List.of("result.json", "jobs.csv", "timeline.csv"));
        try {
            files.addAll(DetailFiles.write(found, folder));
            files.add(EVENTS);
            ReportPage.Head head =
                    new ReportPage.Head(
                            result.experiment(),
                            List.of(
                                    "seed " + result.seed(),
                                    "%.0f GPUs".formatted(result.measures().gpuCapacity()),
                                    result.stateLabel()),
                            result.notices(),
                            files);
            Files.writeString(
                    folder.resolve("report.html"),
                    ReportPage.html(
                            head, result.measures(), found, result.services(), result.pools()));
        } catch (IOException unwritable) {
            throw new ExperimentException(
                    "--out %s cannot be written: %s".formatted(folder, unwritable));
        }
    }

    @Override
    public void close() {
        events.close();
    }
}
