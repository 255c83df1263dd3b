package io.stoker.server.access;

import io.stoker.server.view.AccessBook;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;

/// Tokens of an OpenID Connect issuer that a controller fetched for a sign-in, and signed. New
/// requests need the issuer's token to be valid. What they open lasts as long as a dashboard
/// session, because issuers' tokens expire within minutes and a shell cannot renew one.
final class LoginTokens {
    static final String PREFIX = "stoker_login_";

    private static final int HEAD_LENGTH = PREFIX.length() + 65;

    private LoginTokens() {}

    static Optional<String> of(AccessBook book, String issued) {
        return book.signingKey()
                .map(key -> HexFormat.of().formatHex(AccessBook.signed(key, PREFIX + issued)))
                .map(signature -> PREFIX + signature + "_" + issued);
    }

    static Tokens.Answer identify(AccessBook book, String text, IssuerTokens issuer) {
        String issued = text.substring(Math.min(HEAD_LENGTH, text.length()));
        byte[] right = of(book, issued).orElse("").getBytes(StandardCharsets.US_ASCII);
        if (!MessageDigest.isEqual(right, text.getBytes(StandardCharsets.US_ASCII))) {
            return new Tokens.Refused(
                    Tokens.Reason.UNKNOWN,
                    "no controller of this cluster made this token; run `stoker login`");
        }
        Tokens.Answer answer = issuer.identify(issued);
        return answer instanceof Tokens.Known(Identity who)
                ? new Tokens.Known(
                        new Identity(
                                who.user(),
                                who.role(),
                                who.queues(),
                                "",
                                who.expiresAt() + Identity.SESSION_MILLIS,
                                0,
                                who.scope()))
                : answer;
    }
}
