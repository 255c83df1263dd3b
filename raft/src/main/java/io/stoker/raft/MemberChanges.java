package io.stoker.raft;

import io.stoker.raft.api.JournalException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Tells Ratis who shall belong to the group, and says in plain words why it did not happen.
final class MemberChanges {

    private static final long PATIENCE_MILLIS = 10_000;

    private final RaftServer server;
    private final RaftServer.Division division;
    private final Supplier<JournalException> notLeading;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong(1);

    /// @param notLeading says who leads instead
    MemberChanges(
            RaftServer server,
            RaftServer.Division division,
            Supplier<JournalException> notLeading) {
        this.server = server;
        this.division = division;
        this.notLeading = notLeading;
    }

    /// Makes these the members, and waits until a majority knows.
    void make(List<RaftPeer> wanted) throws JournalException {
        Optional<JournalException> refusal;
        try {
            refusal = send(wanted).get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
            throw new JournalException("the change of controllers was interrupted", hurried);
        } catch (ExecutionException bug) {
            throw new IllegalStateException(bug);
        } catch (TimeoutException silence) {
            throw new JournalException(
                    "no majority of the controllers answered within %d s; the change may still take effect"
                            .formatted(PATIENCE_MILLIS / 1_000),
                    silence);
        }
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    /// {@return completes with why these did not become the members, empty when they did}
    CompletableFuture<Optional<JournalException>> send(List<RaftPeer> wanted) {
        try {
            return server.setConfigurationAsync(
                            new SetConfigurationRequest(
                                    client,
                                    server.getId(),
                                    division.getMemberId().getGroupId(),
                                    calls.getAndIncrement(),
                                    wanted))
                    .handle(this::refusal);
        } catch (IOException closed) {
            return CompletableFuture.completedFuture(refusal(null, closed));
        }
    }

    private Optional<JournalException> refusal(
            @Nullable RaftClientReply reply, @Nullable Throwable thrown) {
        Throwable why = thrown != null ? thrown : reply == null ? null : reply.getException();
        if (why == null) {
            return Optional.empty();
        }
        List<Throwable> causes = Stream.iterate(why, c -> c != null, Throwable::getCause).toList();
        if (causes.stream().anyMatch(NotLeaderException.class::isInstance)) {
            return Optional.of(notLeading.get());
        }
        if (causes.stream().anyMatch(ReconfigurationTimeoutException.class::isInstance)) {
            return Optional.of(
                    new JournalException(
                            "it did not respond within %d s"
                                    .formatted(Membership.JOIN_MILLIS / 1_000),
                            why));
        }
        return Optional.of(
                JournalException.from(
                        "the controllers cannot be changed now; try again in a moment", why));
    }
}
