package io.stoker.server;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.stoker.control.Fleet;
import io.stoker.model.access.JobAccounts;
import io.stoker.model.feature.Capability;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.node.Decommission;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.node.NodeState;
import io.stoker.protocol.proto.AgentsGrpc;
import io.stoker.raft.AgreedClock;
import io.stoker.raft.api.JournalConfig;
import io.stoker.raft.api.JournalException;
import io.stoker.raft.api.JournalMember;
import io.stoker.raft.api.JournalStatus;
import io.stoker.server.access.GuardedScripts;
import io.stoker.server.admit.AdmitCommand;
import io.stoker.server.agents.AgentsEndpoint;
import io.stoker.server.port.NodeLogs;
import io.stoker.server.shell.JournalLink;
import io.stoker.server.shell.LiveShell;
import io.stoker.server.shell.ShellConfig;
import io.stoker.server.shell.StartForecasts;
import io.stoker.server.shell.StepFilter;
import io.stoker.server.slurm.SlurmCommands;
import io.stoker.server.trust.Doorkeeper;
import io.stoker.server.trust.OwnUser;
import io.stoker.server.trust.Refusals;
import io.stoker.server.trust.Rotation;
import io.stoker.trust.EncryptionKeys;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One controller of a cluster, without its faces: the live shell over its journal, and the port
/// that agents connect to. Agents of the same process connect by [#inProcessName] instead.
public final class ControllerProcess implements AutoCloseable {

    private static final int MAX_MESSAGE_BYTES = 16 << 20;
    private static final long NOTE_SECONDS = 30;
    private static final int LEAST_AGENT_THREADS = 4;
    private static final Logger LOG = LoggerFactory.getLogger(ControllerProcess.class);

    private final LiveShell shell;
    private final JournalLink journal;
    private final AgentsEndpoint endpoint;
    private final Server agents;
    private final Server local;
    private final String inProcessName;
    private final StartForecasts forecasts;

    private ControllerProcess(
            LiveShell shell,
            JournalLink journal,
            AgentsEndpoint endpoint,
            Server agents,
            Server local,
            String name,
            StartForecasts forecasts) {
        this.shell = shell;
        this.journal = journal;
        this.endpoint = endpoint;
        this.agents = agents;
        this.local = local;
        this.inProcessName = name;
        this.forecasts = forecasts;
    }

    /// How a controller runs.
    ///
    /// @param journal where its journal lies and which port it uses
    /// @param agents where agents connect; port 0 chooses a free one
    /// @param shell how the live shell runs
    /// @param heartbeatMillis how often agents shall speak
    /// @param aggregateFrom so many nodes of one block have an aggregator
    /// @param door keeps strangers out of the agents' port; absent where only this machine reaches
    ///   it: then agents of other users are kept out ([OwnUser])
    /// @param refusals hears of nodes that are not let in
    /// @param admitCommand a line for `sh`; empty for none
    public record Config(
            JournalConfig journal,
            InetSocketAddress agents,
            ShellConfig shell,
            long heartbeatMillis,
            int aggregateFrom,
            Optional<Doorkeeper> door,
            Refusals refusals,
            String admitCommand,
            JobAccounts accounts) {

        /// A controller whose agents are on this machine, and speak to it without aggregators.
        public Config(
                JournalConfig journal,
                InetSocketAddress agents,
                ShellConfig shell,
                long heartbeatMillis) {
            this(
                    journal,
                    agents,
                    shell,
                    heartbeatMillis,
                    Integer.MAX_VALUE,
                    Optional.empty(),
                    new Refusals(),
                    "",
                    new JobAccounts("", System.getProperty("user.name")));
        }
    }

    /// Starts a controller. When this returns, the only one of a cluster leads, with its journal
    /// replayed; one of several follows, and one that was let in may still be catching up.
    ///
    /// @throws JournalException when the journal cannot be opened; the message says what to do
    /// @throws IOException when the agents' port cannot be used; the message says which setting
    ///   moves it
    public static ControllerProcess start(Config config) throws JournalException, IOException {
        var clock =
                new AgreedClock(
                        new StepFilter(InstantSource.system(), System::nanoTime)::millis,
                        System::nanoTime);
        LiveShell shell = LiveShell.start(config.shell(), clock);
        if (!config.admitCommand().isBlank()) {
            shell.admitWith(AdmitCommand.of(config.admitCommand(), shell));
        }
        var endpoint =
                new AgentsEndpoint(
                        shell,
                        config.heartbeatMillis(),
                        config.aggregateFrom(),
                        new GuardedScripts(shell, SlurmCommands::new),
                        config.refusals(),
                        config.accounts());
        var keys = new EncryptionKeys(config.journal().directory().resolveSibling(""));
        shell.encryptWith(keys);
        endpoint.deliverSecrets(keys);
        shell.attach((Fleet) endpoint);
        shell.tellOfLead(endpoint);
        shell.attach((NodeLogs) endpoint);
        String name = "stoker-" + config.journal().directory();
        Server agents = agentsServer(config, endpoint, shell);
        try {
            agents.start();
        } catch (IOException taken) {
            shell.close();
            throw new IOException(
                    "agents port %s:%d cannot be used (%s); choose another with --agents HOST:PORT or STOKER_AGENTS"
                            .formatted(
                                    config.agents().getHostString(),
                                    config.agents().getPort(),
                                    rootMessage(taken)),
                    taken);
        }
        JournalLink journal;
        try {
            journal = JournalLink.open(config.journal(), shell, clock, config.refusals());
        } catch (JournalException refused) {
            agents.shutdownNow();
            shell.close();
            throw refused;
        }
        config.door()
                .ifPresent(door ->
                        door.shareWith(
                                () -> List.copyOf(otherAgentsPorts(journal).values()),
                                () -> members(journal, shell)));
        // Messages of one agent are handled where they arrive: each is a few map look-ups and a
        // hand-over.
        Server local =
                InProcessServerBuilder.forName(name)
                        .directExecutor()
                        .addService(endpoint)
                        .build()
                        .start();
        StartForecasts forecasts = StartForecasts.start(shell);
        return new ControllerProcess(shell, journal, endpoint, agents, local, name, forecasts);
    }

