package io.stoker.server.trust;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.stoker.trust.Refusal;
import io.stoker.trust.UntrustedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Keeps other users of this machine out of an agents' port that speaks plainly: whoever registers
/// a node there is given jobs to run, with the tokens that are for them. Let in are programs of the
/// controller's own user and of root. The kernel says whose program is at the other end; where it
/// says nothing, the call passes.
public final class OwnUser extends ServerTransportFilter implements ServerInterceptor {

    private static final List<String> TABLES = List.of("/proc/net/tcp", "/proc/net/tcp6");
    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final int OWNER = 7;
    private static final String ROOT = "0";

    /// The stranger behind a connection, once it was looked up: asking the kernel takes
    /// milliseconds.
    private static final Attributes.Key<CompletableFuture<Optional<String>>> STRANGER =
            Attributes.Key.create("stranger");

    private final Refusals refusals;
    private final Optional<String> own = own();

    private OwnUser(Refusals refusals) {
        this.refusals = refusals;
    }

    /// {@return a plain port that is guarded so}
    ///
    /// @param refusals hears of who is kept out
    public static NettyServerBuilder open(InetSocketAddress address, Refusals refusals) {
        OwnUser guard = new OwnUser(refusals);
        return NettyServerBuilder.forAddress(address).addTransportFilter(guard).intercept(guard);
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        return connection.toBuilder().set(STRANGER, new CompletableFuture<>()).build();
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(
            ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
        var known = Objects.requireNonNull(call.getAttributes().get(STRANGER));
        if (!known.isDone()) {
            known.complete(
                    stranger(
                            call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                            call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR)));
        }
        Optional<String> stranger = known.join();
        if (stranger.isEmpty()) {
            return next.startCall(call, headers);
        }
        var refused =
                new UntrustedException(
                        Refusal.NO_CERTIFICATE,
                        "the agent is a program of user %s, the controller one of user %s: run both as one user, or the agent as root, or start the controller with tls: on"
                                .formatted(stranger.get(), own.orElse("?")));
        refusals.accept(refused);
        call.close(Status.PERMISSION_DENIED.withDescription(refused.getMessage()), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /// {@return the number of another user whose program is at the other end of a connection}
    private Optional<String> stranger(@Nullable SocketAddress from, @Nullable SocketAddress to) {
        if (own.isEmpty()
                || !(from instanceof InetSocketAddress caller)
                || !(to instanceof InetSocketAddress here)) {
            return Optional.empty();
        }
        for (String table : TABLES) {
            try {
                Optional<String> found =
                        stranger(
                                Files.readAllLines(Path.of(table)),
                                caller.getPort(),
                                here.getPort(),
                                own.get());
                if (found.isPresent()) {
                    return found;
                }
            } catch (IOException notThere) {
                // A kernel without this kind of addresses.
            }
        }
        return Optional.empty();
    }

    /// {@return the first owner of a connection between two ports who is neither root nor `own`.
    /// Several may have these ports at different addresses of this machine: one stranger among them
    /// is enough}
    ///
    /// @param table as the kernel prints it
    static Optional<String> stranger(List<String> table, int caller, int here, String own) {
        String from = ":%04X".formatted(caller);
        String to = ":%04X".formatted(here);
        // A busy machine has thousands of lines, and an agent's lease runs while they are read.
        return table.stream()
                .filter(line -> line.contains(from))
                .map(line -> line.strip().split(" +"))
                .filter(words ->
                        words.length > OWNER
                                && words[LOCAL].endsWith(from)
                                && words[REMOTE].endsWith(to))
                .map(words -> words[OWNER])
                .filter(owner -> !owner.equals(ROOT) && !owner.equals(own))
                .findFirst();
    }

    /// {@return the number of the user as whom this process acts; empty where no kernel tells it}
    private static Optional<String> own() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith("Uid:"))
                    .map(line -> line.split("\\s+")[2])
                    .findFirst();
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }
}
