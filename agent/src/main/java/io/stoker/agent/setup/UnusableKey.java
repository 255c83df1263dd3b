package io.stoker.agent.setup;

/// A file of a job's `setupKey` is missing or unreadable, which is the job's fault.
public final class UnusableKey extends Exception {
    private static final long serialVersionUID = 1;

    UnusableKey(String message) {
        super(message);
    }
}
