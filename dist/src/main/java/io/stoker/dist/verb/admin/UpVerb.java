package io.stoker.dist.verb.admin;

import io.stoker.agent.os.IdleHeap;
import io.stoker.chaos.journal.Group;
import io.stoker.cli.config.Address;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.config.TokenFiles;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.verb.Servers;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.dist.assembly.ControllerKeys;
import io.stoker.dist.assembly.DaemonSettings;
import io.stoker.dist.assembly.DataDirectory;
import io.stoker.dist.assembly.Demo;
import io.stoker.dist.assembly.Lifetime;
import io.stoker.dist.assembly.Newcomer;
import io.stoker.dist.logging.Logging;
import io.stoker.dist.monitoring.DemoMonitoring;
import io.stoker.dist.recovery.RealWork;
import io.stoker.model.text.Plural;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/// Verbs that start a cluster in one process: `up`, `demo` and `controller`.
///
/// @param kind which of them
public record UpVerb(Kind kind) implements Verb {

    /// What the process holds.
    public enum Kind {
        UP(
                "Run a whole cluster in one process, with this machine as a node.",
                List.of(
                        "stoker up",
                        "stoker up --gpus 8",
                        "stoker up --http 127.0.0.1:9000 --data-dir /var/lib/stoker")),
        DEMO(
                "Run a demo cluster: 8 simulated nodes with failures and a stream of jobs.",
                List.of(
                        "stoker demo",
                        "stoker demo --real",
                        "stoker demo --nodes 512 --gpu-type B200 --speed 5",
                        "stoker demo --http 127.0.0.1:9000")),
        CONTROLLER(
                "Run a controller; agents connect to it.",
                List.of(
                        "stoker controller",
                        "stoker controller --listen 10.0.0.1 --data-dir /var/lib/stoker",
                        "stoker controller --join TOKEN"));

        private final String summary;
        private final List<String> examples;

        Kind(String summary, List<String> examples) {
            this.summary = summary;
            this.examples = examples;
        }
    }

