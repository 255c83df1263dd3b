package io.stoker.server.access;

import io.stoker.model.access.AccessRole;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/// An OpenID Connect issuer whose users are let in, and what they may do.
///
/// @param issuer its URL, as its tokens have it in `iss`
/// @param audience what must stand in a token's `aud`
/// @param userClaim the claim that names the user
/// @param groupsClaim the claim that lists his groups
/// @param grants what groups may do; the first that fits holds
/// @param clientId the client at which users sign in
/// @param scopes what a sign-in requests, with spaces between them
/// @param clientSecret empty for a public client
/// @param domain whose verified addresses stand for account names; empty for none
public record IssuerConfig(
        URI issuer,
        String audience,
        String userClaim,
        String groupsClaim,
        List<Grant> grants,
        String clientId,
        String scopes,
        String clientSecret,
        String domain) {

    /// Stands for every group, and for none.
    private static final String EVERYBODY = "*";

    private static final String ANY_DOMAIN = "any";

    public IssuerConfig {
        if (!isPrivate(issuer)) {
            throw new IllegalArgumentException(
                    "oidc.issuer: expected an https URL, found " + issuer);
        }
        if (!domain.matches("[A-Za-z0-9.-]{0,253}")) {
            throw new IllegalArgumentException(
                    "oidc.domain: expected one domain such as example.org, found " + domain);
        }
        grants = List.copyOf(grants);
    }

    /// An issuer may let anybody make an account, so a grant to everybody must say whom it means.
    ///
    /// @param setting the value of `oidc.domain`
    /// @return the domain; empty for none
    /// @throws IllegalArgumentException that says what was expected
    public static String domain(String setting, List<Grant> grants) {
        if (setting.isEmpty() && grants.stream().anyMatch(one -> one.group().equals(EVERYBODY))) {
            throw new IllegalArgumentException(
                    "oidc.domain: expected a domain beside the group * in oidc.grants, found none; name yours, such as example.org, or write `any` to admit every account of the issuer");
        }
        return setting.equals(ANY_DOMAIN) ? "" : setting;
    }

    /// An ID token names the client. An audience that was chosen may restrict access, so it counts
    /// alone.
    List<String> audiences() {
        return audience.equals("stoker") ? List.of(audience, clientId) : List.of(audience);
    }

    boolean grantsByGroup() {
        return grants.stream().anyMatch(grant -> !grant.group().equals(EVERYBODY));
    }

    @Override
    public String toString() {
        return "client %s of %s".formatted(clientId, issuer);
    }

    /// {@return whether nobody on the network can read what is sent to this URL}
    public static boolean isPrivate(URI url) {
        return url.getHost() != null
                && ("https".equals(url.getScheme())
                        || "http".equals(url.getScheme())
                                && List.of("localhost", "127.0.0.1", "[::1]")
                                        .contains(url.getHost()));
    }

    /// {@return the URL of the issuer's description of itself}
    public URI discoveryUrl() {
        return URI.create(
                issuer.toString().replaceAll("/+$", "") + "/.well-known/openid-configuration");
    }

    /// What members of a group may do.
    ///
    /// @param queues none means all
    public record Grant(String group, AccessRole role, List<String> queues) {

        public Grant {
            queues = List.copyOf(queues);
        }

        boolean fits(List<String> groups) {
            return group.equals(EVERYBODY) || groups.contains(group);
        }
    }

    /// {@return the grants in a text such as `ops=operator, vision=submitter:research/vision+batch,
    /// *=viewer`}
    ///
    /// @throws IllegalArgumentException that says what was expected
    public static List<Grant> grants(String text) {
        List<Grant> grants = new ArrayList<>();
        for (String part : text.isBlank() ? new String[0] : text.split(",")) {
            int equals = part.lastIndexOf('=');
            int colon = part.indexOf(':', Math.max(equals, 0));
            String word = part.substring(equals + 1, colon < 0 ? part.length() : colon).strip();
            String group = equals < 0 ? "" : part.substring(0, equals).strip();
            if (group.isEmpty() || AccessRole.named(word).isEmpty()) {
                throw new IllegalArgumentException(
                        "oidc.grants: expected GROUP=ROLE or GROUP=ROLE:QUEUE, found %s"
                                .formatted(part.strip()));
            }
            List<String> queues =
                    colon < 0 ? List.of() : List.of(part.substring(colon + 1).strip().split("\\+"));
            grants.add(new Grant(group, AccessRole.named(word).orElseThrow(), queues));
        }
        return grants;
    }
}
