package io.stoker.server.upload;

import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.model.feature.JobInputs;
import io.stoker.model.image.JobImage;
import io.stoker.model.node.NodeState;
import io.stoker.model.result.InputResults;
import io.stoker.model.result.JobResult;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.protocol.files.InputOffer;
import io.stoker.server.port.Controller;
import io.stoker.server.port.TunnelRequest;
import io.stoker.server.result.ResultViews;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Passes the outputs of a job to an agent of release 0.5.0, while a cluster is being upgraded. The
/// frames are those of [InputOffer].
final class InputRelay {
    private static final int MAX_SENDING = 16;

    /// Bounds the tunnels for one start of a gang.
    private static final long MAX_PARTS_TIMES_WORKERS = 100_000;

    private static final long TURN_SECONDS = 10;
    private static final Duration MAX_TRANSFER = Duration.ofHours(6);

    private final Controller controller;
    private final Semaphore sending = new Semaphore(MAX_SENDING, true);

    InputRelay(Controller controller) {
        this.controller = controller;
    }

    /// @param reader a job that has a worker on the asking node
    void serve(Frames frames, JobSpec reader, String number, String node) throws IOException {
        Views views = controller.views();
        JobImage input =
                reader.inputs().stream()
                        .filter(id -> id.toString().equals(number))
                        .findFirst()
                        .flatMap(views::anyJob)
                        .filter(job -> InputResults.mayRead(reader.user(), job.spec().user()))
                        .orElseThrow(() -> new IOException("the controller does not know the job"));
        InputParts found = InputParts.of(views, input, reader);
        JobImage source = found.source();
        List<JobImage> jobs = source.state().terminal() ? found.jobs() : List.of();
        List<InputParts.Part> parts =
                jobs.stream().flatMap(job -> found.partsOf(job).stream()).toList();
        boolean completed =
                source.state() == JobState.COMPLETED && JobInputs.hasOutputs(source.spec());
        boolean forgotten =
                completed && jobs.size() < source.spec().array().map(ArrayRules::count).orElse(1);
        boolean here =
                !parts.isEmpty()
                        && !forgotten
                        && parts.stream().allMatch(part -> name(part).equals(node));
        new InputOffer(
                        InputParts.folder(input),
                        found.version(jobs),
                        completed,
                        source.spec().user(),
                        here,
                        here && found.ofArray() ? parts.size() : 0,
                        forgotten
                                ? "the controller no longer knows where all its tasks ran"
                                : problem(source, parts, reader))
                .writeTo(frames);
        ChunkSender.expect(frames, Frames.Type.READY);
        frames.closeAfter(MAX_TRANSFER);
        sendAll(parts, frames);
    }

    private String problem(JobImage source, List<InputParts.Part> parts, JobSpec reader) {
        if (parts.isEmpty()) {
            return source.state().terminal() ? "it has run no program" : "it has not ended";
        }
        if ((long) parts.size() * reader.workers() > MAX_PARTS_TIMES_WORKERS) {
            return "expected at most %d copies of folders, found %d folders for %d workers; give all nodes the same nodeOutputs on a shared file system"
                    .formatted(MAX_PARTS_TIMES_WORKERS, parts.size(), reader.workers());
        }
        // What a job has completed is worth the retries, for which its node may come back.
        return source.state() == JobState.COMPLETED ? "" : nodeDown(parts).orElse("");
    }

    private Optional<String> nodeDown(List<InputParts.Part> parts) {
        return parts.stream()
                .filter(part ->
                        controller
                                .views()
                                .node(part.nodeId())
                                .filter(one -> one.state() != NodeState.LOST)
                                .isEmpty())
                .findFirst()
                .map(part -> "node %s, which has them, is down".formatted(name(part)));
    }

    private String name(InputParts.Part part) {
        Views views = controller.views();
        return views.knownNode(part.nodeId())
                .map(one -> one.spec().name())
                .or(() -> views.formerNodeName(part.nodeId()))
                .orElse("#" + part.nodeId());
    }

    private void sendAll(List<InputParts.Part> parts, Frames frames) throws IOException {
        Optional<String> down = nodeDown(parts);
        if (down.isPresent()) {
            frames.write(Frames.Type.ERRORS, down.get());
            return;
        }
        for (InputParts.Part part : parts) {
            awaitTurn(frames);
            try {
                send(part, frames);
            } catch (IOException failed) {
                frames.write(
                        failed instanceof ChunkSender.RefusedException
                                ? Frames.Type.FAILED
                                : Frames.Type.ERRORS,
                        "node %s: %s".formatted(name(part), ArchiveReader.describe(failed)));
                return;
            } finally {
                sending.release();
            }
        }
        frames.write(Frames.Type.END);
    }

    private void awaitTurn(Frames frames) throws IOException {
        try {
            while (!sending.tryAcquire(TURN_SECONDS, TimeUnit.SECONDS)) {
                frames.write(Frames.Type.READY);
            }
        } catch (InterruptedException closing) {
            throw new InterruptedIOException("the controller is shutting down");
        }
    }

    private void send(InputParts.Part part, Frames frames) throws IOException {
        try (Frames from = Frames.over(open(part))) {
            frames.write(Frames.Type.START, part.below());
            for (Frames.Frame frame = from.read();
                    frame.type() != Frames.Type.EXIT;
                    frame = from.read()) {
                byte[] bytes = ChunkSender.require(frame, Frames.Type.DATA).bytes();
                frames.write(Frames.Type.DATA, bytes, bytes.length);
            }
            frames.write(Frames.Type.EXIT);
        }
    }

    /// No attempt has epoch 0, so the node adds nothing from a worker's working directory.
    private Duplex open(InputParts.Part part) throws IOException {
        JobImage job = part.job();
        String argument =
                String.join(
                        "\0",
                        job.spec().user(),
                        JobResult.folder(
                                InputParts.folder(job),
                                new ResultViews(controller.views()).of(job).current().number()),
                        "");
        try {
            return controller
                    .tunnel(new TunnelRequest(part.nodeId(), job.id(), 0, 0, "files", argument))
                    .join();
        } catch (CompletionException failed) {
            throw new IOException("its agent does not answer", failed);
        }
    }
}
