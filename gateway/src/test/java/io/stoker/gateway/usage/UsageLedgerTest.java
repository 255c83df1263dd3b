package io.stoker.gateway.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.api.service.GatewayUsage;
import io.stoker.api.service.KeyBudgets;
import io.stoker.model.key.BudgetPeriod;
import io.stoker.model.key.TokenCount;
import io.stoker.model.key.TokenScope;
import io.stoker.model.key.UsageLabels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UsageLedgerTest {
    private final UsageLedger ledger = new UsageLedger();

    private void use(long tokens, long at) {
        ledger.add(
                new UsageLabels("s", "q", "bo", "m", "ada", "k"),
                new TokenScope(
                        TokenScope.Kind.KEY,
                        List.of(new TokenScope.Grant("m", "bo")),
                        0,
                        0,
                        100,
                        BudgetPeriod.MINUTE),
                new TokenCount(0, 1, tokens, 0, 0),
                at);
    }

    @Test
    void aBudgetHasOtherGatewaysTokensAndStartsAgain() {
        use(10, 1);
        ledger.batch();
        use(5, 2);
        ledger.confirmed(new KeyBudgets(List.of(new KeyBudgets.Spent("k", 0, 70))));
        ledger.raise(new KeyBudgets.Spent("k", 0, 60));
        assertThat(ledger.spent("k", 0)).isEqualTo(75);
        use(1, 60_000);
        assertThat(ledger.spent("k", 60_000)).isEqualTo(1);
    }

    @Test
    void theNextGatewaySendsWhatAKilledOneLeftUnderItsName(@TempDir Path folder) throws Exception {
        Path own = folder.resolve("own");
        new UsageSender(ledger, "killed", (_, _) -> new KeyBudgets(List.of())).keepIn(own);
        use(10, 1);
        ledger.batch();
        use(5, 2);
        use(2, 3);
        assertThat(UsageFile.abandoned(own)).as("while it lives").isEmpty();
        Path left = Files.createDirectory(folder.resolve("left"));
        Files.writeString(
                left.resolve("killed"), Files.readString(own.resolve("killed")) + "{\"serv");
        ledger.close();
        BlockingQueue<String> sent = new LinkedBlockingQueue<>();
        var next =
                new UsageSender(
                        new UsageLedger(),
                        "next",
                        (name, batch) -> {
                            sent.add(
                                    name
                                            + " "
                                            + batch.sequence()
                                            + " "
                                            + batch.rows().stream()
                                                    .map(GatewayUsage.Row::prompt)
                                                    .toList());
                            return new KeyBudgets(List.of());
                        });

        next.keepIn(left);
        next.start();

        assertThat(List.of(sent.take(), sent.take(), sent.take()))
                .containsExactly("killed 1 [10]", "killed 2 [7]", "next 0 []");
        next.close(Duration.ofMinutes(1));
        assertThat(left).isEmptyDirectory();
    }

    @Test
    void aBatchWhoseReplyIsLostComesAgainUnchanged() {
        List<String> sent = new CopyOnWriteArrayList<>();
        var sender =
                new UsageSender(
                        ledger,
                        "g",
                        (_, batch) -> {
                            batch.rows()
                                    .forEach(
                                            row -> sent.add(batch.sequence() + ":" + row.prompt()));
                            if (sent.size() == 1) {
                                use(5, 2);
                                throw new IOException("lost");
                            }
                            return new KeyBudgets(List.of());
                        });
        use(10, 1);
        sender.start();
        sender.close(Duration.ofMinutes(1));
        assertThat(sent).containsExactly("1:10", "1:10", "2:5");
    }
}
