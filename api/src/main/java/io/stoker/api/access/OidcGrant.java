package io.stoker.api.access;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import org.jspecify.annotations.Nullable;

@Doc("A device code, a refresh token, or an authorization code with its verifier and redirect URI.")
@RequestBody
public record OidcGrant(
        @Nullable String deviceCode,
        @Nullable String refreshToken,
        @Nullable String code,
        @Nullable String verifier,
        @Nullable String redirectUri) {}
