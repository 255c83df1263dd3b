package io.stoker.server.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import io.stoker.model.edge.Sha256;
import io.stoker.server.outbound.Outbound;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out who holds a token of an OpenID Connect issuer.
///
/// Only signatures by the issuer's public keys count; a token chooses neither another algorithm nor
/// none. Keys are fetched when they are first needed, kept for minutes, and fetched again when a
/// token names one that is new. Safe for any thread.
final class IssuerTokens {

    private static final Logger LOG = LoggerFactory.getLogger(IssuerTokens.class);

    private static final Set<JWSAlgorithm> ALGORITHMS =
            Set.of(JWSAlgorithm.RS256, JWSAlgorithm.PS256, JWSAlgorithm.ES256, JWSAlgorithm.ES384);

    /// How far the issuer's clock may be off.
    private static final int SKEW_SECONDS = 30;

    /// A signature is checked once for so long: it costs more than all else of a request.
    private static final long KNOWN_MILLIS = 30_000;

    private static final String NO_GRANTS =
            "the setting oidc.grants is empty; give a group a role there, such as lab=submitter, or everybody of oidc.domain with *=viewer";

    private static final int MOST_KNOWN = 10_000;
    private static final int FETCH_MILLIS = 3_000;
    private static final int MOST_BYTES = 1 << 20;

    private final Outbound outbound = Outbound.ofEnvironment();
    private final IssuerConfig config;
    private final LongSupplier now;
    private final Names names;
    private final Map<String, Seen> seen = new ConcurrentHashMap<>();
    private final Set<String> warned = ConcurrentHashMap.newKeySet();
    private volatile Optional<Verifier> verifier = Optional.empty();

    /// Chooses the user name of a verified person, and records their groups.
    interface Names {
        String of(IssuerClaims person);
    }

    private record Seen(Identity identity, long until) {}

    private record Verifier(
            JWKSource<SecurityContext> keys, DefaultJWTProcessor<SecurityContext> processor) {}

    /// @param now the time, epoch ms
    IssuerTokens(IssuerConfig config, LongSupplier now, Names names) {
        this.names = names;
        this.config = config;
        this.now = now;
        if (config.grants().isEmpty()) {
            LOG.warn("nobody of {} can sign in: {}", config.issuer(), NO_GRANTS);
        }
    }

    /// {@return whether a text has the shape of such a token}
    static boolean looksLike(String text) {
        return text.startsWith("ey") && text.chars().filter(c -> c == '.').count() == 2;
    }

    /// @param text a token; in a sign-in that a controller signed, a fourth part may add claims
    Tokens.Answer identify(String text) {
        long at = now.getAsLong();
        // By its hash: nobody finds tokens in this memory.
        String key = Sha256.hex(text.getBytes(StandardCharsets.US_ASCII));
        Seen known = seen.get(key);
        if (known != null && at < known.until()) {
            return new Tokens.Known(known.identity());
        }
        try {
            String[] parts = text.split("\\.");
            boolean extended = parts.length == 4;
            Identity who =
                    identity(
                            verifier()
                                    .processor()
                                    .process(
                                            extended
                                                    ? text.substring(0, text.lastIndexOf('.'))
                                                    : text,
                                            null),
                            extended
                                    ? JSONObjectUtils.parse(
                                            new Base64URL(parts[3]).decodeToString())
                                    : Map.of());
            if (seen.size() >= MOST_KNOWN) {
                seen.values().removeIf(one -> one.until() <= at);
            }
            if (seen.size() < MOST_KNOWN) {
                seen.put(key, new Seen(who, Math.min(at + KNOWN_MILLIS, who.expiresAt())));
            }
            return new Tokens.Known(who);
        } catch (ExpiredJWTException over) {
            return new Tokens.Refused(
                    Tokens.Reason.EXPIRED, "the token has expired; get a new one from its issuer");
        } catch (KeySourceException | IOException unreachable) {
            LOG.warn("keys of {} cannot be read: {}", config.issuer(), unreachable.toString());
            return new Tokens.Refused(
                    Tokens.Reason.UNKNOWN, "the keys of the token's issuer cannot be read now");
        } catch (BadJOSEException | JOSEException | ParseException wrong) {
            return new Tokens.Refused(
                    Tokens.Reason.UNKNOWN,
                    "the token is not one of %s for %s: %s"
                            .formatted(config.issuer(), config.audience(), wrong.getMessage()));
        } catch (NotAllowedException | IllegalArgumentException no) {
            return new Tokens.Refused(Tokens.Reason.UNKNOWN, String.valueOf(no.getMessage()));
        }
    }

