package io.stoker.scheduler.running;

import io.stoker.model.cost.BudgetWindow;
import io.stoker.model.image.UsageImage.Spender;
import java.util.List;
import java.util.TreeMap;

/// What each user has spent of a queue's budget per user, counted as [Usage] counts the queue's.
/// Mutable, one writer.
final class UserSpending {

    /// @param spent GPU-milliseconds in thousandths, in the window that `at` lies in
    private record Account(long heldGpuMilli, long at, long spent) {}

    private static final Account NONE = new Account(0, 0, 0);

    private final TreeMap<String, Account> accounts = new TreeMap<>();
    private final long window;

    UserSpending(long window) {
        this.window = window;
    }

    UserSpending copy() {
        var copy = new UserSpending(window);
        copy.accounts.putAll(accounts);
        return copy;
    }

    List<String> users() {
        return List.copyOf(accounts.keySet());
    }

    /// {@return GPU-milliseconds, in thousandths, held in the window that `now` lies in}
    long spentAt(String user, long now) {
        Account one = accounts.getOrDefault(user, NONE);
        return Usage.spentAt(now, window, one.at(), one.spent(), one.heldGpuMilli());
    }

    /// A user took GPUs or, below zero, gave them back.
    void hold(String user, long gpuMilli, long now) {
        if (gpuMilli != 0) {
            long held = accounts.getOrDefault(user, NONE).heldGpuMilli() + gpuMilli;
            accounts.put(user, new Account(held, now, spentAt(user, now)));
        }
    }

    /// Takes back what GPUs that were just given back have counted since a time.
    void refund(String user, long gpuMilli, long fromAt) {
        if (accounts.get(user) instanceof Account one) {
            long millis = one.at() - Math.max(fromAt, BudgetWindow.start(window, one.at()));
            accounts.put(
                    user,
                    new Account(
                            one.heldGpuMilli(),
                            one.at(),
                            Math.max(0, one.spent() - gpuMilli * millis)));
        }
    }

    /// Drops the accounts of users who hold nothing, if a window has begun between two times.
    void expire(long before, long now) {
        long began = BudgetWindow.start(window, now);
        if (before < began) {
            accounts.values().removeIf(one -> one.heldGpuMilli() == 0 && one.at() < began);
        }
    }

    List<Spender> image() {
        return accounts.entrySet().stream()
                .map(one -> new Spender(one.getKey(), one.getValue().at(), one.getValue().spent()))
                .toList();
    }

    /// Takes over what a copy says, once everything that is held is known.
    void restore(List<Spender> image) {
        for (Spender one : image) {
            long held = accounts.getOrDefault(one.user(), NONE).heldGpuMilli();
            accounts.put(one.user(), new Account(held, one.at(), one.spent()));
        }
    }
}
