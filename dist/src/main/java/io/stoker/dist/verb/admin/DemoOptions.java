package io.stoker.dist.verb.admin;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Options;
import io.stoker.dist.assembly.ClusterPlan;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;

/// The flags that shape the demo's simulated fleet.
final class DemoOptions {
    private static final int MAX_NODES = 12_500;

    private DemoOptions() {}

    static void declare(CommandSpec spec) {
        Options.text(spec, "N", "Simulated nodes of 8 GPUs, 1 to 12500 (default: 8).", "--nodes");
        Options.text(spec, "TYPE", "Their GPU type (default: H100).", "--gpu-type");
        Options.text(
                spec,
                "X",
                "Simulated jobs and failures run X times as fast, 0.1 to 100 (default: 1).",
                "--speed");
    }

    static ClusterPlan.DemoPlan plan(Arguments arguments) {
        ClusterPlan.DemoPlan usual = ClusterPlan.DemoPlan.OCTET;
        String type = arguments.text("--gpu-type").orElse(usual.gpuType());
        if (!type.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,31}")) {
            throw CliFailure.usage(
                    "--gpu-type: expected a name of at most 32 letters and digits, such as A100, found "
                            + type);
        }
        String speed = arguments.text("--speed").orElse("1");
        double factor = speed.matches("\\d{1,3}(\\.\\d{1,3})?") ? Double.parseDouble(speed) : 0;
        if (factor < 0.1 || factor > 100) {
            throw CliFailure.usage("--speed: expected a number from 0.1 to 100, found " + speed);
        }
        return new ClusterPlan.DemoPlan(
                arguments.whole("--nodes", 1, MAX_NODES).map(Long::intValue).orElse(usual.nodes()),
                usual.gpusPerNode(),
                usual.milliJobsPerMinute(),
                usual.seed(),
                arguments.has("--real"),
                type.toUpperCase(Locale.ROOT),
                factor);
    }
}
