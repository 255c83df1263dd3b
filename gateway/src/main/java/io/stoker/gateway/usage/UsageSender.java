package io.stoker.gateway.usage;

import io.stoker.api.service.GatewayUsage;
import io.stoker.api.service.KeyBudgets;
import io.stoker.model.key.UsageRow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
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
        KeyBudgets count(String gateway, GatewayUsage batch) throws IOException;
    }

    private final UsageLedger ledger;
    private final String gateway;
    private final Leader leader;

    /// The ledgers that killed gateways left, by their names.
    private final Map<String, UsageLedger> inherited = new ConcurrentSkipListMap<>();

    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread =
            Thread.ofPlatform().daemon().name("gateway-usage").unstarted(this::run);
    private boolean failing;

    public UsageSender(UsageLedger ledger, String gateway, Leader leader) {
        this.gateway = gateway;
        this.ledger = ledger;
        this.leader = leader;
    }

    /// Keeps unconfirmed counts in a folder, and takes over those that ended gateways left there.
    public void keepIn(Path folder) {
        try {
            for (UsageFile file : UsageFile.abandoned(folder)) {
                inherited.put(file.gateway(), UsageLedger.of(file));
            }
        } catch (IOException failed) {
            LOG.warn(
                    "the token counts in {} wait for the next start: {}",
                    folder,
                    failed.toString());
        }
        ledger.keepIn(new UsageFile(folder, gateway));
    }

    public void start() {
        thread.start();
    }

    private void run() {
        try {
            while (!closing.await(
                    !inherited.isEmpty()
                                    || !failing && ledger.unconfirmed() >= UsageRow.MAX_IN_BATCH
                            ? RETRY_MILLIS
                            : PERIOD_MILLIS,
                    TimeUnit.MILLISECONDS)) {
                if (!inherited.isEmpty() || ledger.unconfirmed() > 0 || ledger.hasBudgets()) {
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
            for (Map.Entry<String, UsageLedger> one : inherited.entrySet()) {
                UsageLedger left = one.getValue();
                while (left.unconfirmed() > 0) {
                    left.confirmed(leader.count(one.getKey(), left.batch()));
                }
                left.close();
                inherited.remove(one.getKey());
            }
            ledger.confirmed(leader.count(gateway, ledger.batch()));
            failing = false;
        } catch (IOException | RuntimeException failure) {
            if (!failing) {
                LOG.warn("token counts wait until a leader takes them: {}", failure.getMessage());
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
                        "{} sums of tokens wait for the next start: no leader confirmed them",
                        ledger.unconfirmed());
            }
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
        ledger.close();
        inherited.values().forEach(UsageLedger::close);
    }
}
