package io.stoker.kubernetes.object;

import java.util.List;

/// A ResourceClaim.
///
/// @param key see [Related]
/// @param requests each with its alternatives
/// @param allocated the devices that it has, by driver
/// @param users keys of the pods that it is reserved for
public record DeviceClaim(
        String key, List<List<Request>> requests, Amounts allocated, List<String> users) {
    /// @param count the least that it takes
    public record Request(String deviceClass, long count) {}
}
