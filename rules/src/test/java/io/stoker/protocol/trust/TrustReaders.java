package io.stoker.protocol.trust;

import java.util.List;

/// Lets the fuzz test reach readers that are not public.
public final class TrustReaders {

    private TrustReaders() {}

    public static Object revocations(String text, Authority authority) throws UntrustedException {
        return Revocations.read(text, List.of(authority.certificate()));
    }
}
