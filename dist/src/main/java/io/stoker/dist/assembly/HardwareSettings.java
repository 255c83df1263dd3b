package io.stoker.dist.assembly;

import io.stoker.agent.machine.HardwareConfig;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.core.CliFailure;
import io.stoker.model.GpuRequest;
import io.stoker.spec.document.Quantities;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;

/// Reads the settings that describe a node's hardware.
public final class HardwareSettings {
    private static final int MAX_PORTS = 1_024;

    private HardwareSettings() {}

    public static int virtualGpus(Settings settings) {
        return settings.gpus()
                .orElse(
                        Math.min(
                                GpuRequest.MAX_PER_NODE,
                                Runtime.getRuntime().availableProcessors()));
    }

    public static HardwareConfig of(Settings settings) {
        Path root = Path.of(settings.text(Setting.HOST_ROOT)).toAbsolutePath().normalize();
        if (!Files.isDirectory(root)) {
            throw CliFailure.usage(
                    "hostRoot: expected a folder that holds the machine's sys, proc and dev, found '%s'; mount it, or remove the setting"
                            .formatted(root));
        }
        String excluded = settings.text(Setting.EXCLUDE_GPUS).strip();
        if (!excluded.matches("|[\\w:.-]{1,64}( *, *[\\w:.-]{1,64}){0,63}")) {
            throw CliFailure.usage(
                    "excludeGpus: expected at most 64 indexes, UUIDs or types such as 0,T400, found '%s'"
                            .formatted(excluded));
        }
        return new HardwareConfig(
                root,
                count(settings, Setting.EXPECTED_GPUS, GpuRequest.MAX_PER_NODE),
                count(settings, Setting.EXPECTED_PORTS, MAX_PORTS),
                excluded.isEmpty() ? List.of() : List.of(excluded.split(" *, *")),
                settings.text(Setting.GPU_RESET),
                settings.gpus().orElse(0) > 0);
    }

    private static OptionalInt count(Settings settings, Setting setting, int maximum) {
        String text = settings.text(setting).strip();
        if (text.isEmpty()) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(
                (int)
                        Quantities.whole(text, 0, maximum)
                                .orElseThrow(() ->
                                        CliFailure.usage(
                                                "%s: expected a number from 0 to %d, found '%s'"
                                                        .formatted(setting.key(), maximum, text))));
    }
}