    @Override
    public String name() {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String summary() {
        return kind.summary;
    }

    @Override
    public List<String> examples() {
        return kind.examples;
    }

    @Override
    public Group group() {
        return Group.CLUSTER;
    }

    @Override
    public void declare(CommandSpec spec) {
        NodeOptions.declare(
                spec,
                List.of(
                        Setting.LISTEN,
                        Setting.ADVERTISE,
                        Setting.CERTIFICATE_NAMES,
                        Setting.PUBLIC_URL,
                        Setting.HTTP,
                        Setting.RAFT,
                        Setting.AGENTS,
                        Setting.GATEWAY,
                        Setting.GATEWAY_CERTIFICATE,
                        Setting.GATEWAY_PROXIES,
                        Setting.TLS,
                        Setting.NODE_ADDRESS),
                List.of(
                        Setting.INSECURE_LOOPBACK,
                        Setting.REQUEST_RATE,
                        Setting.SIGN_IN_SOCKET,
                        Setting.OIDC_ISSUER,
                        Setting.OIDC_AUDIENCE,
                        Setting.OIDC_CLIENT_ID,
                        Setting.OIDC_CLIENT_SECRET_FILE,
                        Setting.OIDC_DOMAIN,
                        Setting.OIDC_SCOPES,
                        Setting.OIDC_USER_CLAIM,
                        Setting.OIDC_GROUPS_CLAIM,
                        Setting.OIDC_GRANTS,
                        Setting.PROFILE,
                        Setting.HEARTBEAT,
                        Setting.SUSPECT,
                        Setting.LEASE,
                        Setting.ELECTION_TIMEOUT,
                        Setting.AGGREGATE_FROM,
                        Setting.HISTORY,
                        Setting.NOTIFY_HOSTS,
                        Setting.NOTIFY_COMMAND,
                        Setting.ADMIT_COMMAND,
                        Setting.RESULT_STORE,
                        Setting.KUBECONFIG,
                        Setting.KUBE_NAMESPACE,
                        Setting.KUBE_TEMPLATE_NAMESPACE,
                        Setting.KUBE_BINDING,
                        Setting.KUBE_SCHEDULER_NAMES,
                        Setting.KUBE_LIMIT_GROWTH,
                        Setting.KUBE_RELEASE,
                        Setting.HISTORY_RETENTION,
                        Setting.HISTORY_MAX_SIZE,
                        Setting.POLICY_ORDER,
                        Setting.POLICY_PLACE,
                        Setting.POLICY_BACKFILL,
                        Setting.POLICY_BACKFILL_DEPTH,
                        Setting.POLICY_USER_SHARE,
                        Setting.POLICY_PREEMPTION,
                        Setting.POLICY_LOST_AFTER,
                        Setting.POLICY_PRIVATE_SHM,
                        Setting.LOG_LEVEL,
                        Setting.LOG_FORMAT,
                        Setting.LOG_FILE));
        if (kind == Kind.DEMO) {
            DemoOptions.declare(spec);
            Options.flag(
                    spec,
                    "Run small real jobs too, and kill their processes at random, to watch them recover.",
                    "--real");
            Options.flag(
                    spec, "Start Prometheus too, and Grafana if it is on PATH.", "--monitoring");
        } else {
            SettingsLoader.declare(spec, Setting.DATA_DIR);
            Options.text(
                    spec,
                    "URL",
                    "Join the cluster of the controller at URL instead of creating one. On another machine, pass the token from `stoker certs join --controller`.",
                    "--join");
        }
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        Optional<ClusterPlan.DemoPlan> fleet =
                kind == Kind.DEMO ? Optional.of(DemoOptions.plan(arguments)) : Optional.empty();
        Settings settings = SettingsLoader.load(arguments, session);
        if (kind == Kind.CONTROLLER && settings.text(Setting.GATEWAY).isEmpty()) {
            settings = settings.with(Setting.GATEWAY, "off", "controller");
        }
        boolean demo = kind == Kind.DEMO;
        Optional<DemoMonitoring> monitoring =
                demo && arguments.has("--monitoring")
                        ? Optional.of(
                                DemoMonitoring.prepare(
                                        settings, ClusterPlan.allowsGuests(settings)))
                        : Optional.empty();
        Path data = demo ? DataDirectory.temporary("stoker-demo-") : settings.dataDirectory();
        Optional<String> join = arguments.text("--join");
        Settings own =
                demo
                        ? settings.with(Setting.DATA_DIR, data.toString(), "demo")
                        : ControllerKeys.placed(settings, join);
        // Before anything is asked for, and before a log is begun.
        new ClusterPlan(own, data, true, Optional.empty()).requireGuarded();
        Path log = ProcessLog.start(own, name(), session);
        ClusterPlan plan;
        ClusterProcess process;
        try {
            plan = plan(own, data, fleet, join, session);
            process = ClusterProcess.start(plan, (http, token) -> note(session, http, token));
        } catch (CliFailure refused) {
            Logging.stop();
            throw refused;
        }

        AutoCloseable running =
                () -> {
                    monitoring.ifPresent(DemoMonitoring::close);
                    process.close();
                };
        IdleHeap.watchThisProcess(20);
        greet(process, plan, log, session);
        monitoring.ifPresent(servers ->
                servers.start(
                        process.http(), plan.demo().orElseThrow().nodes(), data, session.out()));
        AutoCloseable whole = demo ? Demo.deleting(running, data) : running;
        String farewell =
                demo
                        ? "stopped; its data is deleted"
                        : "stopped; `stoker " + name() + "` resumes from the saved state";
        int code = Lifetime.last(process.broken(), whole, farewell, session);
        return code == ExitCode.OK ? code : ExitCode.FAILURE;
    }

    private ClusterPlan plan(
            Settings own,
            Path data,
            Optional<ClusterPlan.DemoPlan> demo,
            Optional<String> join,
            Session session) {

        return new ClusterPlan(
                own,
                data,
                // This machine is no node of a Kubernetes cluster.
                kind != Kind.CONTROLLER && own.text(Setting.KUBECONFIG).isEmpty(),
                demo,
                join.map(word -> ControllerKeys.entered(own, word))
                        .map(url ->
                                new Newcomer(() ->
                                        Servers.client(
                                                "--join", url, own, session.withoutProxy()))));
    }

    /// Leads this user's commands to the token, until the result is closed.
    private static AutoCloseable note(Session session, Address http, Path token)
            throws IOException {
        Path note = TokenFiles.note(session, http, token);
        return () -> Files.deleteIfExists(note);
    }

    private void greet(ClusterProcess process, ClusterPlan plan, Path log, Session session) {
        PrintStream out = session.out();
        String address = process.url();
        boolean usual = address.equals("http://127.0.0.1:8000");
        String server = usual ? "" : " --server " + address;
        out.println("Stoker is up at " + address);
        // What is not a terminal may be a log, where others read the link.
        boolean link =
                process.token().isEmpty() || session.terminal().outInteractive() && process.leads();
        out.println("  dashboard  " + (link ? process.dashboard() : "stoker dashboard" + server));
        if (plan.guests()) {
            out.println(
                    "  access     simulated and built-in jobs need no token; programs need yours, which `stoker` finds");
        }
        process.gatewayUrl().ifPresent(url -> out.println("  gateway    " + url));
        out.println(
                "  data       "
                        + plan.data()
                        + (plan.demo().isPresent() ? "  (deleted at the end)" : ""));
        out.println("  log        " + log);
        plan.demo()
                .ifPresent(demo ->
                        out.println(
                                "  simulated  %s with %s each, three teams, %.0f more jobs a minute; prices are assumed"
                                        .formatted(
                                                Plural.of(demo.nodes(), "node"),
                                                Plural.of(
                                                        demo.gpusPerNode(),
                                                        demo.gpuType() + " GPU"),
                                                demo.milliJobsPerMinute() / 1_000.0)));
        if (plan.demo().filter(ClusterPlan.DemoPlan::real).isPresent()) {
            out.println("  real       " + RealWork.description());
        }
        if (plan.localAgent()) {
            DaemonSettings.rootWarning(plan.settings())
                    .ifPresent(warning -> out.println("  warning    " + warning));
        }
        if (kind == Kind.CONTROLLER) {
            out.println("  agents     " + process.agentsLine());
            out.println(
                    "  add more   "
                            + (address.startsWith("https")
                                    ? "`stoker certs join --controller` prints the command to add one"
                                    : "stoker controller --name NAME --join " + address));
        }
        out.println("  submit     stoker run --gpus 1" + server + " -- echo hello");
        out.println("  list       stoker jobs" + server);
        out.println("  stop       Ctrl-C");
        out.flush();
    }
}
