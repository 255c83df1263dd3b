package io.stoker.kubernetes.object;

import io.stoker.model.GpuSpec;
import java.util.Optional;

/// A ResourceSlice.
///
/// @param driver as a resource, see [ResourceNames#CLAIMED]
/// @param countable whether each device is on `node` and serves one claim
/// @param devices by driver, and by driver and type
/// @param gpu what its attributes say of its GPUs
/// @param exact whether each free device can be had: none is tainted or overlaps another
public record DeviceSlice(
        String name,
        String node,
        String driver,
        boolean countable,
        Amounts devices,
        Optional<GpuSpec> gpu,
        boolean exact) {}
