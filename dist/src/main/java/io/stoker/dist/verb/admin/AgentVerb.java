package io.stoker.dist.verb.admin;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.dist.assembly.DaemonSettings;
import io.stoker.dist.assembly.Lifetime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker agent`: this machine as a node of a controller elsewhere.
public final class AgentVerb extends NamedVerb {
    public AgentVerb() {
        super(
                "agent",
                Group.CLUSTER,
                "Make this machine a node of a running controller.",
                List.of(
                        "stoker agent --agents 127.0.0.1:8002",
                        "stoker agent --join TOKEN",
                        "stoker agent --node-name n02 --gpus 4 --data-dir /var/lib/stoker-n02"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.text(
                spec,
                "TOKEN",
                "Join a cluster with the token from `stoker certs join`. Needed only once.",
                "--join");
        Options.flag(
                spec, "Exit after joining, so that a service can run the agent.", "--join-only");
        SettingsLoader.declare(
                spec,
                Setting.AGENTS,
                Setting.TLS,
                Setting.NODE_ADDRESS,
                Setting.SERVER,
                Setting.DATA_DIR,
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
                Setting.NODE_TEST_TIMEOUT,
                Setting.PROFILE,
                Setting.HEARTBEAT,
                Setting.SUSPECT,
                Setting.LEASE,
                Setting.LOG_LEVEL,
                Setting.LOG_FORMAT,
                Setting.LOG_FILE);
    }

    private static int joinOnly(Settings settings, Arguments arguments, Session session) {
        String token =
                arguments
                        .text("--join")
                        .orElseThrow(() -> CliFailure.usage("--join-only: requires --join TOKEN"));
        AgentProcess.join(settings, token);
        session.out().println("joined; the certificate is in " + settings.dataDirectory());
        return ExitCode.OK;
    }

    @Override
    public int run(Arguments arguments, Session session) {
        Settings settings = SettingsLoader.load(arguments, session);
        ProcessLog.start(settings, "agent", session);
        if (arguments.has("--join-only")) {
            return joinOnly(settings, arguments, session);
        }
        AgentProcess agent = AgentProcess.start(settings, arguments.text("--join"));
        session.out().println(agent.offers());
        session.out().println("  controller  " + agent.controller());
        session.out().println("  data        " + settings.dataDirectory().resolve("agent"));
        DaemonSettings.rootWarning(settings)
                .ifPresent(warning -> session.out().println("  warning     " + warning));
        session.out()
                .println(
                        "  stop        Ctrl-C; workers keep running for 15 minutes, and the next agent adopts them");
        session.out().flush();
        return Lifetime.last(new CompletableFuture<>(), agent, "stopped", session);
    }
}
