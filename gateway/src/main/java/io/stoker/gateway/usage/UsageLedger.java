package io.stoker.gateway.usage;

import io.stoker.api.service.GatewayUsage;
import io.stoker.api.service.KeyBudgets;
import io.stoker.model.key.BudgetPeriod;
import io.stoker.model.key.TokenCount;
import io.stoker.model.key.TokenScope;
import io.stoker.model.key.UsageLabels;
import io.stoker.model.key.UsageLabelsBuilder;
import io.stoker.model.key.UsageRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A gateway's token counts until the leader has them, and what keys have used of their budgets.
/// Safe for any thread.
public final class UsageLedger {
    /// Beyond this many, as in a long outage, sums are kept only by day and without their model.
    private static final int MAX_EXACT_SUMS = 50_000;

    /// After so many rows, the file is replaced by their sums.
    private static final int MAX_APPENDED = 100_000;

    private record Slot(UsageLabels labels, long at) {}

    private final LinkedHashMap<Slot, TokenCount> pending = new LinkedHashMap<>();

    /// By key: the leader's last figure and what this gateway has counted beyond it.
    private final Map<String, KeyBudgets.Spent> spent = new HashMap<>();

    private final Map<String, BudgetPeriod> periods = new HashMap<>();

    private GatewayUsage batch = new GatewayUsage(0, List.of());
    private @Nullable UsageFile file;
    private int appended;

    /// {@return the ledger of a gateway that has ended}
    static UsageLedger of(UsageFile file) throws IOException {
        UsageFile.Content content = file.read();
        var ledger = new UsageLedger();
        ledger.file = file;
        ledger.batch = content.batch();
        for (GatewayUsage.Row row : content.rows()) {
            var labels =
                    new UsageLabels(
                            row.service(),
                            row.queue(),
                            row.owner(),
                            row.model(),
                            row.user(),
                            row.key());
            ledger.pending.merge(
                    new Slot(labels, row.at()),
                    new TokenCount(
                            0, row.requests(), row.prompt(), row.completion(), row.estimated()),
                    TokenCount::plus);
        }
        return ledger;
    }

    /// From now on, every count is in this file until the leader has it.
    synchronized void keepIn(UsageFile next) {
        file = next;
    }

    synchronized void close() {
        if (file != null) {
            file.close(unconfirmed() == 0);
            file = null;
        }
    }

    private void save() {
        appended = 0;
        if (file != null) {
            file.replace(
                    new UsageFile.Content(
                            batch,
                            pending.entrySet().stream()
                                    .map(one -> row(one.getKey(), one.getValue()))
                                    .toList()));
        }
    }

    private static GatewayUsage.Row row(Slot slot, TokenCount count) {
        UsageLabels labels = slot.labels();
        return new GatewayUsage.Row(
                labels.service(),
                labels.queue(),
                labels.owner(),
                labels.model(),
                labels.user(),
                labels.key(),
                slot.at(),
                count.requests(),
                count.prompt(),
                count.completion(),
                count.estimated());
    }

    public synchronized void add(UsageLabels labels, TokenScope scope, TokenCount count, long now) {
        long periodAt = scope.period().startAt(now);
        long dayAt = BudgetPeriod.DAY.startAt(now);
        Slot slot =
                pending.size() < MAX_EXACT_SUMS
                        ? new Slot(labels, Math.max(periodAt, dayAt))
                        : new Slot(
                                UsageLabelsBuilder.builder(labels).model(labels.service()).build(),
                                dayAt);
        pending.merge(slot, count, TokenCount::plus);
        if (file != null && (!file.append(row(slot, count)) || ++appended > MAX_APPENDED)) {
            save();
        }
        if (scope.tokens() > 0) {
            raise(
                    new KeyBudgets.Spent(
                            labels.key(),
                            periodAt,
                            spent(labels.key(), periodAt) + count.tokens()));
        }
    }

    public synchronized long spent(String key, long periodAt) {
        KeyBudgets.Spent known = spent.get(key);
        return known == null || known.periodAt() != periodAt ? 0 : known.tokens();
    }

    /// A key's count starts again when it gets another kind of period.
    public synchronized void setPeriod(String key, BudgetPeriod period) {
        if (periods.put(key, period) instanceof BudgetPeriod before && before != period) {
            spent.remove(key);
        }
    }

    /// Takes a figure unless a higher or later one is known: controllers may lag.
    public synchronized void raise(KeyBudgets.Spent figure) {
        if (periods.get(figure.key()) instanceof BudgetPeriod period
                && period.startAt(figure.periodAt()) != figure.periodAt()) {
            return; // From before a change of the period.
        }
        spent.merge(
                figure.key(),
                figure,
                (old, next) ->
                        next.periodAt() > old.periodAt()
                                        || next.periodAt() == old.periodAt()
                                                && next.tokens() > old.tokens()
                                ? next
                                : old);
    }

    public synchronized void retainKeys(Set<String> valid) {
        spent.keySet().retainAll(valid);
        periods.keySet().retainAll(valid);
    }

    /// {@return the same batch until it is confirmed, so that the leader can tell a repeat}
    public synchronized GatewayUsage batch() {
        if (batch.rows().isEmpty() && !pending.isEmpty()) {
            List<GatewayUsage.Row> rows = new ArrayList<>();
            while (!pending.isEmpty() && rows.size() < UsageRow.MAX_IN_BATCH) {
                Map.Entry<Slot, TokenCount> first = pending.pollFirstEntry();
                rows.add(row(first.getKey(), first.getValue()));
            }
            batch = new GatewayUsage(batch.sequence() + 1, rows);
            save();
        }
        return batch;
    }

    /// The leader has the last batch, and `budgets` includes it.
    public synchronized void confirmed(KeyBudgets budgets) {
        if (!batch.rows().isEmpty()) {
            batch = new GatewayUsage(batch.sequence(), List.of());
            save();
        }
        Map<String, KeyBudgets.Spent> figures = new HashMap<>();
        budgets.keys().forEach(one -> figures.put(one.key(), one));
        pending.forEach((slot, count) ->
                figures.computeIfPresent(
                        slot.labels().key(),
                        (key, one) ->
                                slot.at() < one.periodAt()
                                        ? one
                                        : new KeyBudgets.Spent(
                                                key,
                                                one.periodAt(),
                                                one.tokens() + count.tokens())));
        figures.values().forEach(this::raise);
    }

    /// {@return the sums that the leader has not confirmed}
    public synchronized int unconfirmed() {
        return batch.rows().size() + pending.size();
    }

    public synchronized boolean hasBudgets() {
        return !spent.isEmpty();
    }
}
