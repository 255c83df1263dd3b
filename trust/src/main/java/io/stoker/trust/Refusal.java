package io.stoker.trust;

import java.util.Locale;

/// Why somebody was not let in.
public enum Refusal {
    /// Speaks without TLS where it is asked for.
    PLAIN_TEXT,
    /// No certificate, where one is asked for.
    NO_CERTIFICATE,
    /// Of another cluster, or signed by nobody we know.
    FOREIGN,
    EXPIRED,
    REVOKED,
    /// Of a node where a controller is expected.
    WRONG_KIND,
    /// Speaks for another node than the one it has a certificate for.
    WRONG_NAME,
    /// A token to join that is unknown, was used, or is too old.
    BAD_TOKEN,
    /// Joins or registers under a name that a machine has.
    NAME_TAKEN,
    /// Registers with a copy of the directory of a node that is connected.
    COPIED_NODE,
    /// Its clock is too far from the controller's.
    CLOCK_SKEW,
    /// Speaks of an attempt that is over.
    OLD_EPOCH,
    /// A heartbeat that an aggregator brought, and that its node did not seal on its present
    /// stream.
    BAD_SEAL;

    /// {@return the word for it in metrics}
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
