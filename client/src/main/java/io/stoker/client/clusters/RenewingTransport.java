package io.stoker.client.clusters;

import io.stoker.api.access.OidcToken;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.ServerClient;
import io.stoker.client.wire.Transport;
import io.stoker.client.wire.TransportRequestBuilder;
import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/// Renews the token of an OpenID Connect sign-in when a controller refuses it, and repeats the
/// request. The Python package does the same with the same files.
final class RenewingTransport implements Transport {
    private static final String HEADER = "Authorization";

    /// A file lock excludes only other processes.
    private static final ReentrantLock THREADS = new ReentrantLock();

    private final NamedCluster cluster;
    private final Path tokenFile;
    private final Transport transport;

    /// What the client sends for as long as it lives.
    private final String first;

    private volatile String current;

    RenewingTransport(NamedCluster cluster, Path tokenFile, String token, Transport transport) {
        this.cluster = cluster;
        this.tokenFile = tokenFile;
        this.transport = transport;
        this.first = token;
        this.current = token;
    }

    @Override
    public Answer send(URI server, Request request) throws IOException {
        if (!("Bearer " + first).equals(request.headers().get(HEADER))) {
            return transport.send(server, request);
        }
        String sent = current;
        Answer answer = transport.send(server, with(sent, request));
        if (answer.status() != 401) {
            return answer;
        }
        answer.close();
        current = renewed(server, sent);
        return transport.send(server, with(current, request));
    }

    private static Request with(String token, Request request) {
        Map<String, String> headers = new LinkedHashMap<>(request.headers());
        headers.put(HEADER, "Bearer " + token);
        return TransportRequestBuilder.builder(request).headers(headers).build();
    }

    /// Issuers may end a sign-in whose refresh token is used twice, so one command renews it and
    /// the others read the result.
    private String renewed(URI server, String refused) {
        Path refreshFile = NamedCluster.refreshFile(tokenFile);
        THREADS.lock();
        try (FileChannel channel =
                        FileChannel.open(
                                tokenFile.resolveSibling(".lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            String stored = cluster.token().orElseThrow();
            if (!stored.equals(refused)) {
                return stored;
            }
            var controller = new ServerClient(Map.of(server, Optional.empty()), transport, _ -> {});
            OidcToken next =
                    new StokerClient(controller)
                            .oidc()
                            .refresh(Files.readString(refreshFile).strip());
            if (next.refreshToken() != null) {
                AtomicFile.secret(refreshFile).writeDurably(next.refreshToken() + "\n");
            }
            AtomicFile.secret(tokenFile).writeDurably(next.token() + "\n");
            return next.token();
        } catch (IOException unusable) {
            throw new ClientException(
                    ClientException.Kind.NOT_ALLOWED,
                    "the sign-in in %s cannot be renewed: %s%n  Run `stoker login`."
                            .formatted(refreshFile, unusable));
        } finally {
            THREADS.unlock();
        }
    }
}