    private static Server agentsServer(Config config, AgentsEndpoint endpoint, LiveShell shell)
            throws IOException {
        NettyServerBuilder port =
                config.door().isPresent()
                        ? config.door()
                                .get()
                                .open(
                                        config.agents(),
                                        name -> nodeThere(shell, name),
                                        name -> suspended(shell, name))
                        : OwnUser.open(config.agents(), config.refusals());
        // Joining needs no certificate and waits for the disk: it gets none of the threads that
        // leases hang on.
        Executor others = Executors.newVirtualThreadPerTaskExecutor();
        return port.executor(agentThreads())
                .callExecutor(
                        new ServerCallExecutorSupplier() {
                            @Override
                            public <A, B> @Nullable Executor getExecutor(
                                    ServerCall<A, B> call, Metadata headers) {
                                return AgentsGrpc.SERVICE_NAME.equals(
                                                call.getMethodDescriptor().getServiceName())
                                        ? null
                                        : others;
                            }
                        })
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .permitKeepAliveTime(2, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addService(endpoint)
                .build();
    }

    /// Not virtual threads: those wait in one line with all callers of the API, for seconds when a
    /// new leader meets a crowd, and leases end meanwhile. These end by themselves when idle.
    private static Executor agentThreads() {
        int count = Math.max(LEAST_AGENT_THREADS, Runtime.getRuntime().availableProcessors());
        var threads =
                new ThreadPoolExecutor(
                        count,
                        count,
                        1,
                        TimeUnit.MINUTES,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name("stoker-agents-", 0).factory());
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    private static Map<String, String> otherAgentsPorts(JournalLink journal) {
        JournalStatus status = journal.membership().status();
        return status.members().stream()
                .map(JournalStatus.Seen::member)
                .filter(member -> !member.name().equals(status.self()))
                .filter(member -> !member.agents().isEmpty())
                .collect(Collectors.toMap(JournalMember::name, JournalMember::agents));
    }

    private static Rotation.Members members(JournalLink journal, LiveShell shell) {
        Map<String, String> others = otherAgentsPorts(journal);
        String self = journal.membership().self().name();
        List<NodeSpec> nodes =
                shell.views().nodes().stream()
                        .map(NodeImage::spec)
                        .filter(node -> !Capability.hasPods(node))
                        .toList();
        return new Rotation.Members(
                others,
                // The agent of `stoker up` presents its controller's certificate.
                nodes.stream()
                        .map(NodeSpec::name)
                        .filter(name -> !name.equals(self) && !others.containsKey(name))
                        .toList(),
                nodes.stream()
                        .filter(node -> node.labels().containsKey(Capability.RUNTIME))
                        .map(node -> "node " + node.name())
                        .toList());
    }

    private static boolean suspended(LiveShell shell, String name) {
        return !nodeThere(shell, name)
                && shell.views().pools().stream()
                        .anyMatch(pool -> pool.spec().nodeNames().contains(name))
                && shell.views().resources(Decommission.KIND, Decommission.class).stream()
                        .noneMatch(one -> one.node().equals(name));
    }

    private static boolean nodeThere(LiveShell shell, String name) {
        return shell.views().nodes().stream()
                .anyMatch(
                        node -> node.spec().name().equals(name) && node.state() != NodeState.LOST);
    }

    private static String rootMessage(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return String.valueOf(root.getMessage());
    }

    /// {@return what the faces talk to}
    public LiveShell shell() {
        return shell;
    }

    /// {@return the journal, for snapshots on demand}
    public JournalLink journal() {
        return journal;
    }

    /// {@return the agents' endpoint}
    public AgentsEndpoint endpoint() {
        return endpoint;
    }

    /// {@return the port that agents connect to}
    public int agentsPort() {
        return agents.getPort();
    }

    /// {@return the name under which agents of this process connect}
    public String inProcessName() {
        return inProcessName;
    }

    /// Stops: agents first, so that nothing new arrives, the journal last.
    @Override
    public void close() {
        try {
            forecasts.close();
            local.shutdownNow();
            agents.shutdownNow();
            local.awaitTermination(2, TimeUnit.SECONDS);
            agents.awaitTermination(2, TimeUnit.SECONDS);
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        } finally {
            // The lead is handed over first, so that a slow brain delays only this process.
            journal.close(this::noteLastState);
            shell.close();
        }
    }

    /// Leaves the hash of the last state beside the journal, unless the shell has stopped already.
    ///
    /// @return that state for a snapshot, unless the history needs the next start to replay the log
    private Optional<StateImage> noteLastState() {
        CompletableFuture<StateImage> last = shell.image();
        shell.broken().thenRun(() -> last.cancel(false));
        try {
            StateImage image = last.get(NOTE_SECONDS, TimeUnit.SECONDS);
            journal.note(image);
            if (shell.history().map(history -> history.awaitStored(image)).orElse(true)) {
                return Optional.of(image);
            }
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        } catch (CancellationException
                | ExecutionException
                | TimeoutException
                | IOException harmless) {
            LOG.info("the last state was not noted: {}", harmless.toString());
        }
        return Optional.empty();
    }
}
