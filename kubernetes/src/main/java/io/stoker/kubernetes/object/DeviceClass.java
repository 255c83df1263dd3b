package io.stoker.kubernetes.object;

/// A DeviceClass.
public record DeviceClass(String name, DeviceAttributes required) {}
