package io.stoker.server.change;

import io.stoker.control.Outcome;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.identity.Subject;
import io.stoker.server.port.Controller;
import io.stoker.server.port.ResourceLocks;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes sure that what a request read of a resource still holds when its command is decided.
///
/// Permissions and a few commands depend on the views. So a request locks the resource when it
/// proposes a command, until the command is applied. If the resource has changed since the request
/// began, the request runs again, this time under the lock.
public final class ChangeScope {
    private static final ScopedValue<ChangeScope> CURRENT = ScopedValue.newInstance();

    /// Under the lock, only loops and other leaders can still change the resource.
    private static final int MAX_RUNS = 5;

    private static final long CATCH_UP_SECONDS = 10;

    private final Optional<IfMatch> ifMatch;
    private long readIndex;
    private boolean proposed;
    private boolean repeatable;
    private @Nullable Subject locked;
    private Runnable unlock = () -> {};
    private CompletableFuture<?> pending = CompletableFuture.completedFuture(null);

    /// The index of a change that this run has missed, or 0. The brain's thread sets it too.
    private volatile long missedIndex;

    private ChangeScope(Optional<String> ifMatch) {
        this.ifMatch = ifMatch.map(IfMatch::new);
    }

    /// {@return the result of `work`} Up to its first command, it must be safe to repeat.
    public static <T> T run(Controller controller, Optional<String> ifMatch, Supplier<T> work) {
        var scope = new ChangeScope(ifMatch);
        try {
            return ScopedValue.where(CURRENT, scope).call(() -> scope.repeat(controller, work));
        } finally {
            scope.release();
        }
    }

    /// {@return the `resourceVersion` for a reply: never newer than what the request has read}
    public static String version(Views views) {
        return Long.toString(
                CURRENT.isBound() && !CURRENT.get().proposed
                        ? CURRENT.get().readIndex
                        : views.index());
    }

    /// Proposes a command for the request of this thread.
    ///
    /// @param whole the controller, not as one caller sees it
    /// @param allowed checks the caller's permission, and gives the command to propose
    public static CompletableFuture<Outcome> propose(
            Controller whole, Command command, Supplier<LongFunction<Command>> allowed) {
        ChangeScope scope =
                CURRENT.orElseThrow(
                        () -> new IllegalStateException("a command outside any request"));
        scope.proposed = true;
        Optional<Subject> resource = ChangedResource.of(command, whole.views());
        if (resource.isEmpty()) {
            return whole.propose(allowed.get());
        }
        scope.lock(whole.locks(), ChangedResource.lockFor(command, resource.get(), whole.views()));
        CompletableFuture<Outcome> outcome =
                whole.propose(
                        scope.repeatable
                                ? scope.checked(whole, changedBy(command, whole.views()), allowed)
                                : allowed.get());
        scope.repeatable = false;
        scope.pending = outcome;
        return outcome;
    }

    private <T> T repeat(Controller controller, Supplier<T> work) {
        for (int run = 1; ; run++) {
            readIndex = controller.views().index();
            missedIndex = 0;
            repeatable = true;
            try {
                return work.get();
            } catch (RuntimeException failure) {
                if (missedIndex == 0) {
                    throw failure;
                }
                if (run == MAX_RUNS || !catchUp(controller)) {
                    throw ConflictException.busy(Objects.requireNonNull(locked));
                }
            }
        }
    }

    private boolean catchUp(Controller controller) {
        return controller.views().index() >= missedIndex
                || controller
                        .upToDate()
                        .handle((_, failure) -> failure == null)
                        .completeOnTimeout(false, CATCH_UP_SECONDS, TimeUnit.SECONDS)
                        .join();
    }

    private static List<Subject> changedBy(Command command, Views views) {
        List<Command> parts =
                command instanceof ChangeJobs set ? set.parts() : ApplySettings.partsOf(command);
        return parts.stream().flatMap(part -> ChangedResource.of(part, views).stream()).toList();
    }

    private LongFunction<Command> checked(
            Controller whole, List<Subject> resources, Supplier<LongFunction<Command>> allowed) {
        resources.forEach(resource -> requireUnchanged(whole, resource));
        LongFunction<Command> commandAt = allowed.get();
        ifMatch.ifPresent(
                condition -> resources.forEach(resource -> condition.require(resource, whole)));
        return at -> {
            // Again on the brain's thread, since another controller may have led meanwhile.
            resources.forEach(resource -> requireUnchanged(whole, resource));
            return commandAt.apply(at);
        };
    }

    private void requireUnchanged(Controller whole, Subject resource) {
        long changedIndex = whole.versions().changedIndex(resource);
        if (changedIndex > readIndex) {
            missedIndex = changedIndex;
            throw ConflictException.busy(resource);
        }
    }

    private void lock(ResourceLocks locks, Subject wanted) {
        if (!wanted.equals(locked)) {
            release();
            unlock = locks.lock(wanted).orElseThrow(() -> ConflictException.busy(wanted));
            locked = wanted;
        }
    }

    /// The command of a request that has timed out may still be applied.
    private void release() {
        Runnable held = unlock;
        pending.whenComplete((_, _) -> held.run());
        unlock = () -> {};
        locked = null;
    }
}
