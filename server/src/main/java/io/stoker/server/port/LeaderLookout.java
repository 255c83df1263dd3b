package io.stoker.server.port;

import io.stoker.model.edge.RetryLock;
import io.stoker.raft.api.JournalMember;
import io.stoker.server.view.Views;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Finds the controller that leads, and waits for one while there is none. However many wait, one
/// thread looks. Safe for use by several threads.
public final class LeaderLookout {
    private static final long LOOK_MILLIS = 10;

    /// A controller that could not be reached is not named again for this long, unless nothing
    /// changes: the others need about as long to see that it is gone.
    private static final long SHUN_MILLIS = 200;

    /// A silent leader may be frozen, and would swallow requests and registrations. They wait here
    /// until it is heard again or replaced.
    private static final long SILENT_MILLIS = 1_000;

    private final Views views;
    private final Supplier<Members> members;
    private final RetryLock lock = new RetryLock();
    private CompletableFuture<Place> next = CompletableFuture.completedFuture(new Nobody());
    private volatile Unreachable unreachable = new Unreachable("", 0);

    private record Unreachable(String name, long sinceMillis) {}

    /// @param views of this controller
    /// @param members who the controllers are; others once the journal is open
    public LeaderLookout(Views views, Supplier<Members> members) {
        this.views = views;
        this.members = members;
    }

    /// Where the leader is.
    public sealed interface Place {}

    /// This controller leads.
    public record Here() implements Place {}

    /// Another one does.
    public record There(JournalMember leader) implements Place {}

    /// Nobody does.
    public record Nobody() implements Place {}

    /// {@return where the leader is now, as far as this controller knows}
    public Place now() {
        if (views.ready()) {
            return new Here();
        }
        Members all = members.get();
        Optional<JournalMember> leader = all.leader().filter(one -> !one.name().equals(all.self()));
        Unreachable last = unreachable;
        if (leader.isEmpty()
                || all.heardMillis() > SILENT_MILLIS
                || (leader.get().name().equals(last.name())
                        && nowMillis() - last.sinceMillis() < SHUN_MILLIS)) {
            return new Nobody();
        }
        return new There(leader.get());
    }

    /// {@return where the leader is; nobody when there was none for so long. Blocks until then}
    public Place await(long mostMillis) {
        Place place = now();
        if (!(place instanceof Nobody) || mostMillis <= 0) {
            return place;
        }
        try {
            return look().get(mostMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException late) {
            // Nobody, then.
        }
        return new Nobody();
    }

    /// {@return the same for who has no thread to wait with} What follows it must not block.
    public CompletableFuture<Place> soon(long mostMillis) {
        Place place = now();
        return place instanceof Nobody
                ? look().copy().completeOnTimeout(place, mostMillis, TimeUnit.MILLISECONDS)
                : CompletableFuture.completedFuture(place);
    }

    /// Somebody could not reach the controller that is said to lead.
    public void unreachable(JournalMember leader) {
        unreachable = new Unreachable(leader.name(), nowMillis());
    }

    private CompletableFuture<Place> look() {
        return lock.get(this::startLooking);
    }

    private CompletableFuture<Place> startLooking() {
        if (next.isDone()) {
            CompletableFuture<Place> found = new CompletableFuture<>();
            next = found;
            Thread.ofPlatform().daemon().name("stoker-lookout").start(() -> look(found));
        }
        return next;
    }

    private void look(CompletableFuture<Place> found) {
        try {
            Place place = now();
            while (place instanceof Nobody) {
                Thread.sleep(LOOK_MILLIS);
                place = now();
            }
            found.complete(place);
        } catch (InterruptedException | RuntimeException stopping) {
            found.complete(new Nobody());
        }
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
