package io.stoker.dist.assembly;

import io.grpc.inprocess.InProcessChannelBuilder;
import io.stoker.cli.config.Address;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Version;
import io.stoker.control.BrainConfig;
import io.stoker.dist.recovery.RealWork;
import io.stoker.gateway.Gateway;
import io.stoker.kubernetes.edge.ExtenderRoutes;
import io.stoker.kubernetes.edge.KubeSettings;
import io.stoker.kubernetes.edge.KubernetesFleet;
import io.stoker.kubernetes.object.Extender;
import io.stoker.model.command.Command;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.image.WorkerImage;
import io.stoker.raft.api.JournalConfig;
import io.stoker.raft.api.JournalException;
import io.stoker.raft.api.JournalMember;
import io.stoker.server.ControllerProcess;
import io.stoker.server.access.AccessConfig;
import io.stoker.server.access.LocalTokens;
import io.stoker.server.api.HttpFaces;
import io.stoker.server.api.history.HistoryPeers;
import io.stoker.server.api.log.SavedLogPeers;
import io.stoker.server.api.node.FaultInjector;
import io.stoker.server.http.Route;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.http.pipeline.OtherControllers;
import io.stoker.server.metrics.Metrics;
import io.stoker.server.notify.Notifier;
import io.stoker.server.pool.PoolRunner;
import io.stoker.server.pool.SavedLogFiles;
import io.stoker.server.pool.SavedLogs;
import io.stoker.server.result.ResultKeeper;
import io.stoker.server.result.store.ObjectStore;
import io.stoker.server.shell.LiveShell;
import io.stoker.server.shell.ShellConfig;
import io.stoker.server.upload.Uploads;
import io.stoker.server.view.NotifyRules;
import io.stoker.trust.ClientCertificates;
import io.stoker.trust.EncryptionKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// A running controller with its faces, and where the plan asks for them this machine's agent and a
/// simulated fleet. Parts are closed in the reverse order of their start.
public final class ClusterProcess implements AutoCloseable {
    private static final long REGISTRATION_MILLIS = 5_000;
    private static final int MOST_TRIES = 3;
    private final Parts parts;
    private final ClusterPlan plan;
    private final LiveShell shell;
    private final Address http;
    private final HttpFaces faces;
    private final int agentsPort;
    private final Optional<Gateway> gateway;
    private final Optional<ObjectStore> resultStore;

    /// Tells clients where a controller's token is.
    public interface TokenNote {
        /// {@return what takes the note back}
        AutoCloseable write(Address http, Path token) throws IOException;
    }

