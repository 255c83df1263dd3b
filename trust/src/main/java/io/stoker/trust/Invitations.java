package io.stoker.trust;

import io.stoker.model.edge.Sha256;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Secrets that let one new member in, each. They are files of a controller, named by the secret's
/// hash: whoever may write there can invite, and who reads them learns no secret. Using one renames
/// its file, which only one of several at once can do.
public final class Invitations {

    private static final String USED = ".used";
    private static final Duration REMEMBERED = Duration.ofDays(30);

    private final Path directory;
    private final InstantSource clock;

    /// @param directory made with the first invitation
    public Invitations(Path directory, InstantSource clock) {
        this.directory = directory;
        this.clock = clock;
    }

    /// What a secret is good for.
    ///
    /// @param kind what the new member will be
    /// @param name the only name it may take, even where a machine had it before; absent for any
    ///   new one
    /// @param until when it ends
    public record Invitation(Holder.Kind kind, Optional<String> name, Instant until) {

        private String text() {
            return "%s\n%d\n%s\n".formatted(kind, until.toEpochMilli(), name.orElse(""));
        }

        private static Invitation read(String text) throws IOException {
            List<String> lines = text.lines().toList();
            try {
                return new Invitation(
                        Holder.Kind.valueOf(lines.get(0)),
                        Optional.of(lines.get(2)).filter(name -> !name.isEmpty()),
                        Instant.ofEpochMilli(Long.parseLong(lines.get(1))));
            } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
                throw new IOException("an invitation's file is damaged", damaged);
            }
        }
    }

    /// {@return the secret of a new invitation}
    public byte[] invite(Holder.Kind kind, Optional<String> name, Duration life)
            throws IOException {
        byte[] secret = new byte[JoinToken.SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        Instant now = clock.instant();
        KeyFiles.write(file(secret), new Invitation(kind, name, now.plus(life)).text());
        forgetOld(now);
        return secret;
    }

    /// {@return what a secret is good for}
    ///
    /// @throws UntrustedException when it is good for nothing; the message says why
    public Invitation find(byte[] secret) throws IOException, UntrustedException {
        Path file = file(secret);
        Invitation found;
        try {
            found = Invitation.read(KeyFiles.read(file));
        } catch (NoSuchFileException missing) {
            if (Files.exists(used(file))) {
                throw refused("was used already: each token admits one machine");
            }
            throw refused("is unknown here: it is another cluster's, or another controller's");
        }
        if (clock.instant().isAfter(found.until())) {
            throw refused("expired at " + found.until());
        }
        return found;
    }

    /// Uses a secret up.
    ///
    /// @throws UntrustedException when somebody else was faster
    public void use(byte[] secret) throws IOException, UntrustedException {
        Path file = file(secret);
        try {
            Files.move(file, used(file), StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException gone) {
            throw refused("was used already: each token admits one machine");
        }
    }

    private static UntrustedException refused(String why) {
        return new UntrustedException(
                Refusal.BAD_TOKEN,
                "the token %s; make a new one on a controller with `stoker certs join`"
                        .formatted(why));
    }

    private Path file(byte[] secret) {
        return directory.resolve(Sha256.hex(secret));
    }

    private static Path used(Path file) {
        return file.resolveSibling(file.getFileName() + USED);
    }

    /// {@return when the next unused invitation ends, of those that were made for longer than this}
    public Optional<Instant> nextExpiry(Duration minLife) throws IOException {
        Instant now = clock.instant();
        return stored().stream()
                .filter(one -> !one.file().toString().endsWith(USED) && one.until().isAfter(now))
                .filter(one -> one.written().plus(minLife).isBefore(one.until()))
                .map(Stored::until)
                .min(Instant::compareTo);
    }

    private void forgetOld(Instant now) throws IOException {
        for (Stored one : stored()) {
            if (one.until().plus(REMEMBERED).isBefore(now)) {
                Files.deleteIfExists(one.file());
            }
        }
    }

    private record Stored(Path file, Instant written, Instant until) {}

    private List<Stored> stored() throws IOException {
        List<Stored> all = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                try {
                    Instant written = Files.getLastModifiedTime(file).toInstant();
                    all.add(new Stored(file, written, until(file).orElse(written)));
                } catch (NoSuchFileException usedMeanwhile) {
                    // A machine has just joined with it.
                }
            }
        } catch (NoSuchFileException noneYet) {
            // The first invitation makes the directory.
        }
        return all;
    }

    private static Optional<Instant> until(Path file) {
        try {
            return Optional.of(Invitation.read(KeyFiles.read(file)).until());
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }
}
