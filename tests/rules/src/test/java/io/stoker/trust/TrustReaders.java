package io.stoker.trust;

import java.io.IOException;
import java.util.List;

/// Lets the fuzz test reach readers that are not public.
public final class TrustReaders {

    private TrustReaders() {}

    public static Object revocations(String text, Authority authority)
            throws UntrustedException, IOException {
        return Revocations.read(text, List.of(authority.certificate()));
    }

    public static Object certificates(String text) throws IOException {
        return Certificates.parse("file", text);
    }

    public static Object key(String text) throws IOException {
        return Pem.key("file", text);
    }
}
