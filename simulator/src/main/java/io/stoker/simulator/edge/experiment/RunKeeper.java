package io.stoker.simulator.edge.experiment;

import io.stoker.simulator.edge.checkpoint.Givens;
import io.stoker.simulator.edge.checkpoint.RunFile;
import io.stoker.simulator.report.RunDetail;
import io.stoker.simulator.report.RunTally;
import io.stoker.simulator.shell.Scenario;
import io.stoker.simulator.shell.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/// Puts a run on disk every so often, and takes it up again from there.
final class RunKeeper {

    private static final String FILE = "run.checkpoint";

    private final RunFile file;
    private final Keeping keeping;
    private final Recorder recorder;
    private final Givens givens;
    private final List<String> notices = new ArrayList<>();
    private long keptNanos;

    /// The objects of a run.
    ///
    /// @param detail what the report shows
    record Running(SimulatedCluster cluster, RunTally tally, Optional<RunDetail> detail) {}

    RunKeeper(Keeping keeping, Recorder recorder, Scenario scenario) {
        this.file = new RunFile(recorder.folder().resolve(FILE));
        this.keeping = keeping;
        this.recorder = recorder;
        this.givens = Givens.of(scenario, List.of(recorder.events()));
        this.keptNanos = System.nanoTime();
    }

    /// Looks whether there is a run to go on with, before anything is written.
    static void requireRun(Path folder) {
        if (!new RunFile(folder.resolve(FILE)).exists()) {
            throw new ExperimentException(
                    "--resume: there is no interrupted run in --out %s; leave --resume out to begin one"
                            .formatted(folder));
        }
    }

    /// {@return the run that was interrupted, and how long it had run}
    ///
    /// @throws ExperimentException when it cannot go on; the message says why
    RunFile.Saved resumed() {
        try {
            RunFile.Saved saved = file.read(givens);
            recorder.events().goOnAfter(saved.eventBytes());
            return saved;
        } catch (IOException unusable) {
            throw new ExperimentException("--resume: " + unusable.getMessage());
        }
    }

    /// Writes the run when it is time. What cannot be written costs the run nothing but its safety.
    ///
    /// @param wallNanos how long it has run so far
    /// @param interrupted abandons the write, so that the previous file stays
    void look(Running running, long wallNanos, BooleanSupplier interrupted) {
        long now = System.nanoTime();
        if (keeping.everyMillis() == 0 || now - keptNanos < keeping.everyMillis() * 1_000_000) {
            return;
        }
        try {
            long events = recorder.events().written();
            file.write(new RunFile.Saved(wallNanos, events, running), givens, interrupted);
        } catch (CancellationException abandoned) {
            return;
        } catch (IOException unwritable) {
            String notice = "the run was not kept on disk: " + unwritable.getMessage();
            if (!notices.contains(notice)) {
                notices.add(notice);
            }
        }
        keptNanos = System.nanoTime();
    }

    /// The run is over and needs no file any more.
    void end() {
        try {
            file.delete();
        } catch (IOException stays) {
            notices.add("the interrupted run could not be deleted: " + stays.getMessage());
        }
    }

    /// {@return what people should know}
    List<String> notices() {
        return notices;
    }
}
