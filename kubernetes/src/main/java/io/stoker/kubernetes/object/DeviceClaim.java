package io.stoker.kubernetes.object;

import java.util.List;

/// A ResourceClaim.
///
/// @param key see [Related]
/// @param requests each with its alternatives
/// @param allocated its devices, as in [DeviceSlice#devices]
/// @param users keys of the pods that it is reserved for
/// @param exact whether any free devices that meet its selectors will do
/// @param signature equal for claims that can use each other's devices; empty if that is not
///   certain
public record DeviceClaim(
        String key,
        List<List<Request>> requests,
        List<String> allocated,
        List<String> users,
        boolean exact,
        String signature) {

    /// @param count the least that it takes
    /// @param all whether it takes all such devices of its node
    public record Request(String deviceClass, DeviceAttributes required, long count, boolean all) {}
}
