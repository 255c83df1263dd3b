package io.stoker.dist.verb.admin;

import io.stoker.agent.os.IdleHeap;
import io.stoker.chaos.journal.Group;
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
        NodeOptions.declare(
                spec,
                List.of(
                        Setting.AGENTS,
                        Setting.TLS,
                        Setting.NODE_ADDRESS,
                        Setting.SERVER,
                        Setting.DATA_DIR),
                List.of(
                        Setting.PROFILE,
                        Setting.HEARTBEAT,
                        Setting.SUSPECT,
                        Setting.LEASE,
                        Setting.LOG_LEVEL,
                        Setting.LOG_FORMAT,
                        Setting.LOG_FILE));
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
        LocalController.of(settings, arguments, session).ifPresent(local -> local.admit(settings));
        AgentProcess agent = AgentProcess.start(settings, arguments.text("--join"));
        IdleHeap.watchThisProcess(3);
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
