package io.stoker.trust;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A second copy of a controller's revocations, beside the authority's folder. An older list has a
/// valid signature, so only this copy shows that one was put back.
final class RevocationsCopy {

    private RevocationsCopy() {}

    static Path of(Path directory) {
        return directory.resolveSibling(directory.getFileName() + "." + Authority.REVOKED);
    }

    /// {@return the trust with what only the copy revokes}
    static Trust addTo(Path directory, Trust trust) {
        if (!Files.exists(of(directory))) {
            return trust;
        }
        try {
            String signed = KeyFiles.read(of(directory), Revocations.MOST_CHARACTERS);
            if (signed.equals(trust.signedRevocations())) {
                return trust;
            }
            Revocations copy = Revocations.read(signed, trust.authorities());
            Revocations both = copy.and(trust.revocations());
            return both.equals(trust.revocations())
                    ? trust
                    : new Trust(
                            trust.authorities(),
                            both,
                            both.equals(copy) ? signed : trust.signedRevocations(),
                            trust.links());
        } catch (IOException | UntrustedException damaged) {
            // The list itself is intact, and the next start copies it again.
            return trust;
        }
    }

    /// Follows a change of the list.
    static void update(Path directory) throws IOException {
        if (Files.exists(of(directory))) {
            KeyFiles.write(of(directory), Authority.trustIn(directory).signedRevocations());
        }
    }

    /// @param signed all revocations of `trust`
    static void repair(Path directory, Trust trust, String signed) throws IOException {
        Path list = directory.resolve(Authority.REVOKED);
        try {
            String stored = KeyFiles.read(list, Revocations.MOST_CHARACTERS);
            if (!Revocations.read(stored, trust.authorities()).equals(trust.revocations())) {
                System.getLogger(RevocationsCopy.class.getName())
                        .log(
                                System.Logger.Level.WARNING,
                                "%s was an older copy; its revocations are completed from %s"
                                        .formatted(list, of(directory)));
                KeyFiles.write(list, signed);
            }
        } catch (UntrustedException changedMeanwhile) {
            throw new IOException(list + ": " + changedMeanwhile.getMessage(), changedMeanwhile);
        }
        KeyFiles.write(of(directory), signed);
    }
}
