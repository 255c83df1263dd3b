package io.stoker.dist.verb.admin;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.SettingsLoader;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// The flags of every verb that can run an agent.
final class NodeOptions {

    private static final List<Setting> SETTINGS =
            List.of(
                    Setting.GPUS,
                    Setting.NODE_NAME,
                    Setting.NODE_BANDWIDTH,
                    Setting.NODE_SCRATCH,
                    Setting.NODE_CHECKPOINTS,
                    Setting.NODE_OUTPUTS,
                    Setting.NODE_OUTPUT_KEEP,
                    Setting.NODE_OUTPUT_KEEP_MAX,
                    Setting.NODE_OUTPUT_LIMIT,
                    Setting.NODE_LOG_LIMIT,
                    Setting.NODE_LOG_KEEP,
                    Setting.NODE_LOGS,
                    Setting.NODE_IMAGES,
                    Setting.IMAGE_REGISTRIES,
                    Setting.IMAGE_PULL_TIMEOUT,
                    Setting.NODE_IMAGE_KEEP,
                    Setting.NODE_IMAGE_CACHE,
                    Setting.PIN_CORES,
                    Setting.NODE_ENV,
                    Setting.NODE_MOUNTS,
                    Setting.HOST_ROOT,
                    Setting.EXPECTED_GPUS,
                    Setting.EXPECTED_PORTS,
                    Setting.EXCLUDE_GPUS,
                    Setting.RDMA_PORTS,
                    Setting.INTEGRATED_GPUS,
                    Setting.POWER_CAPS,
                    Setting.POWER_CAP_CELSIUS,
                    Setting.POWER_CAP_CARBON,
                    Setting.SHAPE_INTERFACE,
                    Setting.GPU_RESET,
                    Setting.MPI_DEFAULT,
                    Setting.PMIX_LIBRARY,
                    Setting.NODE_PROCESSES,
                    Setting.NODE_DISK_RATE,
                    Setting.NEW_PRIVILEGES,
                    Setting.JOB_USER,
                    Setting.SYSTEM_USERS,
                    Setting.PRIVATE_TMP,
                    Setting.GPU_SHARING,
                    Setting.NODE_LABELS,
                    Setting.GPU_NAMES,
                    Setting.NODE_RESOURCES,
                    Setting.NODE_RACK,
                    Setting.NODE_BLOCK,
                    Setting.NODE_ROW,
                    Setting.NODE_ISLANDS,
                    Setting.NODE_METRICS,
                    Setting.NODE_METRICS_TOKEN,
                    Setting.KERNEL_LOG,
                    Setting.HEALTH_CHECK,
                    Setting.PROLOG,
                    Setting.EPILOG,
                    Setting.HEALTH_INTERVAL,
                    Setting.HEALTH_TIMEOUT,
                    Setting.NODE_TEST,
                    Setting.NODE_TEST_TIMEOUT);

    private NodeOptions() {}

    /// Adds these flags between the verb's own.
    static void declare(CommandSpec spec, List<Setting> before, List<Setting> after) {
        SettingsLoader.declare(
                spec,
                Stream.of(before, SETTINGS, after).flatMap(List::stream).toArray(Setting[]::new));
    }
}
