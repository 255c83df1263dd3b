package io.stoker.dist.verb.tool;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.JobStates;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.HttpWire;
import io.stoker.client.wire.ServerClient;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.dist.assembly.Demo;
import io.stoker.dist.logging.Logging;
import io.stoker.dist.verb.admin.ProcessLog;
import io.stoker.server.trust.Doorkeeper;
import io.stoker.spec.json.JsonReader;
import io.stoker.trust.Authority;
import io.stoker.trust.Holder;
import io.stoker.trust.JoinToken;
import io.stoker.trust.ServerTrust;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/// `train controller | train agent`: runs jobs on an agent that joins over TLS, so that the
/// launcher can record the agent's classes. The controller is another process, because Java loads
/// every recorded class at each start, and a killed agent must be back before its lease ends.
final class AgentTraining {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /// Enough tasks for the methods of a launch to leave a profile behind.
    private static final String ARRAY = "{\"gpus\":1,\"run\":[\"true\"],\"array\":\"1-200\"}";

    private AgentTraining() {}

    /// Prints a join token, and exits when the jobs have ended.
    static int controller(Session session) throws IOException {
        Path data = Files.createTempDirectory("stoker-train-");
        Settings settings =
                ServerTraining.settings(session, data).with(Setting.TLS, "on", "training");
        ProcessLog.start(settings, "train", session);
        try (var _ = Demo.deleting(Logging::stop, data);
                var process =
                        ClusterProcess.start(
                                new ClusterPlan(settings, data, false, Optional.empty()))) {
            var tls = ServerTrust.context(Doorkeeper.authorityIn(data).resolve("ca.pem"));
            var client =
                    new ServerClient(
                            Map.of(URI.create(process.url()), ServerTraining.token(process)),
                            new HttpWire(Optional.of(tls.getSocketFactory())),
                            session::say);
            session.out().println(joinToken(process, data).word());
            client.post("/api/v1/jobs", JsonReader.read("{\"gpus\":1,\"run\":\"echo; sleep 2\"}"));
            client.post("/api/v1/jobs", JsonReader.read(ARRAY));
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (!JobStates.ended(new StokerClient(client).jobs().get("2").value())) {
                // A write fails once the agent has exited.
                session.rawOut().println();
                if (session.rawOut().checkError() || System.nanoTime() - deadline > 0) {
                    throw new IOException("the agent ran no job");
                }
                Thread.sleep(200);
            }
            client.get("/api/v1/jobs/1/logs?rank=0");
        } catch (Exception broken) {
            throw new IOException("training: " + broken, broken);
        }
        return ExitCode.OK;
    }

    private static JoinToken joinToken(ClusterProcess process, Path data)
            throws IOException, GeneralSecurityException {
        Authority authority = Authority.open(Doorkeeper.authorityIn(data), InstantSource.system());
        return new JoinToken(
                Holder.Kind.NODE,
                Doorkeeper.invitationsIn(data).invite(Holder.Kind.NODE, Optional.empty(), TIMEOUT),
                Authority.fingerprint(authority.certificate()),
                "127.0.0.1:" + process.agentsPort(),
                process.url());
    }

    /// Joins with the token on standard input, and exits at the end of that input.
    static int agent(Session session) throws IOException {
        var input = new BufferedReader(new InputStreamReader(session.in(), StandardCharsets.UTF_8));
        String token =
                input.lines()
                        .filter(JoinToken::looksLikeOne)
                        .findFirst()
                        .orElseThrow(() ->
                                new IOException("training: the controller printed no join token"));
        Path data = Files.createTempDirectory("stoker-train-");
        Settings settings =
                SettingsLoader.builtIn(session)
                        .with(Setting.DATA_DIR, data.toString(), "training")
                        .with(Setting.GPUS, "2", "training");
        ProcessLog.start(settings, "train", session);
        try (var _ = Demo.deleting(Logging::stop, data);
                var _ = AgentProcess.start(settings, Optional.of(token))) {
            input.transferTo(Writer.nullWriter());
        } catch (Exception broken) {
            throw new IOException("training: " + broken, broken);
        }
        return ExitCode.OK;
    }
}