    private ClusterProcess(ClusterPlan plan, Parts parts, TokenNote note)
            throws JournalException, IOException {
        this.plan = plan;
        this.parts = parts;
        Settings settings = plan.settings();
        this.resultStore = DaemonSettings.resultStore(settings).map(parts::keep);
        Address raft = Ports.chosen(settings.address(Setting.RAFT));
        Address wanted = Ports.chosen(settings.address(Setting.HTTP));
        Address agents = Ports.chosen(settings.address(Setting.AGENTS));
        PortGuard guard =
                parts.keep(PortGuard.open(settings, plan.data(), LocalNode.name(settings)));
        new EncryptionKeys(plan.data()).adopt();
        FirstPolicy.markIfNew(plan);
        Ports.requireUsable(settings);
        ControllerProcess controller =
                parts.keep(controller(guard, member(raft, wanted, agents), agents));
        controller.endpoint().advertise(guard::apiForNodes);
        this.shell = controller.shell();
        FirstPolicy.apply(plan, shell);
        AdminToken.ensureKeys(plan, shell);
        parts.keep(AdminToken.answerResumes(plan.data(), shell));
        this.agentsPort = controller.agentsPort();
        var others = new OtherControllers(guard.toOthers());
        Uploads uploads = parts.keep(new Uploads(plan.data().resolve("uploads"), shell, others));
        shell.history().ifPresent(history -> history.copyFrom(new HistoryPeers(shell, others)));
        shell.resultStore(resultStore);
        ResultKeeper results = parts.keep(new ResultKeeper(shell));
        shell.viewStore().watchResults(results::changed);
        controller.endpoint().serve(uploads, results);
        Optional<DemoFleet> fleet =
                plan.demo().map(demo -> parts.keep(DemoFleet.attach(shell, demo)));

        Optional<Extender> extender = kubernetes(settings);
        var savedLogs = new SavedLogFiles(plan.data().resolve("saved-logs"));
        parts.keep(poolRunner(controller, savedLogs));
        parts.keep(SavedLogPeers.start(savedLogs, shell, others));
        NotifyRules notify =
                new NotifyRules(
                        Stream.of(settings.text(Setting.NOTIFY_HOSTS).split(","))
                                .map(String::strip)
                                .filter(host -> !host.isEmpty())
                                .toList(),
                        settings.text(Setting.NOTIFY_COMMAND));
        shell.notifyRules(notify);
        Notifier notifier = parts.keep(Notifier.start(shell));
        Metrics metrics = parts.keep(Metrics.of(shell, Version.NUMBER));
        metrics.watchDisk(plan.data());
        controller.endpoint().register(metrics.registry());
        results.register(metrics.registry());
        controller.journal().register(metrics.registry());
        controller.shell().times().register(metrics.registry());
        shell.siteAdmission().ifPresent(site -> site.register(metrics.registry()));
        Stream.of(Setting.AGENTS, Setting.HTTP, Setting.RAFT)
                .flatMap(port -> guard.door(port).stream())
                .findFirst()
                .ifPresent(metrics::watch);

        Optional<FaultInjector> injector = fleet.map(FaultInjector.class::cast);

        boolean open = settings.truth(Setting.INSECURE_LOOPBACK);
        if (!open) {
            if (plan.join().isPresent()) {
                AdminToken.bring(plan.data(), plan.join().get().token());
            }
            AdminToken.ensure(plan.data(), shell);
            parts.keep(AdminToken.answerRecoveries(plan.data(), shell));
        }
        AccessConfig access =
                AccessConfig.TOKENS
                        .withOpen(open)
                        .withGuests(plan.guests())
                        .withRequestsPerSecond(settings.requestRate())
                        .withIssuer(DaemonSettings.issuer(settings))
                        .withAudit(plan.data().resolve("audit"));
        HttpConfig config =
                new HttpConfig(wanted.host(), wanted.port(), access, Version.NUMBER)
                        .withTls(guard.tls(Setting.HTTP))
                        .callingOthers(guard.toOthers())
                        .withPublicUrl(settings.publicUrl());
        if (extender.isPresent()
                && config.tls().isPresent()
                && !settings.text(Setting.KUBE_BINDING).equals("direct")) {
            config =
                    config.withClients(
                            new ClientCertificates(guard.credentials(Setting.HTTP).orElseThrow()));
        }
        List<Route> extenderRoutes =
                extender.isEmpty()
                        ? List.of()
                        : new ExtenderRoutes(
                                        extender.get(),
                                        shell.lookout(),
                                        config.tls().isPresent(),
                                        metrics.registry())
                                .routes();
        this.faces =
                parts.keep(
                        HttpFaces.start(
                                config,
                                shell,
                                injector,
                                metrics,
                                new SimulatedWhatIf(),
                                Optional.of(uploads.store()),
                                Stream.concat(
                                                Stream.of(SavedLogPeers.route(savedLogs)),
                                                extenderRoutes.stream())
                                        .toList()));
        this.http = PortGuard.advertised(settings, new Address(wanted.host(), faces.port()));
        if (!open) {
            parts.keep(note.write(http, AdminToken.file(plan.data())));
        }
        guard.tell(agentsPort, http.port());
        if (!settings.text(Setting.KUBE_RELEASE).isEmpty()) {
            parts.keep(
                    ReleaseSecrets.start(
                            shell,
                            plan.data(),
                            settings.text(Setting.KUBE_RELEASE),
                            settings.text(Setting.KUBE_BINDING).equals("extender")));
        }
        serveLocalUsers(guard);
        this.gateway =
                GatewayProcess.builtIn(
                                settings,
                                plan.data(),
                                guard,
                                faces.gateways(),
                                URI.create(url()),
                                metrics.registry())
                        .map(parts::keep);
        if (plan.localAgent()) {
            LocalNode node =
                    parts.keep(
                            LocalNode.start(
                                    settings,
                                    DataDirectory.ofNode(plan.data(), settings),
                                    url(),
                                    ControllerChannels.beside(
                                            PortGuard.advertised(settings, agents),
                                            InProcessChannelBuilder.forName(
                                                            controller.inProcessName())
                                                    .directExecutor()
                                                    .build(),
                                            guard.credentials(Setting.AGENTS)),
                                    new LocalNode.Place(
                                            PortGuard.bindable(settings, agents).host(),
                                            guard.credentials(Setting.AGENTS)),
                                    plan.demo().isPresent()));
            node.awaitRegistered(REGISTRATION_MILLIS);
        }
        fleet.ifPresent(DemoFleet::start);
        plan.demo().ifPresent(this::generateJobs);
        if (plan.demo().filter(ClusterPlan.DemoPlan::real).isPresent()) {
            RandomGenerator random = new SplittableRandom(shell.now());
            parts.keep(RealWork.start(shell, plan.data(), agents.toString(), url(), random));
        }
        // Closed first, so that this controller still serves during its last notifications.
        parts.keep(notifier);
    }

