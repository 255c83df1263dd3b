package io.stoker.trust;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/// Finds damage in an authority's certificates that parsing does not, and words the refusal.
final class AuthorityCheck {

    /// Each certificate has two lines that begin and end with it.
    private static final String DASHES = "-----";

    private AuthorityCheck() {}

    static void run(Path directory, Trust trust) throws IOException {
        for (String name : List.of(Authority.CERTIFICATE, Rollover.LINKS, Rollover.RETIRED)) {
            Path file = directory.resolve(name);
            if (Files.exists(file)) {
                String text = KeyFiles.read(file);
                List<X509Certificate> all = Certificates.parse(file.toString(), text);
                if (text.contains("\0")
                        || text.split(DASHES, -1).length != 4 * all.size() + 1
                        || !name.equals(Rollover.LINKS)
                                && !all.stream().allMatch(one -> Rollover.signed(one, one))) {
                    throw new IOException(file + ": a certificate is damaged");
                }
            }
        }
        X500Principal name = trust.authorities().getFirst().getSubjectX500Principal();
        if (trust.authorities().stream()
                        .skip(1)
                        .anyMatch(one -> one.getSubjectX500Principal().equals(name))
                && trust.links().stream()
                        .noneMatch(link ->
                                trust.authorities().stream()
                                        .anyMatch(by -> Rollover.signed(by, link)))) {
            throw new IOException(
                    directory.resolve(Rollover.LINKS)
                            + ": the link to the new authority is missing or damaged");
        }
    }

    static IOException refusal(Path directory, IOException cause) {
        String finding =
                cause instanceof NoSuchFileException missing
                        ? missing.getFile() + " is missing"
                        : cause.getMessage();
        Path copy = RevocationsCopy.of(directory);
        return new IOException(
                "%s. Copy the folder %s from another controller, or from a backup that was made with --authority.%s For a new authority, which every machine must join again, move that folder away%s"
                        .formatted(
                                finding,
                                directory,
                                Files.exists(copy)
                                        ? " %s can replace the file `revoked`.".formatted(copy)
                                        : "",
                                Files.exists(copy) ? " with " + copy : ""),
                cause);
    }
}
