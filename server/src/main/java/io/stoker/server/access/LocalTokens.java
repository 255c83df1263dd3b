package io.stoker.server.access;

import io.stoker.model.access.AccessRole;
import io.stoker.model.access.SigningKey;
import io.stoker.server.view.AccessBook;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tokens of users whom the kernel of a controller's machine has vouched for. They are signed and
/// not stored, so a sign-in adds nothing to the journal and works on a follower.
public final class LocalTokens {
    static final String PREFIX = "stoker_local_";

    private static final long LIFETIME_MILLIS = 24 * 3_600_000L;
    private static final Pattern TOKEN =
            Pattern.compile(PREFIX + "((?:[0-9a-f]{2}){1,64})_(\\d{1,18})_[0-9a-f]{64}");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._@-]{0,63}");

    /// No account can have this name.
    private static final String CONTROLLER = "(controller)";

    private LocalTokens() {}

    /// {@return the token with which one controller asks another}
    public static String ofController(AccessBook book, long now) {
        return book.signingKey()
                .map(key -> text(key, CONTROLLER, now + LIFETIME_MILLIS))
                .orElse("");
    }

    static boolean isController(Identity who) {
        return who.user().equals(CONTROLLER) && who.tokenId().isEmpty() && who.jobId() == 0;
    }

    /// @param action completes "only controllers and administrators of the cluster may"
    public static void requireController(Identity who, String action) {
        if (!isController(who) && !who.unlimited()) {
            throw new NotAllowedException(
                    "only controllers and administrators of the cluster may " + action);
        }
    }

    /// {@return a submitter's token}
    ///
    /// @throws NotAllowedException when this user can have none, or none yet
    public static String issue(AccessBook book, String user, long now) {
        if (!NAME.matcher(user).matches()) {
            throw new NotAllowedException(
                    "user: expected at most 64 letters, digits and ._@-, found '%s'; ask for a token"
                            .formatted(user));
        }
        return text(
                book.signingKey()
                        .orElseThrow(() ->
                                new NotAllowedException(
                                        "the cluster has had no leader yet; try again")),
                user,
                now + LIFETIME_MILLIS);
    }

    private static String text(SigningKey key, String user, long expiresAt) {
        String head =
                PREFIX
                        + HexFormat.of().formatHex(user.getBytes(StandardCharsets.US_ASCII))
                        + "_"
                        + expiresAt
                        + "_";
        return completed(key, head);
    }

    /// {@return a signed token, of a local sign-in or a job, from the part before its secret}
    static String completed(SigningKey key, String head) {
        return head + HexFormat.of().formatHex(AccessBook.signed(key, head));
    }

    static Tokens.Answer identify(AccessBook book, String text, long now) {
        Matcher parts = TOKEN.matcher(text);
        if (!parts.matches()) {
            return new Tokens.Refused(
                    Tokens.Reason.MALFORMED,
                    "expected the token of a local sign-in, found part of one or another");
        }
        String user =
                new String(HexFormat.of().parseHex(parts.group(1)), StandardCharsets.US_ASCII);
        long expiresAt = Long.parseLong(parts.group(2));
        boolean signed =
                book.signingKey()
                        .filter(key ->
                                MessageDigest.isEqual(
                                        text(key, user, expiresAt)
                                                .getBytes(StandardCharsets.US_ASCII),
                                        text.getBytes(StandardCharsets.US_ASCII)))
                        .isPresent();
        if (!signed) {
            return new Tokens.Refused(
                    Tokens.Reason.UNKNOWN, "no controller of this cluster made this token");
        }
        return now >= expiresAt
                ? new Tokens.Refused(
                        Tokens.Reason.EXPIRED,
                        "a local sign-in lasts 24 hours; run the command again")
                : new Tokens.Known(
                        new Identity(user, AccessRole.SUBMITTER, List.of(), "", expiresAt, 0));
    }
}
