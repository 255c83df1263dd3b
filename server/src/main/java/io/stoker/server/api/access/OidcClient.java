package io.stoker.server.api.access;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.stoker.server.access.IssuerConfig;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.outbound.Outbound;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Calls an OpenID Connect issuer. Safe for any thread.
final class OidcClient {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int MAX_REPLY_BYTES = 1 << 20;
    private static final long DISCOVERY_MILLIS = 60_000;
    private static final List<String> TEMPORARY =
            List.of("server_error", "temporarily_unavailable");

    /// Callers have no token yet, and must not occupy the controller or flood the issuer.
    private final Semaphore calls = new Semaphore(16);

    private final Outbound outbound = Outbound.ofEnvironment();
    private final IssuerConfig config;
    private final LongSupplier now;
    private volatile Discovery discovery = new Discovery(Map.of(), 0);

    private record Discovery(Map<String, Object> fields, long until) {}

    OidcClient(IssuerConfig config, LongSupplier now) {
        this.config = config;
        this.now = now;
    }

    IssuerConfig config() {
        return config;
    }

    /// {@return the configured scopes, without `offline_access` where the issuer does not have it}
    List<String> scopes() {
        return Stream.of(config.scopes().strip().split("[ ,]+"))
                .filter(scope ->
                        !scope.equals("offline_access")
                                || !(discovered().get("scopes_supported") instanceof List<?> known)
                                || known.contains(scope))
                .toList();
    }

    /// @param name of a field of the discovery document, such as `token_endpoint`
    URI endpoint(String name) {
        try {
            URI url = JSONObjectUtils.getURI(discovered(), name);
            if (url != null && IssuerConfig.isPrivate(url)) {
                return url;
            }
        } catch (ParseException malformed) {
            // Reported below.
        }
        throw unavailable(
                "%s: expected an https URL as %s, found %s"
                        .formatted(
                                config.discoveryUrl(),
                                name,
                                discovered().getOrDefault(name, "none")));
    }

    private Map<String, Object> discovered() {
        Discovery known = discovery;
        if (now.getAsLong() >= known.until()) {
            known =
                    new Discovery(
                            call(config.discoveryUrl(), ""), now.getAsLong() + DISCOVERY_MILLIS);
            discovery = known;
        }
        return known.fields();
    }

    /// {@return the issuer's answer to a form, to which the client's id is added}
    Map<String, Object> post(String endpoint, Map<String, String> form) {
        Map<String, String> fields = new HashMap<>(form);
        fields.put("client_id", config.clientId());
        if (!config.clientSecret().isEmpty()) {
            fields.put("client_secret", config.clientSecret());
        }
        return call(
                endpoint(endpoint),
                fields.entrySet().stream()
                        .map(one ->
                                one.getKey()
                                        + "="
                                        + URLEncoder.encode(one.getValue(), StandardCharsets.UTF_8))
                        .collect(Collectors.joining("&")));
    }

    /// @param form empty for a GET
    private Map<String, Object> call(URI url, String form) {
        return limited(url, () -> exchange(url, form, ""));
    }

    /// {@return empty if the issuer has no such endpoint, or fails: the token alone may be enough}
    Map<String, Object> userInfo(String accessToken) {
        try {
            URI url = endpoint("userinfo_endpoint");
            return limited(url, () -> exchange(url, "", accessToken));
        } catch (ProblemException unanswered) {
            return Map.of();
        }
    }

    interface Call<T> {
        T run() throws IOException;
    }

    /// Runs a call to the issuer within the limit on concurrent calls.
    <T> T limited(URI url, Call<T> call) {
        if (!calls.tryAcquire()) {
            throw new ProblemException(
                    new Problem(
                            ProblemCode.TOO_MANY_REQUESTS,
                            "16 sign-ins are waiting for the issuer; retry in 1 s",
                            List.of(),
                            0,
                            1));
        }
        try {
            return call.run();
        } catch (IOException broken) {
            throw unavailable("%s does not answer: %s".formatted(url, broken));
        } finally {
            calls.release();
        }
    }

    private static void prepare(HttpURLConnection connection, String form, String bearer) {
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setInstanceFollowRedirects(form.isEmpty() && bearer.isEmpty());
        if (!bearer.isEmpty()) {
            connection.setRequestProperty("Authorization", "Bearer " + bearer);
        }
        connection.setRequestProperty("Accept", "application/json");
        if (!form.isEmpty()) {
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", "application/x-www-form-urlencoded");
        }
    }

    private Map<String, Object> exchange(URI url, String form, String bearer) throws IOException {
        HttpURLConnection connection = outbound.connect(url, one -> prepare(one, form, bearer));
        if (!form.isEmpty()) {
            try (OutputStream body = connection.getOutputStream()) {
                body.write(form.getBytes(StandardCharsets.US_ASCII));
            }
        }
        int status = connection.getResponseCode();
        try (InputStream body =
                status < 400
                        ? connection.getInputStream()
                        : Objects.requireNonNullElseGet(
                                connection.getErrorStream(), InputStream::nullInputStream)) {
            Map<String, Object> fields =
                    JSONObjectUtils.parse(
                            new String(body.readNBytes(MAX_REPLY_BYTES), StandardCharsets.UTF_8));
            if (status == 200 && !fields.containsKey("error")) {
                return fields;
            }
            throw refusal(url, status, fields);
        } catch (ParseException notJson) {
            throw unavailable(
                    "%s: expected JSON, found another answer with status %d"
                            .formatted(url, status));
        }
    }

    /// The codes are those of RFC 6749, 5.2 and RFC 8628, 3.5.
    private ProblemException refusal(URI url, int status, Map<String, Object> fields) {
        String error = String.valueOf(fields.get("error"));
        String said =
                fields.get("error_description") instanceof String text
                        ? error + ", " + text
                        : error;
        return switch (error) {
            case "authorization_pending" ->
                    problem(ProblemCode.SIGN_IN_PENDING, "the code is not confirmed yet");
            case "slow_down" ->
                    problem(ProblemCode.SIGN_IN_SLOW_DOWN, "the issuer asks for a longer interval");
            case "expired_token" ->
                    problem(
                            ProblemCode.SIGN_IN_REFUSED,
                            "the code expired before it was confirmed");
            case "access_denied", "authorization_declined" ->
                    problem(ProblemCode.SIGN_IN_REFUSED, "the sign-in was denied at the issuer");
            case "invalid_grant" ->
                    problem(
                            ProblemCode.SIGN_IN_ENDED,
                            "the sign-in has ended at the issuer (%s)".formatted(said));
            case String _ when status >= 404 || TEMPORARY.contains(error) ->
                    unavailable("%s failed with status %d (%s)".formatted(url, status, said));
            default ->
                    problem(
                            ProblemCode.ISSUER_REFUSED,
                            "%s refused the client %s with the scopes '%s' (%s)"
                                    .formatted(url, config.clientId(), config.scopes(), said));
        };
    }

    static ProblemException unavailable(String detail) {
        return problem(ProblemCode.ISSUER_UNAVAILABLE, detail);
    }

    static ProblemException problem(ProblemCode code, String detail) {
        return new ProblemException(Problem.of(code, detail));
    }
}
