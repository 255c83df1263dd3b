package io.stoker.gateway.usage;

import io.stoker.api.service.GatewayUsage;
import io.stoker.api.service.KeyBudgets;
import io.stoker.model.key.UsageRow;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends a ledger's batches to the leader, on a thread of its own.
public final class UsageSender {
    private static final Logger LOG = LoggerFactory.getLogger(UsageSender.class);

    /// Each batch is an entry of the journal.
    private static final long PERIOD_MILLIS = 5_000;

    private static final long RETRY_MILLIS = 250;

    @FunctionalInterface
    public interface Leader {
        KeyBudgets count(GatewayUsage batch) throws IOException;
    }

    private final UsageLedger ledger;
    private final Leader leader;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread =
            Thread.ofPlatform().daemon().name("gateway-usage").unstarted(this::run);
    private boolean failing;

    public UsageSender(UsageLedger ledger, Leader leader) {
        this.ledger = ledger;
        this.leader = leader;
    }

    public void start() {
        thread.start();
    }

    private void run() {
        try {
            while (!closing.await(
                    !failing && ledger.unconfirmed() >= UsageRow.MAX_IN_BATCH
                            ? RETRY_MILLIS
                            : PERIOD_MILLIS,
                    TimeUnit.MILLISECONDS)) {
                if (ledger.unconfirmed() > 0 || ledger.hasBudgets()) {
                    send();
                }
            }
            while (ledger.unconfirmed() > 0) {
                send();
                Thread.sleep(failing ? RETRY_MILLIS : 0);
            }
        } catch (InterruptedException stopping) {
            LOG.debug("stopped sending token counts");
        }
    }

    private void send() {
        try {
            ledger.confirmed(leader.count(ledger.batch()));
            failing = false;
        } catch (IOException | RuntimeException failure) {
            if (!failing) {
                LOG.warn(
                        "token counts stay in memory until a leader of this version takes them: {}",
                        failure.getMessage());
            }
            failing = true;
        }
    }

    /// Sends what is left, for this long at most.
    public void close(Duration timeout) {
        closing.countDown();
        try {
            if (ledger.unconfirmed() > 0 && !thread.join(timeout)) {
                LOG.warn(
                        "{} sums of tokens may be lost: no leader confirmed them",
                        ledger.unconfirmed());
            }
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
    }
}
