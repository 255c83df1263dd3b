package io.stoker.api.access;

import io.stoker.api.schema.Doc;

@Doc("Where users of this cluster sign in with OpenID Connect.")
public record OidcProvider(
        String apiVersion,
        String kind,
        String issuer,
        String clientId,
        @Doc("Where a browser signs in.") String authorizationUrl,
        @Doc("The scopes that a browser requests.") String scope) {}
