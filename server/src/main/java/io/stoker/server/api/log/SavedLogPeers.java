package io.stoker.server.api.log;

import io.stoker.model.access.AccessRole;
import io.stoker.model.edge.Frames;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.raft.api.JournalMember;
import io.stoker.raft.api.JournalStatus;
import io.stoker.server.access.LocalTokens;
import io.stoker.server.api.tunnel.TunnelRoutes;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.http.pipeline.OtherControllers;
import io.stoker.server.pool.SavedLogFiles;
import io.stoker.server.port.Controller;
import io.stoker.server.port.Members;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Both ends of the tunnel through which a controller gives its saved logs to the others, so that
/// any leader can read them.
///
/// The sender offers names with `START`, and `READY` answers with those that the receiver lacks.
/// Each of these follows as `START` with its name and time, `DATA` and `END`. `EXIT` ends the
/// offer, and confirms it.
public final class SavedLogPeers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SavedLogPeers.class);
    private static final String PATH = "/api/v1/saved-logs";
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final long CHECKS_PER_HOUR = Duration.ofHours(1).dividedBy(CHECK_INTERVAL);
    private static final Duration MAX_TRANSFER = Duration.ofMinutes(10);
    private static final int MAX_OFFERED = 5_000;

    private final SavedLogFiles files;
    private final Controller controller;
    private final OtherControllers others;
    private final Thread sender = Thread.ofVirtual().name("stoker-saved-logs").unstarted(this::run);

    /// By controller: [SavedLogFiles#additions] when it last had all logs.
    private final Map<JournalMember, Long> sent = new ConcurrentHashMap<>();

    /// One thread for each controller, so that one which hangs delays no other. The sender owns
    /// this.
    private final Map<JournalMember, Thread> transfers = new HashMap<>();

    private final Set<JournalMember> failing = ConcurrentHashMap.newKeySet();

    private SavedLogPeers(SavedLogFiles files, Controller controller, OtherControllers others) {
        this.files = files;
        this.controller = controller;
        this.others = others;
    }

    public static SavedLogPeers start(
            SavedLogFiles files, Controller controller, OtherControllers others) {
        var peers = new SavedLogPeers(files, controller, others);
        peers.sender.start();
        return peers;
    }

    public static Route route(SavedLogFiles files) {
        return Route.get(
                        PATH,
                        "cluster",
                        "With `Upgrade: stoker-tunnel`: receives another controller's saved logs",
                        request -> receive(files, request))
                .needs(AccessRole.SUBMITTER)
                .from(Route.Source.SELF);
    }

    private void run() {
        try {
            for (long check = 1; ; check++) {
                Thread.sleep(CHECK_INTERVAL);
                if (check % CHECKS_PER_HOUR == 0) {
                    // A controller may have joined again with an empty directory.
                    sent.clear();
                }
                transfers.values().removeIf(one -> !one.isAlive());
                Members members = controller.members();
                if (!files.isEmpty() && members.several()) {
                    members.status().members().stream()
                            .map(JournalStatus.Seen::member)
                            .filter(one -> !one.name().equals(members.self()))
                            .filter(one -> !one.http().isEmpty())
                            .filter(one -> sent.getOrDefault(one, -1L) != files.additions())
                            .forEach(this::startTransfer);
                }
            }
        } catch (InterruptedException closed) {
            // The next start offers all logs again.
            transfers.values().forEach(Thread::interrupt);
        }
    }

    private void startTransfer(JournalMember other) {
        transfers.computeIfAbsent(other, _ -> Thread.startVirtualThread(() -> update(other)));
    }

    private void update(JournalMember other) {
        long additions = files.additions();
        String token = LocalTokens.ofController(controller.views().access(), controller.now());
        try (Frames frames = Frames.over(others.tunnel(PATH, token, other))) {
            frames.closeAfter(MAX_TRANSFER);
            for (List<String> names :
                    files.names().stream().gather(Gatherers.windowFixed(MAX_OFFERED)).toList()) {
                offer(names, frames);
            }
            sent.put(other, additions);
            failing.remove(other);
        } catch (IOException | RuntimeException failed) {
            if (failing.add(other)) {
                LOG.warn(
                        "controller {} did not take the saved logs, and is asked again: {}",
                        other.name(),
                        "" + failed);
            }
        }
    }

    private void offer(List<String> names, Frames frames) throws IOException {
        frames.write(Frames.Type.START, names.toArray(String[]::new));
        for (String name : ChunkSender.expect(frames, Frames.Type.READY).words()) {
            if (!name.isEmpty()) {
                send(name, frames);
            }
        }
        frames.write(Frames.Type.EXIT);
        ChunkSender.expect(frames, Frames.Type.EXIT);
    }

    private void send(String name, Frames frames) throws IOException {
        Path file = files.file(name);
        try (InputStream in = Files.newInputStream(file)) {
            frames.write(Frames.Type.START, name, "" + Files.getLastModifiedTime(file).toMillis());
            frames.copy(in, Frames.Type.DATA, () -> {});
            frames.write(Frames.Type.END);
        } catch (NoSuchFileException expired) {
            // The receiver would delete it too.
        }
    }

    private static Reply receive(SavedLogFiles files, Request request) {
        TunnelRoutes.requireUpgrade(request);
        LocalTokens.requireController(request.caller(), "store saved logs");
        return new Reply.Served(other -> {
            try (Frames frames = Frames.over(other)) {
                frames.closeAfter(MAX_TRANSFER);
                while (true) {
                    takeOffer(files, frames);
                }
            } catch (IOException | IllegalArgumentException ended) {
                // The sender closes the tunnel when it is done, and otherwise offers again.
            }
        });
    }

    private static void takeOffer(SavedLogFiles files, Frames frames) throws IOException {
        frames.write(
                Frames.Type.READY,
                ChunkSender.expect(frames, Frames.Type.START).words().stream()
                        .filter(name -> !Files.exists(files.file(name)))
                        .toArray(String[]::new));
        for (var head = frames.read(); head.type() == Frames.Type.START; head = frames.read()) {
            List<String> words = head.words();
            files.add(words.getFirst(), Long.parseLong(words.getLast()), frames::receive);
        }
        frames.write(Frames.Type.EXIT);
    }

    @Override
    public void close() {
        sender.interrupt();
    }
}
