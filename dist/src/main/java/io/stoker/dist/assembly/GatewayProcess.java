package io.stoker.dist.assembly;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.cli.config.Address;
import io.stoker.cli.config.SecretFile;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Version;
import io.stoker.client.wire.HttpWire;
import io.stoker.client.wire.ServerClient;
import io.stoker.client.wire.Transport;
import io.stoker.client.wire.TransportRequestBuilder;
import io.stoker.gateway.ControlPlane;
import io.stoker.gateway.Gateway;
import io.stoker.gateway.GatewayConfig;
import io.stoker.gateway.GatewayError;
import io.stoker.gateway.LocalControlPlane;
import io.stoker.gateway.RemoteControlPlane;
import io.stoker.gateway.http.TrustedProxies;
import io.stoker.model.edge.Periodic;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.access.AccessConfig;
import io.stoker.server.api.gateway.GatewayHub;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.trust.Doorkeeper;
import io.stoker.trust.Credentials;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a gateway from settings, inside a controller or as a process of its own.
public final class GatewayProcess {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayProcess.class);
    private static final int PORT_OFFSET = 3;
    private static final long LEARN_SECONDS = 5;
    private static final int MAX_PORT = 65_535;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private GatewayProcess() {}

    /// {@return the settings with the gateway's address filled in}
    static Settings placed(Settings settings) {
        if (!List.of("", "on").contains(settings.text(Setting.GATEWAY))) {
            return settings;
        }
        Address http = settings.address(Setting.HTTP);
        int port =
                http.port() == 0 || http.port() + PORT_OFFSET > MAX_PORT
                        ? 0
                        : http.port() + PORT_OFFSET;
        return settings.with(
                Setting.GATEWAY,
                new Address(http.host(), port).toString(),
                settings.value(Setting.HTTP).origin());
    }

    /// {@return the gateway of a controller; empty if it is off or its default port is taken}
    ///
    /// @param api the controller's own, which passes reports on while another one leads
    static Optional<Gateway> builtIn(
            Settings given,
            Path data,
            PortGuard guard,
            GatewayHub hub,
            URI api,
            PrometheusRegistry registry)
            throws IOException {
        if (given.text(Setting.GATEWAY).equals("off")) {
            return Optional.empty();
        }
        Settings settings = placed(given);
        Optional<SSLContext> own = ownCertificate(settings, registry);
        GatewayConfig config =
                config(settings, own.isPresent() ? own : guard.tls(Setting.GATEWAY), true);
        var leader =
                new RemoteControlPlane(
                        Map.of(api, Optional.empty()),
                        withCurrentToken(
                                data,
                                new HttpWire(guard.toOthers().map(SSLContext::getSocketFactory))));
        try {
            if (given.text(Setting.GATEWAY).isEmpty()
                    && FreePorts.isReserved(config.http().port())) {
                throw new IOException(
                        "port %d is reserved; choose another with --gateway HOST:PORT"
                                .formatted(config.http().port()));
            }
            Gateway gateway = start(config, new LocalControlPlane(hub, leader), registry);
            gateway.awaitConnected(Duration.ofMillis(500));
            return Optional.of(gateway);
        } catch (IOException taken) {
            if (!given.text(Setting.GATEWAY).isEmpty()) {
                throw taken;
            }
            LOG.warn("running without a gateway: {}", taken.getMessage());
            return Optional.empty();
        }
    }

    /// The administrator's token may be replaced while the gateway runs.
    private static Transport withCurrentToken(Path data, Transport wire) {
        return (server, request) -> {
            var headers = new LinkedHashMap<>(request.headers());
            SecretFile.read(AdminToken.file(data))
                    .ifPresent(token -> headers.putIfAbsent("Authorization", "Bearer " + token));
            return wire.send(
                    server, TransportRequestBuilder.builder(request).headers(headers).build());
        };
    }

    /// {@return the settings of a separate gateway}
    ///
    /// @throws CliFailure if they would let other machines in unguarded
    public static Settings checked(Settings given) {
        if (given.text(Setting.GATEWAY).equals("off")) {
            throw CliFailure.usage(
                    "gateway (%s): expected HOST:PORT, found off"
                            .formatted(given.value(Setting.GATEWAY).origin()));
        }
        Settings settings = placed(given);
        PortGuard.require(settings, List.of(Setting.GATEWAY));
        return settings;
    }

    /// {@return a gateway of its own} If no controller answers, it starts and keeps trying.
    ///
    /// @param settings from [#checked]
    public static Gateway separate(Settings settings, ServerClient controllers) {
        PrometheusRegistry registry = new PrometheusRegistry();
        JvmMetrics.builder().register(registry);
        var remote = new RemoteControlPlane(controllers.servers(), controllers.transport());
        var learned =
                new AddressFile(
                        settings.dataDirectory()
                                .resolve(
                                        "gateway-%d.controllers"
                                                .formatted(
                                                        settings.address(Setting.GATEWAY).port())),
                        controllers.servers().keySet().toString());
        remote.learn(usable(learned.read(), controllers.server()));
        Gateway gateway;
        try {
            Optional<SSLContext> tls = ownCertificate(settings, registry);
            if (tls.isEmpty() && PortGuard.guards(settings, Setting.GATEWAY)) {
                tls = Optional.of(controllerCertificate(settings, registry));
            }
            gateway = start(config(settings, tls, false), remote, registry);
        } catch (IOException refused) {
            throw new CliFailure(ExitCode.FAILURE, DataDirectory.message(refused));
        }
        if (gateway.awaitConnected(CONNECT_TIMEOUT).orElse(null) instanceof GatewayError refused) {
            gateway.close();
            throw new CliFailure(
                    ExitCode.NOT_ALLOWED,
                    "the controller refuses this gateway: %s%n  Put a token from `stoker token create gateway --role gateway` into STOKER_TOKEN or STOKER_TOKEN_FILE."
                            .formatted(refused.getMessage()));
        }
        Periodic.schedule(
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("controller-list").factory()),
                () -> {
                    try {
                        List<String> all = usable(remote.controllers(), controllers.server());
                        remote.learn(all);
                        learned.write(all);
                    } catch (IOException | GatewayError unknown) {
                        // The routing table's poll reports outages.
                        LOG.debug("the controllers are not known: {}", unknown.toString());
                    }
                },
                0,
                LEARN_SECONDS,
                TimeUnit.SECONDS);
        return gateway;
    }

    /// Without TLS a token stays on this machine, and behind a proxy loopback is another machine.
    private static List<String> usable(List<String> controllers, URI given) {
        boolean local = new Address(given.getHost().replaceAll("[\\[\\]]", ""), 0).loopback();
        return controllers.stream()
                .filter(one -> {
                    try {
                        return Address.parse(one).loopback()
                                ? local
                                : given.getScheme().equals("https");
                    } catch (IllegalArgumentException damaged) {
                        return false;
                    }
                })
                .toList();
    }

    private static Gateway start(
            GatewayConfig config, ControlPlane controllers, PrometheusRegistry registry)
            throws IOException {
        try {
            return Gateway.start(config, controllers, registry);
        } catch (IOException taken) {
            throw new IOException(
                    "gateway port %s:%d cannot be used (%s); choose another with --gateway HOST:PORT or STOKER_GATEWAY"
                            .formatted(
                                    config.http().host(), config.http().port(), taken.getMessage()),
                    taken);
        }
    }

    private static GatewayConfig config(
            Settings settings, Optional<SSLContext> tls, boolean builtIn) throws IOException {
        Address address = settings.address(Setting.GATEWAY);
        AccessConfig access =
                AccessConfig.TOKENS.withOpen(settings.truth(Setting.INSECURE_LOOPBACK));
        HttpConfig http =
                new HttpConfig(address.host(), address.port(), access, Version.NUMBER)
                        .withTls(tls)
                        .withPublicUrl(settings.publicUrl());
        return GatewayConfig.of(http, PortGuard.advertised(settings, address).host(), builtIn)
                .withProxies(proxies(settings))
                .withUsageFolder(settings.dataDirectory().resolve("gateway-usage"));
    }

    private static TrustedProxies proxies(Settings settings) {
        String text = settings.text(Setting.GATEWAY_PROXIES);
        try {
            return TrustedProxies.parse(text);
        } catch (IllegalArgumentException malformed) {
            throw CliFailure.usage(
                    "gatewayProxies (%s): expected addresses or networks such as 10.0.0.5,10.1.0.0/16, found %s"
                            .formatted(settings.value(Setting.GATEWAY_PROXIES).origin(), text));
        }
    }

    private static Optional<SSLContext> ownCertificate(
            Settings settings, PrometheusRegistry registry) {
        String name = settings.text(Setting.GATEWAY_CERTIFICATE);
        if (name.isEmpty()) {
            return Optional.empty();
        }
        try {
            var certificate = new GatewayCertificate(new File(name));
            exportExpiry(registry, certificate::expiresAt);
            return Optional.of(certificate.context());
        } catch (IOException | IllegalArgumentException unreadable) {
            throw CliFailure.usage(
                    "gatewayCertificate (%s): expected a PEM file with certificates and an unencrypted PKCS #8 key, found none at %s"
                            .formatted(settings.value(Setting.GATEWAY_CERTIFICATE).origin(), name));
        }
    }

    private static void exportExpiry(PrometheusRegistry registry, LongSupplier at) {
        GaugeWithCallback.builder()
                .name("stoker_gateway_certificate_expiry_timestamp_seconds")
                .help("When the gateway's certificate expires")
                .callback(gauge -> gauge.call(at.getAsLong() / 1_000.0))
                .register(registry);
    }

    /// The controller renews it, and `Credentials` notices.
    private static SSLContext controllerCertificate(Settings settings, PrometheusRegistry registry)
            throws IOException {
        Path data = settings.dataDirectory();
        Path keys = data.resolve("keys").resolve("controller");
        if (!Credentials.areIn(keys)) {
            throw CliFailure.usage(
                    "gateway: %s needs TLS, and %s holds no controller's certificate.%n  Name one with --gateway-certificate FILE, or use 127.0.0.1."
                            .formatted(settings.address(Setting.GATEWAY), data));
        }
        try {
            Credentials own =
                    Credentials.open(
                            keys, Doorkeeper.authorityIn(data), InstantSource.system(), _ -> {});
            exportExpiry(registry, () -> own.certificate().getNotAfter().getTime());
            return own.context(Optional.empty());
        } catch (GeneralSecurityException missing) {
            throw new IOException("this Java has no TLS: " + missing, missing);
        }
    }
}
