package io.stoker.server.api.cluster;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.stoker.api.cluster.ClusterSeries;
import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.raft.api.JournalMember;
import io.stoker.server.access.LocalTokens;
import io.stoker.server.http.pipeline.OtherControllers;
import io.stoker.server.port.Controller;
import io.stoker.server.port.Members;
import io.stoker.server.view.JobCurves;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the charts' curves over a restart and a failover. They are too many for the journal: the
/// leader writes them to a file, the others copy that, and a new leader reads its copy.
final class CurveFile {
    static final String NAME = "curves.json.gz";
    static final String PATH = "/api/v1/curves";

    private static final Logger LOG = LoggerFactory.getLogger(CurveFile.class);
    private static final long STEP_MILLIS = 10_000;
    private static final Duration MAX_COPY = Duration.ofMinutes(1);
    private static final JsonMapper JSON =
            JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    private final Path file;
    private final Controller controller;
    private final Samples<ClusterSeries.Sample> samples;
    private final OtherControllers others;
    private final ReentrantLock lock = new ReentrantLock();
    private boolean leads;
    private boolean failing;
    private boolean closed;

    record Content(List<ClusterSeries.Sample> cluster, List<JobCurves> jobs) {}

    CurveFile(
            Path data,
            Controller controller,
            Samples<ClusterSeries.Sample> samples,
            OtherControllers others) {
        this.file = data.resolve(NAME);
        this.controller = controller;
        this.samples = samples;
        this.others = others;
    }

    /// Runs until it is interrupted. A large file is written less often.
    void run() {
        try {
            for (long dueNanos = System.nanoTime() + STEP_MILLIS * 1_000_000; ; Thread.sleep(200)) {
                follow();
                long begin = System.nanoTime();
                if (begin - dueNanos >= 0) {
                    store();
                    dueNanos =
                            begin
                                    + Math.clamp(
                                            (System.nanoTime() - begin) * SeriesRoutes.REST_FACTOR,
                                            STEP_MILLIS * 1_000_000,
                                            30 * STEP_MILLIS * 1_000_000);
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /// Reads the file when this controller has become the leader.
    private void follow() {
        lock.lock();
        try {
            boolean led = leads;
            leads = controller.views().ready() && !closed;
            if (led && !leads && !closed) {
                save();
            } else if (leads && !led && Files.exists(file)) {
                read();
            }
        } catch (IOException | RuntimeException damaged) {
            LOG.warn(
                    "the charts begin anew, because {} cannot be used: {}",
                    file,
                    damaged.toString());
        } finally {
            lock.unlock();
        }
    }

    private void read() throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            // Only a read to the end compares the checksum.
            Content content = JSON.readValue(in.readAllBytes(), Content.class);
            content.cluster()
                    .forEach(one -> samples.add(Instant.parse(one.time()).toEpochMilli(), one));
            controller.views().restore(content.jobs());
        }
    }

    private void store() {
        try {
            saveIfLeading();
            if (!controller.views().ready()) {
                copy();
            }
            failing = false;
        } catch (IOException | RuntimeException failed) {
            if (!failing) {
                LOG.warn("{} is not up to date: {}", file, failed.toString());
            }
            failing = true;
        }
    }

    void close() {
        lock.lock();
        try {
            saveIfLeading();
        } catch (IOException failed) {
            LOG.warn("{} is not up to date: {}", file, failed.toString());
        } finally {
            closed = true;
            lock.unlock();
        }
    }

    /// Writes the file if this controller has read it.
    private void saveIfLeading() throws IOException {
        lock.lock();
        try {
            if (leads && !closed) {
                save();
            }
        } finally {
            lock.unlock();
        }
    }

    private void save() throws IOException {
        var content = new Content(samples.since(0), controller.views().curves());
        // A job's metrics are private.
        AtomicFile.secret(file)
                .write(next -> {
                    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(next))) {
                        JSON.writeValue(out, content);
                    }
                });
    }

    /// Sends the file to a controller that copies it.
    void send(Duplex other) {
        try (Frames frames = Frames.over(other)) {
            frames.closeAfter(MAX_COPY);
            if (Files.exists(file)) {
                try (InputStream in = Files.newInputStream(file)) {
                    frames.write(Frames.Type.READY);
                    frames.copy(in, Frames.Type.DATA, () -> {});
                }
            }
            frames.write(Frames.Type.END);
            frames.drain();
        } catch (IOException ended) {
            // The other controller asks again.
        }
    }

    private void copy() throws IOException {
        Members members = controller.members();
        Optional<JournalMember> leader =
                members.leader()
                        .filter(one -> !one.name().equals(members.self()) && !one.http().isEmpty());
        if (leader.isEmpty()) {
            return;
        }
        String token = LocalTokens.ofController(controller.views().access(), controller.now());
        try (Frames frames = Frames.over(others.tunnel(PATH, token, leader.get()))) {
            frames.closeAfter(MAX_COPY);
            if (frames.read().type() == Frames.Type.READY) {
                AtomicFile.secret(file).write(frames::receive);
            }
        }
    }
}
