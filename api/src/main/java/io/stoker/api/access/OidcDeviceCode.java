package io.stoker.api.access;

import io.stoker.api.schema.Doc;

@Doc("A sign-in that a user confirms in a browser (RFC 8628).")
public record OidcDeviceCode(
        String apiVersion,
        String kind,
        @Doc("A secret, which becomes a token after the confirmation.") String deviceCode,
        String userCode,
        String verificationUrl,
        long expiresInSeconds,
        long intervalSeconds) {}
