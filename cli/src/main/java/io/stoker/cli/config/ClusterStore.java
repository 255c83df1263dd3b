package io.stoker.cli.config;

import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.client.clusters.ClusterFile;
import io.stoker.client.clusters.NamedCluster;
import io.stoker.spec.document.Suggestions;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The user's named clusters: `clusters.yaml`, and copies of their tokens and certificates in the
/// folder `clusters` beside it.
public final class ClusterStore {
    private final Path folder;

    public ClusterStore(Session session) {
        folder = SettingsLoader.directory(session, "XDG_CONFIG_HOME", ".config").toAbsolutePath();
    }

    private Path file() {
        return folder.resolve("clusters.yaml");
    }

    public ClusterFile read() {
        try {
            return ClusterFile.read(file());
        } catch (IllegalArgumentException damaged) {
            throw CliFailure.usage(
                    damaged.getMessage()
                            + "\n  Correct the file, or delete it and add the clusters again.");
        } catch (IOException unreadable) {
            throw new CliFailure(ExitCode.FAILURE, file() + ": cannot be read: " + unreadable);
        }
    }

    /// {@return the cluster of this name, which must exist}
    public static NamedCluster require(ClusterFile file, String name) {
        List<String> names = file.clusters().stream().map(NamedCluster::name).toList();
        return file.find(name)
                .orElseThrow(() ->
                        new CliFailure(
                                ExitCode.NOT_FOUND,
                                "there is no cluster %s%s%n  `stoker clusters list` lists them, and `stoker clusters add NAME URL` adds one."
                                        .formatted(name, Suggestions.hint(name, names))));
    }

    /// Adds a cluster.
    ///
    /// @param ca the text of a PEM file
    public void add(
            String name,
            List<URI> urls,
            Optional<String> token,
            Optional<String> ca,
            boolean asDefault)
            throws IOException {
        put(name, urls, token, Optional.empty(), ca, asDefault, _ -> false);
    }

    private void put(
            String name,
            List<URI> urls,
            Optional<String> token,
            Optional<String> refreshToken,
            Optional<String> ca,
            boolean asDefault,
            Predicate<NamedCluster> replaced)
            throws IOException {
        NamedCluster.requireName(name);
        NamedCluster added =
                new NamedCluster(
                        name, urls, token.map(_ -> tokenCopy(name)), ca.map(_ -> caCopy(name)));
        locked(stored -> {
            var before =
                    new ClusterFile(
                            stored.clusters().stream().filter(replaced.negate()).toList(),
                            Optional.empty());
            if (before.find(name).isPresent()) {
                throw new CliFailure(
                        ExitCode.CONFLICT,
                        "cluster %1$s exists; `stoker clusters delete %1$s` removes it"
                                .formatted(name));
            }
            ClusterFile after =
                    new ClusterFile(
                            Stream.concat(before.clusters().stream(), Stream.of(added)).toList(),
                            asDefault ? Optional.of(name) : stored.defaultName());
            if (token.isPresent()) {
                requireUnused(before, tokenCopy(name));
                Path refreshFile = NamedCluster.refreshFile(tokenCopy(name));
                Files.deleteIfExists(refreshFile);
                SecretFile.write(tokenCopy(name), token.get());
                if (refreshToken.isPresent()) {
                    SecretFile.write(refreshFile, refreshToken.get());
                }
            }
            if (ca.isPresent()) {
                requireUnused(before, caCopy(name));
                SecretFile.write(caCopy(name), ca.get());
            }
            after.write(file());
        });
    }

    /// Makes a cluster the default, with a new token. It replaces one of this name that has the
    /// same first URL.
    ///
    /// @param ca the text of a PEM file
    public void signIn(
            String name,
            List<URI> urls,
            String token,
            Optional<String> refreshToken,
            Optional<String> ca)
            throws IOException {
        put(
                name,
                urls,
                Optional.of(token),
                refreshToken,
                ca,
                true,
                one ->
                        one.name().equals(name)
                                && one.controllers().getFirst().equals(urls.getFirst()));
    }

    /// After a rename by hand, an entry still uses the files of its old name.
    private void requireUnused(ClusterFile file, Path copy) {
        if (uses(file, copy)) {
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    "%s belongs to another cluster in %s; choose another name"
                            .formatted(copy, file()));
        }
    }

    private static boolean uses(ClusterFile file, Path copy) {
        return file.clusters().stream()
                .flatMap(ClusterStore::files)
                .anyMatch(copy.normalize()::equals);
    }

    private static Stream<Path> files(NamedCluster cluster) {
        return Stream.concat(cluster.tokenFile().stream(), cluster.ca().stream())
                .map(Path::normalize);
    }

    /// Removes a cluster and the copies that [#add] made.
    public void remove(String name) throws IOException {
        locked(before -> {
            NamedCluster removed = require(before, name);
            ClusterFile after =
                    new ClusterFile(
                            before.clusters().stream().filter(one -> !one.equals(removed)).toList(),
                            before.defaultName().filter(one -> !one.equals(name)));
            after.write(file());
            for (Path copy : files(removed).toList()) {
                if (copy.startsWith(copies().normalize()) && !uses(after, copy)) {
                    Files.deleteIfExists(copy);
                    Files.deleteIfExists(NamedCluster.refreshFile(copy));
                }
            }
        });
    }

    public void setDefault(Optional<String> name) throws IOException {
        locked(before ->
                new ClusterFile(before.clusters(), name.map(one -> require(before, one).name()))
                        .write(file()));
    }

    private Path copies() {
        return folder.resolve("clusters");
    }

    private Path tokenCopy(String name) {
        return copies().resolve(name + ".token");
    }

    private Path caCopy(String name) {
        return copies().resolve(name + ".pem");
    }

    private interface Change {
        void apply(ClusterFile before) throws IOException;
    }

    /// Without the lock, two commands at once could lose a cluster or pair a URL with another's
    /// token.
    private void locked(Change change) throws IOException {
        Files.createDirectories(copies());
        try (FileChannel channel =
                        FileChannel.open(
                                copies().resolve(".lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            change.apply(read());
        }
    }
}
