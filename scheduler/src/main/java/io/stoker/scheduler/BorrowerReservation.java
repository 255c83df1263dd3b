package io.stoker.scheduler;

import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.queue.QueuedJob;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The EASY reservation of a job that would borrow while the owner of a quota waits. It binds later
/// borrowers, and is withdrawn for the turn of each owner. The first owner that finds no room gets
/// the reservation. One instance serves one realm in one cycle.
final class BorrowerReservation {
    private final TimeGuard guard;
    private final QuotaOwners owners;
    private @Nullable QueuedJob borrower;
    private boolean enabled;

    BorrowerReservation(TimeGuard guard, QuotaOwners owners) {
        this.guard = guard;
        this.owners = owners;
    }

    /// For a walk that calls [#withdrawFor] before each turn.
    void enable() {
        enabled = true;
    }

    /// A borrower found no room. Only the first of a cycle is tried.
    void refused(QueuedJob job) {
        if (enabled) {
            enabled = false;
            reserve(job);
        }
    }

    private void reserve(QueuedJob job) {
        borrower =
                guard.reserveProvisionally(job) && owners.competingWith(job).isPresent()
                        ? job
                        : null;
    }

    /// {@return whether an owner may still take the reservation}
    boolean isProvisional() {
        return borrower != null;
    }

    /// {@return whether the job is an owner} [#restore] must then follow its turn.
    boolean withdrawFor(QueuedJob job) {
        boolean owner = borrower != null && owners.waits(job);
        if (owner) {
            guard.withdraw();
        }
        return owner;
    }

    /// @param mayStart whether the rules still admit a job after the owner's turn
    void restore(Predicate<QueuedJob> mayStart) {
        QueuedJob job = Objects.requireNonNull(borrower);
        borrower = null;
        if (mayStart.test(job)) {
            reserve(job);
        } else {
            enabled = true;
        }
    }
}
