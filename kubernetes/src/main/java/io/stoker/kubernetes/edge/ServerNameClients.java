package io.stoker.kubernetes.edge;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/// Makes clients for a cluster with `tls-server-name`, which the library's JDK client ignores.
final class ServerNameClients extends JdkHttpClientFactory {
    private final String name;
    private final SSLContext tls;

    ServerNameClients(Config config) throws IOException, GeneralSecurityException {
        name = config.getTlsServerName();
        tls = SSLUtils.sslContext(config);
    }

    /// {@return the server's URL with an address for its host} Only then does the JDK send another
    /// name by SNI. Behind a proxy the host may have no address, and stays.
    static String byAddress(Config config) throws IOException {
        String url = config.getMasterUrl();
        String host = URI.create(url).getHost();
        if (host == null || host.startsWith("[") || Kubeconfig.isSet(config.getHttpsProxy())) {
            return url;
        }
        String address = InetAddress.getByName(host).getHostAddress();
        return url.replace(
                "//" + host, address.contains(":") ? "//[" + address + "]" : "//" + address);
    }

    @Override
    protected void additionalConfig(HttpClient.Builder builder) {
        SSLParameters parameters = tls.getDefaultSSLParameters();
        boolean isAddress = name.contains(":") || name.matches("[0-9.]+");
        if (!isAddress) {
            parameters.setServerNames(List.of(new SNIHostName(name)));
        }
        builder.sslParameters(parameters)
                .sslContext(
                        new SSLContext(new NamedPeer(), tls.getProvider(), tls.getProtocol()) {});
    }

    /// Its engines check the certificate against the name, whatever host is called.
    private final class NamedPeer extends SSLContextSpi {
        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return tls.createSSLEngine(name, port);
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return tls.createSSLEngine();
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
            throw new IllegalStateException("the context is initialised already");
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return tls.getSocketFactory();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return tls.getServerSocketFactory();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return tls.getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return tls.getClientSessionContext();
        }
    }
}
