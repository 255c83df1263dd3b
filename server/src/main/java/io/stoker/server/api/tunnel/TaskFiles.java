package io.stoker.server.api.tunnel;

import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.edge.Frames;
import io.stoker.model.image.JobImage;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.server.access.Caller;
import io.stoker.server.access.Identity;
import io.stoker.server.access.NotAllowedException;
import io.stoker.server.api.job.TaskRoutes;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.port.Controller;
import io.stoker.server.port.TunnelRequest;
import io.stoker.server.result.FolderReading;
import io.stoker.server.result.ResultReading;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/// Sends the files of an array's tasks through one tunnel. Each task that has run is `START` with
/// its index, and then what its own tunnel would send: `DATA` and `EXIT`, or `FAILED`. The last
/// frame is `END` with the number of all tasks.
///
/// @param controller as the caller may use it
record TaskFiles(
        Controller controller,
        Controller whole,
        Caller caller,
        TunnelRoutes tunnels,
        OutputRoutes outputs) {

    private static final int PAGE_TASKS = 1_000;

    Reply open(Request request) {
        JobImage array = new TaskRoutes(controller.views()).array(request);
        var target = new TunnelRequest(0, array.id(), 0, 0, OutputRoutes.FILES, "");
        controller.requireAccess(target);
        Request.Query query = request.query();
        if (query.flag("checkpoint")) {
            OutputRoutes.requireWholeCheckpoint(query);
        }
        Identity who = request.caller();
        return new Reply.Tunnel(
                tunnels.connect(
                        who,
                        target,
                        () ->
                                Optional.of(
                                        LocalTunnel.open(
                                                frames -> sendAs(who, array, query, frames)))));
    }

    /// The tunnel has a thread of its own, and each task is checked for the caller.
    private void sendAs(Identity who, JobImage array, Request.Query query, Frames frames)
            throws IOException {
        try {
            caller.as(
                    who,
                    () -> {
                        try {
                            sendAll(array, query, frames);
                            return frames;
                        } catch (IOException broken) {
                            throw new UncheckedIOException(broken);
                        }
                    });
        } catch (UncheckedIOException broken) {
            throw broken.getCause();
        }
    }

    private void sendAll(JobImage array, Request.Query query, Frames frames) throws IOException {
        ArrayRules rules = array.spec().array().orElseThrow();
        try (var series = new ResultReading.Series(whole)) {
            for (int first = 0; first < rules.count(); first += PAGE_TASKS) {
                List<Long> ids =
                        IntStream.range(first, Math.min(rules.count(), first + PAGE_TASKS))
                                .mapToObj(place -> ArrayTask.numberOf(array.id(), place))
                                .toList();
                Map<Long, JobImage> records = new TaskRoutes(controller.views()).records(ids);
                for (int i = 0; i < ids.size(); i++) {
                    if (records.get(ids.get(i)) instanceof JobImage task
                            && task.attemptCount() > 0) {
                        frames.write(Frames.Type.START, Integer.toString(rules.indexAt(first + i)));
                        sendOrFail(task, query, series, frames);
                    }
                }
            }
        }
        frames.write(Frames.Type.END, Integer.toString(rules.count()));
    }

    private void sendOrFail(
            JobImage task, Request.Query query, ResultReading.Series series, Frames frames)
            throws IOException {
        try {
            TunnelRequest target = tunnels.target(task, query, OutputRoutes.FILES);
            boolean exact = query.flag("exact");
            if (query.flag("checkpoint")) {
                controller.requireAccess(target);
                new FolderReading(whole, OutputRoutes.path(query), exact)
                        .sendCheckpoint(task, frames);
            } else if (outputs.reading(task, query, target, series::of).orElse(null)
                    instanceof ResultReading reading) {
                outputs.send(reading, query, exact, frames);
            } else {
                relay(target, frames);
            }
        } catch (IOException failed) {
            frames.write(Frames.Type.FAILED, ArchiveReader.describe(failed));
        } catch (ProblemException | NotAllowedException refused) {
            frames.write(Frames.Type.FAILED, String.valueOf(refused.getMessage()));
        }
    }

    /// Passes on what one worker's node sends. The node cannot speak for another task.
    private void relay(TunnelRequest target, Frames client) throws IOException {
        try (Frames node = Frames.over(controller.tunnel(target).join())) {
            Frames.Frame frame = node.read();
            for (; frame.type() == Frames.Type.DATA; frame = node.read()) {
                client.write(Frames.Type.DATA, frame.bytes(), frame.bytes().length);
            }
            byte[] notes = ChunkSender.require(frame, Frames.Type.EXIT).bytes();
            client.write(Frames.Type.EXIT, notes, notes.length);
        } catch (CompletionException failed) {
            throw tunnels.unreachable(target, failed.getCause());
        }
    }
}
