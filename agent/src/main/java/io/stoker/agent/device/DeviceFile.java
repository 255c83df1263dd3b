package io.stoker.agent.device;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// A device that only some jobs may open.
///
/// @param number as control groups name it, `c MAJOR:MINOR`; empty when the major is unknown
record DeviceFile(String path, String number) {
    static DeviceFile of(String prefix, Optional<String> major, int minor) {
        return new DeviceFile(
                prefix + minor, major.map(one -> "c " + one + ":" + minor).orElse(""));
    }

    static Set<String> numbers(Collection<DeviceFile> files) {
        return files.stream()
                .map(DeviceFile::number)
                .filter(one -> !one.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