    private static PoolRunner poolRunner(ControllerProcess controller, SavedLogFiles files) {
        LiveShell shell = controller.shell();
        var logs = new SavedLogs(files, shell.views(), controller.endpoint());
        shell.saveLogsWith(logs);
        return PoolRunner.start(shell, () -> shell.term() != 0, logs);
    }

    private void serveLocalUsers(PortGuard guard) throws IOException {
        Optional<Path> socket =
                Optional.of(plan.settings().text(Setting.SIGN_IN_SOCKET))
                        .filter(name -> !name.isEmpty() && token().isPresent())
                        .map(name -> Path.of(name).toAbsolutePath());
        if (socket.isPresent()) {
            parts.keep(
                    SignInSocket.open(
                            socket.get(),
                            url(),
                            user -> LocalTokens.issue(shell.views().access(), user, shell.now())));
        }
        Supplier<List<String>> urls =
                () ->
                        Stream.concat(
                                        Stream.of(url()),
                                        shell.members().status().members().stream()
                                                .map(seen -> seen.member().http())
                                                .filter(other -> !other.isEmpty())
                                                .map(guard::url))
                                .distinct()
                                .toList();
        parts.keep(new LocalFiles(plan.data(), socket, urls, guard.credentials(Setting.HTTP)));
    }

    /// Starts everything in the plan; when this returns, jobs are taken.
    ///
    /// @throws CliFailure when a part cannot start; the message says what to do
    public static ClusterProcess start(ClusterPlan plan) {
        return start(plan, (_, _) -> () -> {});
    }

    /// The same, with a note that is written as soon as the API answers.
    public static ClusterProcess start(ClusterPlan plan, TokenNote note) {
        plan.requireGuarded();
        FirstPolicy.requirePriorities(plan.settings());
        // A wrong setting must end the process before it leads.
        DaemonSettings.issuer(plan.settings());
        DataDirectory.require(plan.data());
        Parts parts = new Parts();
        try {
            return new ClusterProcess(plan, parts, note);
        } catch (JournalException | IOException | UncheckedIOException refused) {
            parts.close();
            throw new CliFailure(ExitCode.FAILURE, DataDirectory.message(refused));
        } catch (RuntimeException bug) {
            parts.close();
            throw bug;
        }
    }

    /// {@return the API's address}
    public String url() {
        return (PortGuard.guards(plan.settings(), Setting.HTTP) ? "https://" : "http://") + http;
    }

    /// {@return where results are kept beyond the nodes' disks}
    public Optional<ObjectStore> resultStore() {
        return resultStore;
    }

    /// {@return the address of the built-in gateway, if it runs}
    public Optional<String> gatewayUrl() {
        return gateway.map(Gateway::url);
    }

    /// {@return how an agent gets to this controller, as people type it}
    public String agentsLine() {
        return PortGuard.guards(plan.settings(), Setting.AGENTS)
                ? "`stoker certs join` prints the command for a new machine"
                : "stoker agent --agents 127.0.0.1:" + agentsPort;
    }

    /// {@return whether this controller leads its cluster; others make no links}
    public boolean leads() {
        return shell.views().ready();
    }

    /// {@return the dashboard's address for who started this: where a token is needed, a link that
    /// signs him in, once and within five minutes}
    public String dashboard() {
        return plan.settings().publicUrl().map(URI::toString).orElse(url())
                + (token().isPresent() ? faces.signInPath() : "/");
    }

