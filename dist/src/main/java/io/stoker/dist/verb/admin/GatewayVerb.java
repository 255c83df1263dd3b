package io.stoker.dist.verb.admin;

import io.stoker.chaos.journal.Group;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.Servers;
import io.stoker.client.wire.ServerClient;
import io.stoker.dist.assembly.GatewayProcess;
import io.stoker.dist.assembly.Lifetime;
import io.stoker.dist.logging.Logging;
import io.stoker.gateway.Gateway;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker gateway`: a gateway as a process of its own.
public final class GatewayVerb extends NamedVerb {
    public GatewayVerb() {
        super(
                "gateway",
                Group.CLUSTER,
                "Run a gateway that passes requests to the replicas of services.",
                List.of(
                        "stoker gateway --gateway 127.0.0.1:8013",
                        "stoker gateway --server https://c1:8000,https://c2:8000 --gateway 0.0.0.0:8003 --gateway-certificate gateway.pem"));
    }

    @Override
    public void declare(CommandSpec spec) {
        SettingsLoader.declare(
                spec,
                Setting.GATEWAY,
                Setting.GATEWAY_CERTIFICATE,
                Setting.GATEWAY_PROXIES,
                Setting.SERVER,
                Setting.CA,
                Setting.LISTEN,
                Setting.ADVERTISE,
                Setting.PUBLIC_URL,
                Setting.TLS,
                Setting.INSECURE_LOOPBACK,
                Setting.DATA_DIR,
                Setting.LOG_LEVEL,
                Setting.LOG_FORMAT,
                Setting.LOG_FILE);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        Settings settings = GatewayProcess.checked(SettingsLoader.load(arguments, session));
        ServerClient controllers =
                Servers.fromSettings(arguments, session.withoutProxy()).connection();
        Path log =
                ProcessLog.start(
                        settings, "gateway-" + settings.address(Setting.GATEWAY).port(), session);
        Gateway gateway;
        try {
            gateway = GatewayProcess.separate(settings, controllers);
        } catch (CliFailure refused) {
            Logging.stop();
            throw refused;
        }
        session.out().println("The gateway is up at " + gateway.url());
        session.out().println("  controller  " + controllers.server());
        session.out().println("  log         " + log);
        session.out().println("  stop        Ctrl-C; open requests get 60 s to finish");
        session.out().flush();
        return Lifetime.last(new CompletableFuture<>(), gateway, "stopped", session);
    }
}
