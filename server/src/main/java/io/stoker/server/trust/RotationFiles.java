package io.stoker.server.trust;

import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The files by which `stoker certs rotate` and the running controller talk to each other. Backups
/// leave them out.
///
/// @param data the controller's data directory
public record RotationFiles(Path data) {

    /// What the command line asks for.
    public enum Request {
        START,
        /// Retire the old authority although nodes are away.
        FINISH
    }

    public void ask(Request request) throws IOException {
        write("request", List.of(request.name()));
    }

    /// {@return the request that the controller has not answered yet}
    public Optional<Request> request() throws IOException {
        List<String> lines = read("request");
        return Stream.of(Request.values()).filter(one -> lines.contains(one.name())).findFirst();
    }

    public void withdraw() throws IOException {
        Files.deleteIfExists(file("request"));
    }

    /// @param refusal empty if the request was served
    void answer(String refusal) throws IOException {
        write("refusal", refusal.lines().toList());
        withdraw();
    }

    /// {@return why the last request was refused}
    public Optional<String> refusal() throws IOException {
        return read("refusal").stream().findFirst();
    }

    /// {@return the members that do not use the new authority yet}
    public List<String> waiting() throws IOException {
        return read("waiting");
    }

    void waiting(Collection<String> members) throws IOException {
        write("waiting", List.copyOf(members));
    }

    List<String> followed(String authority) {
        try {
            List<String> lines = read("followed");
            return lines.indexOf(authority) == 0 ? lines.subList(1, lines.size()) : List.of();
        } catch (IOException unreadable) {
            return List.of(); // Members are noted again when they connect.
        }
    }

    void keepFollowed(String authority, Collection<String> members) throws IOException {
        write("followed", Stream.concat(Stream.of(authority), members.stream()).toList());
    }

    private Path file(String name) {
        return Doorkeeper.authorityIn(data).resolve("rotation").resolve(name);
    }

    private List<String> read(String name) throws IOException {
        try {
            return Files.readAllLines(file(name));
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }

    private void write(String name, List<String> lines) throws IOException {
        if (!read(name).equals(lines)) {
            Files.createDirectories(file(name).resolveSibling(""));
            AtomicFile.secret(file(name)).write(String.join("\n", lines));
        }
    }
}
