package io.stoker.kubernetes.object;

import java.util.List;

/// A DeviceClass.
///
/// @param resources what each of its devices is sure to count as: its driver, then its type
/// @param exact whether all such devices belong to it
public record DeviceClass(String name, List<String> resources, boolean exact) {}
