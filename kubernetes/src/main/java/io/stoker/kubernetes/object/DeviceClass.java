package io.stoker.kubernetes.object;

/// A DeviceClass.
///
/// @param extendedResource the name by which pods can request its devices; empty for none
/// @param created its creation time, as text that sorts by time
public record DeviceClass(
        String name, DeviceAttributes required, String extendedResource, String created) {}