    void loadKeys() throws IOException {
        try {
            verifier().keys().get(new JWKSelector(new JWKMatcher.Builder().build()), null);
        } catch (KeySourceException | ParseException unreadable) {
            throw new IOException(unreadable.getMessage(), unreadable);
        }
    }

    static String extended(String token, Map<String, Object> claims) {
        return claims.isEmpty()
                ? token
                : token + "." + Base64URL.encode(JSONObjectUtils.toJSONString(claims));
    }

    private Identity identity(JWTClaimsSet claims, Map<String, Object> added) {
        if (config.grants().isEmpty()) {
            throw new NotAllowedException(NO_GRANTS);
        }
        IssuerClaims person = new IssuerClaims(config, claims.getClaims()).with(added);
        String user = person.user();
        List<String> groups = person.groups();
        Optional<String> missing = person.missingGroups();
        if (missing.isPresent() && warned.size() < MOST_KNOWN && warned.add(user)) {
            LOG.warn("sign-in of {}: {}", user, missing.get());
        }
        IssuerConfig.Grant grant =
                config.grants().stream()
                        .filter(one -> one.fits(groups))
                        .findFirst()
                        .orElseThrow(() ->
                                new NotAllowedException(
                                        "%s is in no group that has access%s"
                                                .formatted(
                                                        user,
                                                        missing.map(why -> ": " + why)
                                                                .orElse(""))));
        return new Identity(
                names.of(person),
                grant.role(),
                grant.queues(),
                "",
                claims.getExpirationTime().getTime(),
                0);
    }

    /// Made when the first token comes: a controller starts without its issuer.
    private Verifier verifier() throws IOException, ParseException {
        if (verifier.isPresent()) {
            return verifier.get();
        }
        var fetch =
                new DefaultResourceRetriever(FETCH_MILLIS, FETCH_MILLIS, MOST_BYTES) {
                    @Override
                    protected HttpURLConnection openHTTPConnection(URL url) throws IOException {
                        return outbound.connect(
                                URI.create(url.toString()),
                                connection -> {
                                    connection.setConnectTimeout(FETCH_MILLIS);
                                    connection.setReadTimeout(FETCH_MILLIS);
                                });
                    }
                };
        String issuer = config.issuer().toString();
        URI about = config.discoveryUrl();
        URI keys =
                JSONObjectUtils.getURI(
                        JSONObjectUtils.parse(fetch.retrieveResource(about.toURL()).getContent()),
                        "jwks_uri");
        if (keys == null) {
            throw new IOException("%s names no jwks_uri".formatted(about));
        }
        var made = new DefaultJWTProcessor<SecurityContext>();
        made.setJWSTypeVerifier(
                new DefaultJOSEObjectTypeVerifier<>(
                        JOSEObjectType.JWT,
                        new JOSEObjectType("at+jwt"),
                        new JOSEObjectType("application/at+jwt"),
                        new JOSEObjectType("application/jwt"),
                        null));
        JWKSource<SecurityContext> source = JWKSourceBuilder.create(keys.toURL(), fetch).build();
        made.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, source));
        var claims =
                new DefaultJWTClaimsVerifier<SecurityContext>(
                        new HashSet<>(config.audiences()),
                        new JWTClaimsSet.Builder().issuer(issuer).build(),
                        Set.of("exp"),
                        null) {
                    @Override
                    protected Date currentTime() {
                        return new Date(now.getAsLong());
                    }
                };
        claims.setMaxClockSkew(SKEW_SECONDS);
        made.setJWTClaimsSetVerifier(claims);
        verifier = Optional.of(new Verifier(source, made));
        return verifier.get();
    }
}
