package io.stoker.chaos.feature;

import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.generator.Draws;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.RunResult;
import io.stoker.model.worker.RunningWorker;
import java.util.List;

/// What agents, the leader and owners do with the files of jobs, every few seconds.
record ResultSteps(Client client, Draws draws) {
    private static final int PERIOD_SECONDS = 20;
    private static final Part.Seal SEAL = new Part.Seal("5ea1", 1, 1);

    /// Beside the jobs named "writer". With more, the commands would count as a loop's repeats.
    private static final int MAX_RESULTS = 4;

    /// In the end the store has every part, so that no job and no node waits for ever.
    void run(int seconds) {
        boolean last = seconds <= 0;
        if (!last) {
            for (Node node : List.copyOf(client.state().nodes())) {
                List.copyOf(node.holders()).forEach(this::report);
            }
            client.after(PERIOD_SECONDS, () -> run(seconds - PERIOD_SECONDS));
        }
        new NamedResultSteps(client, draws).run(last);
        for (JobResult result : List.copyOf(client.state().results().values())) {
            if (last || result.current().outcome() != RunResult.Outcome.OPEN) {
                result.parts().distinct().forEach(part -> keep(result.jobId(), part, last));
                if (last || draws.happens(0.02)) {
                    change(new ResultCommand.AcceptPartial(0, result.jobId(), Client.BY));
                }
            }
        }
    }

    /// For an even job id, the change is made twice in one set.
    private void change(Command change) {
        long id = ChangeJobs.jobOf(change);
        Command alone = ChangeJobs.copy(change, client.cluster().now(), id);
        client.send(_ -> id % 2 == 0 ? ChangeJobs.of(alone, List.of(id, id)) : alone);
    }

    private void report(Worker worker) {
        RunningWorker key = worker.key();
        if (!worker.job().spec().inputs().isEmpty() && draws.happens(0.1)) {
            client.send(
                    at -> new ResultCommand.AwaitInput(at, key.jobId(), key.epoch(), Client.BY));
        } else if (writes(worker) && draws.happens(0.5)) {
            client.send(at ->
                    new ResultCommand.ReportFiles(
                            at, key.jobId(), key.epoch(), key.rank(), List.of()));
        }
    }

    private boolean writes(Worker worker) {
        if (client.state().results().get(worker.job().id()) instanceof JobResult result) {
            var disk = new Place(worker.allocation().nodeId(), "");
            return worker.rank() < 3
                    && result.current().parts().stream().noneMatch(part -> part.isOriginalAt(disk));
        }
        return worker.job().spec().name().startsWith("writer")
                || client.state().results().size() < MAX_RESULTS;
    }

    private void keep(long jobId, Part part, boolean last) {
        if (!part.isSealed()) {
            var sealed = new ResultCommand.Sealed(jobId, part.id(), SEAL);
            client.send(at -> new ResultCommand.SealParts(at, List.of(sealed)));
        }
        if (last || draws.happens(0.02)) {
            client.send(at -> new ResultCommand.AddPlace(at, jobId, part.id(), Place.STORE));
        } else if (draws.happens(0.05)) {
            change(new ResultCommand.DropPlace(0, jobId, part.id(), part.id().origin(), Client.BY));
        }
    }
}
