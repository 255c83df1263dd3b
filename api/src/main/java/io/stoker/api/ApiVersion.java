package io.stoker.api;

/// Versions of the API.
public final class ApiVersion {
    /// The `apiVersion` of every resource. Within it, fields are only added.
    public static final String V1 = "stoker/v1";

    private ApiVersion() {}
}
