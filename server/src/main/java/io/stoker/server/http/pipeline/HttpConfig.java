package io.stoker.server.http.pipeline;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.server.access.AccessConfig;
import io.stoker.trust.ClientCertificates;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/// How the HTTP port is opened.
///
/// @param host address to bind, such as `127.0.0.1`
/// @param port port to bind, 0 for any free one
/// @param access who is let in; open to everybody only on a loopback address
/// @param version of the program, shown by `/version` and in metrics
/// @param tls how the port speaks TLS; absent where it speaks plainly, to this machine alone
/// @param others how the ports of other controllers are called; absent where they speak plainly
/// @param publicUrl where browsers reach the port through a reverse proxy
/// @param clients checks client certificates; absent where the port asks for none
@RecordBuilder
public record HttpConfig(
        String host,
        int port,
        AccessConfig access,
        String version,
        Optional<SSLContext> tls,
        Optional<SSLContext> others,
        Optional<URI> publicUrl,
        Optional<ClientCertificates> clients) {

    /// A port that speaks plainly.
    public HttpConfig(String host, int port, AccessConfig access, String version) {
        this(
                host,
                port,
                access,
                version,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public HttpConfig {
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException(
                    "--http: expected a port from 0 to 65535, found " + port);
        }
        if (access.open() && !isLoopbackName(host)) {
            throw new IllegalArgumentException(
                    "--insecure-loopback: expected a loopback address beside it, found --http "
                            + host);
        }
    }

    /// {@return the port on the loopback address, open to everybody on the machine}
    public static HttpConfig loopback(int port, String version) {
        return new HttpConfig("127.0.0.1", port, AccessConfig.OPEN, version);
    }

    /// {@return the same for others}
    public HttpConfig withAccess(AccessConfig value) {
        return HttpConfigBuilder.builder(this).access(value).build();
    }

    /// {@return the same over TLS}
    public HttpConfig withTls(Optional<SSLContext> value) {
        return HttpConfigBuilder.builder(this).tls(value).build();
    }

    /// {@return the same, where other controllers are called over TLS}
    public HttpConfig callingOthers(Optional<SSLContext> value) {
        return HttpConfigBuilder.builder(this).others(value).build();
    }

    /// {@return the same over TLS, where clients may present a certificate}
    public HttpConfig withClients(ClientCertificates value) throws IOException {
        try {
            return HttpConfigBuilder.builder(this)
                    .tls(Optional.of(value.context()))
                    .clients(Optional.of(value))
                    .build();
        } catch (GeneralSecurityException missing) {
            throw new IOException("this Java has no TLS: " + missing, missing);
        }
    }

    /// {@return the same behind a reverse proxy}
    public HttpConfig withPublicUrl(Optional<URI> value) {
        return HttpConfigBuilder.builder(this).publicUrl(value).build();
    }

    /// {@return whether browsers reach the port over TLS, its own or a proxy's}
    public boolean secureCookies() {
        return publicUrl.map(url -> url.getScheme().equals("https")).orElse(tls.isPresent());
    }

    /// {@return whether only this machine can reach the port}
    public boolean onLoopback() {
        return isLoopbackName(host);
    }

    /// {@return whether a name or address can only mean this machine}
    static boolean isLoopbackName(String name) {
        String host = name.toLowerCase(Locale.ROOT);
        return host.equals("localhost")
                || host.endsWith(".localhost")
                || host.equals("::1")
                || host.equals("[::1]")
                || host.matches("127(\\.\\d{1,3}){3}");
    }
}
