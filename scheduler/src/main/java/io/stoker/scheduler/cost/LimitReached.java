package io.stoker.scheduler.cost;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.reason.ReasonText;
import java.util.Locale;

/// A job waits for one of its queue's [QueueLimits].
public sealed interface LimitReached extends PendingReason.Further {

    String queue();

    /// {@return when the job may fit although nothing has ended; 0 for never}
    long retryAt();

    /// Too little is left of the budget. Amounts are millionths of a dollar within this window.
    ///
    /// @param committed what running jobs are expected to cost from now on
    record Budget(
            String queue,
            long spent,
            long committed,
            long wanted,
            long budget,
            long retryAt,
            long refillsAt)
            implements LimitReached {
        @Override
        public String code() {
            return "DollarBudgetExhausted";
        }

        @Override
        public String message() {
            return new ReasonText.Budget(budget, spent, committed, wanted, refillsAt)
                    .message(
                            queue, micros -> String.format(Locale.ROOT, "$%.2f", micros / 1e6), "");
        }
    }

    /// Too little is left of the GPU time that a queue gives each user.
    record UserBudget(String user, PendingReason.BudgetExhausted figures) implements LimitReached {
        @Override
        public String queue() {
            return figures.queue();
        }

        @Override
        public long retryAt() {
            return figures.fitsAt();
        }

        @Override
        public String code() {
            return "UserBudgetExhausted";
        }

        @Override
        public String message() {
            return "user %s in %s".formatted(user, figures.message());
        }
    }

    /// The budget cannot be kept, because a GPU type that the job may get has no price.
    record PriceUnknown(String queue, long retryAt) implements LimitReached {
        @Override
        public String code() {
            return "PriceUnknown";
        }

        @Override
        public String message() {
            return "queue %s has a budget in dollars, and a GPU type that this job may get has no price; `stoker prices` shows which, `stoker price set` sets it"
                    .formatted(queue);
        }
    }

    record Amount(String queue, Kind kind, long used, long wanted, long max)
            implements LimitReached {
        @Override
        public long retryAt() {
            return 0;
        }

        @Override
        public String code() {
            return kind.code;
        }

        @Override
        public String message() {
            return "queue %s %s"
                    .formatted(
                            queue,
                            ReasonText.limit(
                                    max + " " + kind.words,
                                    Long.toString(used),
                                    Long.toString(wanted)));
        }
    }

    /// What an [Amount] counts.
    enum Kind {
        MEMORY("QueueMemoryLimit", "MiB of memory"),
        NETWORK("QueueNetworkLimit", "Mbit/s of network"),
        STORAGE("QueueStorageLimit", "MiB of scratch space, checkpoints and named results");

        private final String code;
        private final String words;

        Kind(String code, String words) {
            this.code = code;
            this.words = words;
        }

        public String words() {
            return words;
        }

        /// {@return the limit, 0 for none}
        public long max(QueueLimits limits) {
            return switch (this) {
                case MEMORY -> limits.maxMemoryMib();
                case NETWORK -> limits.maxNetworkMbps();
                case STORAGE -> limits.maxStorageMib();
            };
        }

        public QueueLimits withMax(QueueLimits limits, long value) {
            return limits.withAmounts(
                    this == MEMORY ? value : limits.maxMemoryMib(),
                    this == NETWORK ? value : limits.maxNetworkMbps(),
                    this == STORAGE ? value : limits.maxStorageMib());
        }

        /// {@return what one worker asks for}
        public long of(WorkerRequest worker) {
            return switch (this) {
                case MEMORY -> worker.memoryMib();
                case NETWORK -> worker.networkMbps();
                case STORAGE -> worker.scratchMib();
            };
        }

        /// {@return what a whole gang asks for}
        public long of(JobSpec job) {
            return job.roles().isEmpty()
                    ? job.places() * of(job.worker())
                    : job.roles().stream()
                            .mapToLong(role -> role.workers() * of(role.worker()))
                            .sum();
        }
    }
}
