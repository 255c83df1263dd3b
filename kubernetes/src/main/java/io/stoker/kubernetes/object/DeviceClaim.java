package io.stoker.kubernetes.object;

import java.util.List;

/// A ResourceClaim.
///
/// @param key see [Related]
/// @param requests each with its alternatives
/// @param allocated the devices that it has, by driver
/// @param users keys of the pods that it is reserved for
/// @param exact whether any free devices of its classes will do
public record DeviceClaim(
        String key,
        List<List<Request>> requests,
        Amounts allocated,
        List<String> users,
        boolean exact) {
    /// Names the need for kube-scheduler of a pod with claims and without affinity to check.
    public static final String FILTER = "a resource claim (DRA)";

    /// @param count the least that it takes
    public record Request(String deviceClass, long count) {}
}
