package io.stoker.client.clusters;

import io.stoker.api.access.OidcToken;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.ServerClient;
import io.stoker.client.wire.Transport;
import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/// Renews the token of an OpenID Connect sign-in. The Python package does the same with the same
/// files.
record OidcRenewal(NamedCluster cluster, Path tokenFile, Transport transport)
        implements RenewingTransport.Renewal {
    /// A file lock excludes only other processes.
    private static final ReentrantLock THREADS = new ReentrantLock();

    /// Issuers may end a sign-in whose refresh token is used twice, so one command renews it and
    /// the others read the result.
    @Override
    public String renewed(URI server, String refused) {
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
