package io.stoker.trust;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// Shows a process's newest certificate. A handshake that began with the one before ends with it.
final class OwnKeys extends X509ExtendedKeyManager {

    private static final String CURVE_KEY = "EC";

    private final Supplier<Identity> newest;
    private volatile Identity last;
    private volatile Identity beforeLast;

    /// A key and the certificates that go with it.
    ///
    /// @param chain the holder's own, then its authority's
    record Identity(PrivateKey key, X509Certificate[] chain) {
        String alias() {
            return chain[0].getSerialNumber().toString(16);
        }
    }

    OwnKeys(Supplier<Identity> newest) {
        this.newest = newest;
        this.last = newest.get();
        this.beforeLast = last;
    }

    private @Nullable String choose(String... keyTypes) {
        for (String type : keyTypes) {
            if (type.startsWith(CURVE_KEY)) {
                Identity now = newest.get();
                if (now != last) {
                    beforeLast = last;
                    last = now;
                }
                return now.alias();
            }
        }
        return null;
    }

    private Identity named(String alias) {
        // The same certificate comes with other authorities after a rotation.
        Identity newer = last;
        Identity older = beforeLast;
        return !newer.alias().equals(alias) && older.alias().equals(alias) ? older : newer;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return named(alias).chain().clone();
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return named(alias).key();
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return choose(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return choose(keyType);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return choose(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return choose(keyType);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[] {last.alias()};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[] {last.alias()};
    }
}
