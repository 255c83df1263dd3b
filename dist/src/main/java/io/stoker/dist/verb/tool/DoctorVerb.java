package io.stoker.dist.verb.tool;

import io.stoker.chaos.journal.Group;
import io.stoker.cli.config.ControllerList;
import io.stoker.cli.config.LocalSignIn;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Ink;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Platform;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Servers;
import io.stoker.client.StokerClient;
import io.stoker.dist.doctor.Check;
import io.stoker.dist.doctor.ClusterChecks;
import io.stoker.dist.doctor.HostChecks;
import io.stoker.dist.doctor.MemberChecks;
import io.stoker.dist.doctor.Role;
import io.stoker.spec.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker doctor`: is this machine fit for Stoker, and if not, what to do.
public final class DoctorVerb extends NamedVerb {
    private static final Path PACKAGED = Path.of("/etc/stoker");

    public DoctorVerb() {
        super(
                "doctor",
                Group.TOOLS,
                "Check this machine for its role, and its cluster, and suggest fixes.",
                List.of(
                        "stoker doctor",
                        "stoker doctor --data-dir /var/lib/stoker",
                        "stoker doctor -o json"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.outputAndServer(spec);
        SettingsLoader.declare(
                spec,
                Setting.HTTP,
                Setting.RAFT,
                Setting.AGENTS,
                Setting.DATA_DIR,
                Setting.JOB_USER,
                Setting.SYSTEM_USERS);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<Check> checks = checks(arguments, session);
        OutputFormat format = Listing.format(arguments);
        if (format == OutputFormat.TABLE) {
            checks.forEach(check -> print(check, session));
        } else {
            List<Json> items = checks.stream().map(DoctorVerb::json).toList();
            listing()
                    .print(
                            session,
                            format,
                            new Json.Obj(Map.of("checks", new Json.Arr(items))),
                            items);
        }
        boolean broken = checks.stream().anyMatch(check -> check.verdict() == Check.Verdict.BROKEN);
        return broken ? ExitCode.FAILURE : ExitCode.OK;
    }

    /// Without settings of its own, it checks the packaged daemons that have run here.
    private static List<Check> checks(Arguments arguments, Session session) {
        if (session.platform() != Platform.LINUX) {
            return ClusterChecks.of(() -> Servers.client(arguments, session));
        }
        Settings own = SettingsLoader.load(arguments, session);
        Set<Check> checks = new LinkedHashSet<>();
        if (own.builtIn(Setting.DATA_DIR) && Role.of(own).isEmpty()) {
            Stream.of("controller", "agent", "gateway")
                    .map(daemon -> PACKAGED.resolve(daemon + ".yaml"))
                    .filter(Files::isReadable)
                    .map(file -> SettingsLoader.ofFile(file, session))
                    .filter(one -> Files.isWritable(one.dataDirectory()) && !Role.of(one).isEmpty())
                    .forEach(
                            one -> checks.addAll(checks(one, () -> client(one, session), session)));
        }
        if (checks.isEmpty()) {
            boolean implied =
                    own.builtIn(Setting.SERVER)
                            && Role.of(own).contains(Role.CONTROLLER)
                            && !arguments.has("--cluster");
            checks.addAll(
                    checks(
                            own,
                            () ->
                                    implied
                                            ? client(own, session)
                                            : Servers.client(arguments, session),
                            session));
        }
        return List.copyOf(checks);
    }

    /// A controller may have got its address from a flag, so its own note counts.
    private static StokerClient client(Settings settings, Session session) {
        String url =
                ControllerList.read(ControllerList.in(settings.dataDirectory())).stream()
                        .findFirst()
                        .orElse(settings.text(Setting.SERVER));
        return Servers.client("server", url, settings, session);
    }

    private static List<Check> checks(
            Settings settings, Supplier<StokerClient> client, Session session) {
        Set<Role> roles = Role.of(settings);
        // `listen` also moves `agents`, but `agents` alone says where a new node's controller is.
        if (roles.isEmpty()
                && settings.builtIn(Setting.HTTP)
                && !settings.builtIn(Setting.AGENTS)
                && !settings.value(Setting.AGENTS).origin().equals("flag --agents")) {
            roles = Set.of(Role.NODE);
        }
        if (roles.equals(Set.of(Role.NODE))) {
            return Stream.concat(
                            new HostChecks(settings, session).of(roles, false).stream(),
                            MemberChecks.ofNode(settings).stream())
                    .toList();
        }

        List<Check> cluster = ClusterChecks.of(client);
        boolean answers = cluster.getFirst().verdict() == Check.Verdict.OK;
        boolean controller = roles.contains(Role.CONTROLLER);
        // A user of a shared controller's machine runs no daemon.
        if (roles.isEmpty() && answers && LocalSignIn.socket(settings, session).isPresent()) {
            return cluster;
        }
        List<Check> checks =
                new ArrayList<>(new HostChecks(settings, session).of(roles, answers && controller));
        if (controller) {
            checks.addAll(MemberChecks.ofController(settings));
        }
        // Neither a new machine nor a stopped `stoker up` has a fault.
        boolean named =
                !settings.value(Setting.SERVER)
                        .origin()
                        .equals(settings.value(Setting.HTTP).origin());
        if (answers || named || !roles.isEmpty() && !settings.builtIn(Setting.DATA_DIR)) {
            checks.addAll(cluster);
        }
        return checks;
    }

    private static void print(Check check, Session session) {
        Ink ink = session.ink();
        String word = String.format("%-6s", check.verdict().name().toLowerCase(Locale.ROOT));
        String painted =
                switch (check.verdict()) {
                    case OK -> ink.green(word);
                    case NOTE -> ink.yellow(word);
                    case BROKEN -> ink.red(word);
                };
        session.out().printf("%s  %-12s %s%n", painted, check.subject(), check.found());
        if (!check.fix().isEmpty()) {
            session.out().printf("%8s%-12s %s%n", "", "", ink.dim("-> " + check.fix()));
        }
    }

    private static Listing<Json> listing() {
        return new Listing<>(
                "check",
                item -> item.at("subject").text(),
                List.of(
                        Listing.Column.left("SUBJECT", item -> item.at("subject").text()),
                        Listing.Column.left("VERDICT", item -> item.at("verdict").text()),
                        Listing.Column.left("FOUND", item -> item.at("found").text()),
                        Listing.Column.left("FIX", item -> item.at("fix").text())));
    }

    private static Json json(Check check) {
        Map<String, Json> members = new LinkedHashMap<>();
        members.put("subject", Json.of(check.subject()));
        members.put("verdict", Json.of(check.verdict().name().toLowerCase(Locale.ROOT)));
        members.put("found", Json.of(check.found()));
        members.put("fix", Json.of(check.fix()));
        return new Json.Obj(members);
    }
}
