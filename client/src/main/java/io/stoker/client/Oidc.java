package io.stoker.client;

import io.stoker.api.access.OidcDeviceCode;
import io.stoker.api.access.OidcGrant;
import io.stoker.api.access.OidcToken;
import java.util.Map;

/// Signing in with OpenID Connect. These calls need no token.
public final class Oidc {
    private final Endpoint root;

    Oidc(Endpoint root) {
        this.root = root;
    }

    /// {@return a code that the user confirms in a browser} Without an issuer, the failure has the
    /// kind `NOT_FOUND`.
    public OidcDeviceCode start() {
        return root.at("device-codes").send("POST", Map.of(), OidcDeviceCode.class).value();
    }

    /// {@return the token of a confirmed code} Before that, the failure has the code
    /// `sign_in_pending` or `sign_in_slow_down`.
    public OidcToken finish(OidcDeviceCode code) {
        return token(new OidcGrant(code.deviceCode(), null, null, null, null));
    }

    public OidcToken refresh(String refreshToken) {
        return token(new OidcGrant(null, refreshToken, null, null, null));
    }

    private OidcToken token(OidcGrant grant) {
        return root.at("tokens").send("POST", grant, OidcToken.class).value();
    }
}