    /// {@return where the API listens}
    public Address http() {
        return http;
    }

    /// {@return the file with the token that opens the API, empty when it is open to everybody}
    public Optional<Path> token() {
        return plan.settings().truth(Setting.INSECURE_LOOPBACK)
                ? Optional.empty()
                : Optional.of(AdminToken.file(plan.data()));
    }

    /// {@return the port that agents of other processes connect to}
    public int agentsPort() {
        return agentsPort;
    }

    /// {@return completes with the reason when the controller cannot go on}
    public CompletableFuture<Throwable> broken() {
        return shell.broken();
    }

    /// {@return whether a worker runs or is still stopping}
    public boolean busy() {
        return shell.views().jobs().stream()
                .flatMap(job -> job.attempts().stream())
                .flatMap(attempt -> attempt.workers().stream())
                .anyMatch(WorkerImage::holding);
    }

    /// {@return how many nodes there are now}
    public int nodes() {
        return shell.views().nodes().size();
    }

    /// Starts the controller; one that comes into a cluster is in it when this returns.
    private ControllerProcess controller(PortGuard guard, JournalMember self, Address agents)
            throws JournalException, IOException {
        Settings settings = plan.settings();
        JournalConfig own =
                JournalConfig.of(plan.data().resolve("journal"), self)
                        .withCredentials(guard.credentials(Setting.RAFT))
                        .withElectionMillis(settings.millis(Setting.ELECTION_TIMEOUT));
        for (int tried = 1; ; tried++) {
            JournalConfig journal =
                    plan.join().isPresent()
                            ? plan.join().get().join(own, new EncryptionKeys(plan.data()))
                            : Newcomer.announceMove(own, guard, plan.data());
            ControllerProcess controller =
                    ControllerProcess.start(
                            new ControllerProcess.Config(
                                    journal,
                                    agents.socketAddress(),
                                    ShellConfig.DEFAULT
                                            .withBrain(brain(settings))
                                            .withHistory(
                                                    DaemonSettings.history(settings, plan.data())),
                                    settings.millis(Setting.HEARTBEAT),
                                    Integer.parseInt(settings.text(Setting.AGGREGATE_FROM)),
                                    guard.door(Setting.AGENTS),
                                    guard.refusals(),
                                    settings.text(Setting.ADMIT_COMMAND),
                                    plan.accounts()));
            if (journal.admission().isEmpty() || Newcomer.isIn(controller.journal())) {
                return controller;
            }
            controller.close();
            if (tried == MOST_TRIES) {
                throw new IOException(
                        "--join: this controller was admitted, but the cluster timed out contacting it; can the other controllers reach %s?"
                                .formatted(self.raft()));
            }
        }
    }

    private Optional<Extender> kubernetes(Settings settings) throws IOException {
        if (settings.text(Setting.KUBECONFIG).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                KubernetesFleet.attach(
                        shell,
                        KubeSettings.of(
                                settings.text(Setting.KUBECONFIG),
                                settings.text(Setting.KUBE_NAMESPACE),
                                settings.text(Setting.KUBE_BINDING),
                                settings.text(Setting.KUBE_SCHEDULER_NAMES),
                                settings.text(Setting.KUBE_TEMPLATE_NAMESPACE),
                                settings.truth(Setting.KUBE_LIMIT_GROWTH))));
    }

    private JournalMember member(Address raft, Address http, Address agents) throws IOException {
        String name = LocalNode.name(plan.settings());
        try {
            return new JournalMember(
                    name,
                    PortGuard.bindable(plan.settings(), raft).toString(),
                    PortGuard.advertised(plan.settings(), http).toString(),
                    PortGuard.advertised(plan.settings(), agents).toString());
        } catch (IllegalArgumentException refused) {
            throw CliFailure.usage("--name: " + refused.getMessage());
        }
    }

    private static BrainConfig brain(Settings settings) {
        return BrainConfig.DEFAULT.withSuspectAfterMillis(settings.millis(Setting.SUSPECT));
    }

    private void generateJobs(ClusterPlan.DemoPlan demo) {
        GeneratorSpec generator = new GeneratorSpec(demo.milliJobsPerMinute(), demo.seed());
        shell.propose(at -> new Command.SetGenerator(at, generator, "demo"));
    }

    @Override
    public void close() {
        parts.close();
    }
}
