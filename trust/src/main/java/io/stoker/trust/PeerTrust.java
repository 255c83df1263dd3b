package io.stoker.trust;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// Lets only members of the cluster in, of the kinds that belong there. Host names are not looked
/// at: only the cluster's authority signs, and it writes down what the holder is, which an address
/// that changes hands could not prove.
final class PeerTrust extends X509ExtendedTrustManager {

    private final Supplier<Trust> trust;
    private final Supplier<List<X509Certificate>> ownChain;
    private final Set<Holder.Kind> kinds;
    private final InstantSource clock;
    private final Consumer<UntrustedException> refused;

    /// @param trust whom to believe now
    /// @param kinds who belongs there
    /// @param refused hears of everybody who was not let in
    PeerTrust(
            Supplier<Trust> trust,
            Supplier<List<X509Certificate>> ownChain,
            Set<Holder.Kind> kinds,
            InstantSource clock,
            Consumer<UntrustedException> refused) {
        this.trust = trust;
        this.ownChain = ownChain;
        this.kinds = Set.copyOf(kinds);
        this.clock = clock;
        this.refused = refused;
    }

    private void check(X509Certificate[] chain) throws CertificateException {
        try {
            if (chain.length == 0) {
                throw new UntrustedException(
                        Refusal.NO_CERTIFICATE, "no certificate was presented");
            }
            Holder holder = trust.get().check(List.of(chain), clock.instant());
            if (!kinds.contains(holder.kind())) {
                throw new UntrustedException(
                        Refusal.WRONG_KIND,
                        "expected a certificate of a %s, found that of %s"
                                .formatted(kinds.iterator().next().word(), holder));
            }
            if (holder.kind() == Holder.Kind.CONTROLLER) {
                requireNotRetired(List.of(chain));
            }
        } catch (UntrustedException stranger) {
            refused.accept(stranger);
            throw stranger;
        }
    }

    /// The controller would refuse this machine too, but a TLS alert cannot say why.
    private void requireNotRetired(List<X509Certificate> ofController) throws UntrustedException {
        Trust own = trust.get();
        Trust theirs = Rollover.after(own, ofController);
        List<X509Certificate> chain = ownChain.get();
        if (!theirs.equals(own) && !theirs.issued(chain)) {
            throw new UntrustedException(
                    Refusal.REVOKED,
                    "the cluster's authority was rotated while this machine was away; join it again with a token of `stoker certs join --name %s`"
                            .formatted(
                                    Holder.of(chain.getFirst()).map(Holder::name).orElse("NAME")));
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        check(chain);
    }

    /// None are named: a stranger shall show what it has, to be told what is wrong with it.
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
