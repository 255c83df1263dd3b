package io.stoker.server.api.tunnel;

import io.stoker.model.access.AccessRole;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.protocol.files.UploadStore;
import io.stoker.raft.api.JournalStatus;
import io.stoker.server.access.Guests;
import io.stoker.server.access.LocalTokens;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.http.pipeline.OtherControllers;
import io.stoker.server.port.Controller;
import io.stoker.server.port.Members;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;

/// Receives uploads. One counts once a majority of the controllers has it, so that whichever
/// majority runs later has it too.
public final class UploadRoutes implements ResourceApi {
    /// Each holds up to 10 MiB of heap; further ones wait.
    private static final int MAX_RECEIVING = 8;

    private static final int MAX_OF_USER = 4;
    private static final int MAX_WAITING = 200;

    private final Optional<UploadStore> store;
    private final Controller controller;
    private final OtherControllers others;
    private final Semaphore receiving = new Semaphore(MAX_RECEIVING, true);
    private final Map<String, Semaphore> ofUser = new ConcurrentHashMap<>();

    public UploadRoutes(
            Optional<UploadStore> store, Controller controller, OtherControllers others) {
        this.store = store;
        this.controller = controller;
        this.others = others;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                "/api/v1/uploads",
                                "jobs",
                                "With `Upgrade: stoker-tunnel`: receives a directory, and answers with its id for `upload`",
                                this::open)
                        .needs(AccessRole.SUBMITTER)
                        .from(Route.Source.SELF)
                        .audited()
                        .query(
                                "user",
                                "string",
                                "the user whose jobs will use it; only administrators may name another user"),
                Route.get(
                                "/api/v1/uploads/{id}",
                                "jobs",
                                "With `Upgrade: stoker-tunnel`: sends an upload to a controller that lacks it",
                                this::send)
                        .needs(AccessRole.SUBMITTER)
                        .from(Route.Source.SELF)
                        .query("user", "string", "the owner of the upload"));
    }

    private UploadStore store() {
        return store.orElseThrow(() ->
                new ProblemException(
                        Problem.of(ProblemCode.UNKNOWN_PATH, "this controller keeps no uploads")));
    }

    private Reply send(Request request) {
        TunnelRoutes.requireUpgrade(request);
        LocalTokens.requireController(request.caller(), "read uploads");
        var key =
                new UploadStore.Key(
                        request.query().value("user").orElse(""), request.pathValue("id"));
        if (!key.id().matches("[0-9a-f]{64}")) {
            throw Problem.parameter("id", "expected 64 hexadecimal digits, found " + key.id());
        }
        UploadStore kept = store();
        return new Reply.Served(client -> {
            try (Frames frames = Frames.over(client)) {
                frames.closeAfter(UploadStore.MAX_TRANSFER);
                boolean here = kept.touch(key);
                frames.write(here ? Frames.Type.READY : Frames.Type.END);
                if (here) {
                    kept.send(key, frames);
                }
                frames.drain();
            } catch (IOException closed) {
                // The receiver closes the connection when it is done, and otherwise asks again.
            }
        });
    }

    private Reply open(Request request) {
        Guests.refuse(request.caller(), "an upload");
        TunnelRoutes.requireUpgrade(request);
        UploadStore kept = store();
        String user = Callers.submitter(request);
        Semaphore own = ofUser.computeIfAbsent(user, _ -> new Semaphore(MAX_OF_USER, true));
        if (own.getQueueLength() >= MAX_WAITING) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.OVERLOADED,
                            "expected at most %d waiting uploads of one user"
                                    .formatted(MAX_WAITING)));
        }
        Map<String, Callable<Duplex>> copies = new TreeMap<>();
        if (!OtherControllers.sent(request)) {
            Members members = controller.members();
            members.status().members().stream()
                    .map(JournalStatus.Seen::member)
                    .filter(one -> !one.name().equals(members.self()) && !one.http().isEmpty())
                    .forEach(one -> copies.put(one.name(), others.tunnel(request, one)));
        }
        return new Reply.Served(client -> {
            try (Frames frames = Frames.over(client)) {
                try {
                    UploadStore.Key key = receive(kept, user, own, frames);
                    copy(kept, key, copies);
                    frames.write(Frames.Type.EXIT, key.id());
                } catch (IOException failed) {
                    frames.write(Frames.Type.FAILED, ArchiveReader.describe(failed));
                }
                frames.drain();
            } catch (IOException closed) {
                // The chunks that have arrived stay for the client's next try.
            }
        });
    }

    private UploadStore.Key receive(UploadStore kept, String user, Semaphore own, Frames frames)
            throws IOException {
        own.acquireUninterruptibly();
        receiving.acquireUninterruptibly();
        try {
            frames.closeAfter(UploadStore.MAX_TRANSFER);
            return kept.receive(user, frames);
        } finally {
            receiving.release();
            own.release();
        }
    }

    /// Returns once a majority has the upload; the other copies go on.
    private static void copy(
            UploadStore kept, UploadStore.Key key, Map<String, Callable<Duplex>> copies)
            throws IOException {
        BlockingQueue<Optional<String>> failures = new LinkedBlockingQueue<>();
        copies.forEach((name, tunnel) ->
                Thread.startVirtualThread(() -> {
                    try (Frames frames = Frames.over(tunnel.call())) {
                        kept.send(key, frames);
                        failures.add(Optional.empty());
                    } catch (Exception failed) {
                        failures.add(Optional.of(name + ": " + failed.getMessage()));
                    }
                }));
        int missing = (copies.size() + 1) / 2;
        List<String> reasons = new ArrayList<>();
        try {
            for (int left = copies.size(); missing > 0; left--) {
                if (left < missing) {
                    throw new IOException(
                            "expected a majority of the controllers to store it; "
                                    + String.join("; ", reasons));
                }
                Optional<String> failure = failures.take();
                failure.ifPresent(reasons::add);
                missing -= failure.isEmpty() ? 1 : 0;
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the controller is shutting down");
        }
    }
}
