package io.stoker.trust;

import java.security.cert.CertificateException;

/// Somebody is not believed. The message says who, why, and the way out.
public final class UntrustedException extends CertificateException {

    private static final long serialVersionUID = 1;

    private final Refusal refusal;

    /// @param refusal the reason as it is counted
    /// @param message who, why, and the way out
    public UntrustedException(Refusal refusal, String message) {
        super(message);
        this.refusal = refusal;
    }

    /// {@return the reason as it is counted}
    public Refusal refusal() {
        return refusal;
    }
}
