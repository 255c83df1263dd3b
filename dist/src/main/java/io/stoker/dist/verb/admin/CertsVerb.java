package io.stoker.dist.verb.admin;

import static io.stoker.cli.output.Listing.Column.left;

import io.stoker.api.table.CellText;
import io.stoker.chaos.journal.Group;
import io.stoker.cli.config.Address;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.Spans;
import io.stoker.dist.assembly.Faces;
import io.stoker.model.edge.AtomicFile;
import io.stoker.server.trust.Doorkeeper;
import io.stoker.server.trust.RotationFiles;
import io.stoker.spec.json.Json;
import io.stoker.trust.Authority;
import io.stoker.trust.Holder;
import io.stoker.trust.JoinToken;
import io.stoker.trust.SchedulerKey;
import io.stoker.trust.Trust;
import io.stoker.trust.UntrustedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker certs`: who may speak to this cluster from other machines. Works on a controller's own
/// files, whether it runs or not: who may read them is who may let machines in.
public final class CertsVerb {

    private CertsVerb() {}

    public static Verb verb() {
        return Verb.group(
                "certs",
                Verb.Group.CLUSTER,
                "Join machines to the cluster; list, renew, delete and rotate certificates.",
                List.of(
                        "stoker certs join",
                        "stoker certs list",
                        "stoker certs delete n02",
                        "stoker certs export-ca > ca.pem"),
                CertsVerb::verbs);
    }

    private static List<Verb> verbs() {
        List<Verb> verbs = new ArrayList<>();
        for (Word word : Word.values()) {
            verbs.add(new Part(word));
        }
        return verbs;
    }

    /// What can be done with certificates.
    private enum Word {
        JOIN(
                "Print a single-use command that joins a new machine to the cluster.",
                List.of(
                        "stoker certs join",
                        "stoker certs join --name n02 --valid 10m",
                        "stoker certs join --controller")),
        LIST(
                "List the certificates that this controller issued, and when they expire.",
                List.of("stoker certs list", "stoker certs list -o json")),
        DELETE(
                "Revoke a member's certificates; it loses access within seconds.",
                List.of(
                        "stoker certs delete n02",
                        "stoker certs delete --controller c3",
                        "stoker certs delete --scheduler kube-scheduler")),
        RENEW(
                "Renew this controller's key and certificate now. Renewal is otherwise automatic.",
                List.of("stoker certs renew")),
        ROTATE(
                "Replace the cluster's certificate authority while jobs run.",
                List.of("stoker certs rotate", "stoker certs rotate --force")),
        SCHEDULER(
                "Write a key and client certificate, valid for 90 days, with which kube-scheduler calls Stoker.",
                List.of("stoker certs scheduler scheduler.pem")),
        EXPORT_CA(
                "Print the cluster's CA certificate, for browsers and curl.",
                List.of("stoker certs export-ca > ca.pem"));

        private final String summary;
        private final List<String> examples;

        Word(String summary, List<String> examples) {
            this.summary = summary;
            this.examples = examples;
        }
    }

    private record Part(Word word) implements Verb {

        @Override
        public String name() {
            return word.name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
        }

        @Override
        public String summary() {
            return word.summary;
        }

        @Override
        public List<String> examples() {
            return word.examples;
        }

        @Override
        public Group group() {
            return Group.CLUSTER;
        }

        @Override
        public void declare(CommandSpec spec) {
            SettingsLoader.declare(spec, Setting.DATA_DIR);
            switch (word) {
                case JOIN -> {
                    Options.text(
                            spec,
                            "NAME",
                            "Name of the new machine. A previous holder of the name loses access.",
                            "--name");
                    Options.text(
                            spec, "TIME", "How long the command is valid. Default 1h.", "--valid");
                    Options.text(
                            spec,
                            "HOST:PORT",
                            "Address of this controller's agent port, as the new machine reaches it.",
                            "--address");
                    Options.flag(spec, "Join a controller instead of a node.", "--controller");
                }
                case LIST -> {
                    Options.names(spec);
                    Options.output(spec);
                }
                case DELETE -> {
                    Options.words(spec, "NAME", "The node.");
                    Options.flag(spec, "It is a controller, not a node.", "--controller");
                    Options.flag(
                            spec,
                            "It is kube-scheduler, not a node. Upgrade all members first.",
                            "--scheduler");
                }
                case SCHEDULER -> Options.words(spec, "FILE", "The file to write or replace.");
                case ROTATE ->
                        Options.flag(
                                spec,
                                "Do not wait for nodes that are away; they must join again.",
                                "--force");
                case RENEW, EXPORT_CA -> {}
            }
        }

        @Override
        public int run(Arguments arguments, Session session) throws IOException {
            Settings settings = SettingsLoader.load(arguments, session);
            Path data = settings.dataDirectory();
            Path directory = Doorkeeper.authorityIn(data);
            if (!Authority.isIn(directory)) {
                throw new CliFailure(
                        ExitCode.NOT_FOUND,
                        ("no certificates in %s: its controller listens on loopback only.%n"
                                        + "  Start it on a reachable address, such as `stoker controller --listen"
                                        + " 10.0.0.1`, or name its directory with --data-dir.")
                                .formatted(data));
            }
            if (word != Word.LIST && word != Word.EXPORT_CA) {
                requireOwner(directory);
            }
            Authority authority = Authority.open(directory, InstantSource.system());
            switch (word) {
                case JOIN -> join(arguments, session, data, authority);
                case LIST -> list(arguments, session, authority);
                case DELETE -> {
                    Holder holder =
                            new Holder(
                                    arguments.has("--scheduler")
                                            ? Holder.Kind.SCHEDULER
                                            : kind(arguments),
                                    arguments.only("the node's name"));
                    authority.revoke(holder);
                    session.out().println("revoked the certificates of " + holder);
                    if (authority.issued().stream()
                            .noneMatch(one -> Holder.of(one).filter(holder::equals).isPresent())) {
                        session.say(
                                "  This controller never issued a certificate to %s: check the name."
                                        .formatted(holder));
                    }
                    if (holder.kind() == Holder.Kind.CONTROLLER) {
                        session.say(
                                "  Its open connections stay open until it leaves the cluster: `stoker controllers delete %s`."
                                        .formatted(holder.name()));
                    }
                }
                case RENEW ->
                        session.out()
                                .println(
                                        "renewed; the new certificate is valid until "
                                                + Doorkeeper.renew(data).getNotAfter().toInstant());
                case ROTATE ->
                        new CertsRotation(authority, new RotationFiles(data), session)
                                .run(arguments.has("--force"));
                case SCHEDULER -> scheduler(arguments, session, authority);
                case EXPORT_CA -> session.out().print(authority.trust().authoritiesPem());
            }
            return ExitCode.OK;
        }

        private static void scheduler(Arguments arguments, Session session, Authority authority)
                throws IOException {
            Path file = session.path(arguments.only("the file to write"));
            AtomicFile.secret(file).writeDurably(SchedulerKey.issue(authority));
            session.out()
                    .println(
                            "wrote %s; name it as certFile and keyFile, and run this again within %d days"
                                    .formatted(file, Authority.MEMBER_LIFE.toDays()));
        }

        private static Holder.Kind kind(Arguments arguments) {
            return arguments.has("--controller") ? Holder.Kind.CONTROLLER : Holder.Kind.NODE;
        }

        private static void join(
                Arguments arguments, Session session, Path data, Authority authority)
                throws IOException {
            Faces faces = Faces.read(Doorkeeper.authorityIn(data)).orElse(Faces.NONE);
            if (faces.agents().isEmpty()) {
                throw CliFailure.usage(
                        "no machine can join: this controller's agent port does not use TLS. Start it with `--listen ADDRESS`, such as --listen 10.0.0.1, or with `--tls on`, and try again");
            }
            String agents = arguments.text("--address").map(Part::address).orElse(faces.agents());
            Duration valid = valid(arguments);
            Holder.Kind kind = kind(arguments);
            if (kind == Holder.Kind.CONTROLLER && (!faces.controllers() || faces.api().isEmpty())) {
                throw new CliFailure(
                        ExitCode.CONFLICT,
                        "other controllers cannot reach this one: start it with `--listen ADDRESS`, such as --listen 10.0.0.1, and try again");
            }
            Optional<String> name = arguments.text("--name");
            byte[] secret = Doorkeeper.invitationsIn(data).invite(kind, name, valid);
            try {
                String word =
                        new JoinToken(
                                        kind,
                                        secret,
                                        Authority.fingerprint(authority.certificate()),
                                        agents,
                                        faces.api())
                                .word();
                session.say(
                        "Run this on the new machine, once, within %s:"
                                .formatted(CellText.age(valid.toSeconds())));
                session.out()
                        .println(
                                "stoker %s --join %s%s"
                                        .formatted(
                                                kind == Holder.Kind.NODE ? "agent" : "controller",
                                                word,
                                                name.map(one -> " --name " + one).orElse("")));
                if (kind == Holder.Kind.NODE) {
                    session.out().flush();
                    session.say(
                            "For the systemd service, add `--config /etc/stoker/agent.yaml --join-only`, then start stoker-agent.");
                }
            } catch (GeneralSecurityException never) {
                throw new IOException(never);
            }
        }

        private static String address(String text) {
            try {
                return Address.parse(text).toString();
            } catch (IllegalArgumentException wrong) {
                throw CliFailure.usage("--address: " + wrong.getMessage());
            }
        }

        /// Files of the authority are private to who wrote them.
        private static void requireOwner(Path directory) throws IOException {
            String owner = Files.getOwner(directory).getName();
            if (!owner.equals("root") && System.getProperty("user.name", "").equals("root")) {
                throw new CliFailure(
                        ExitCode.NOT_ALLOWED,
                        "%s belongs to user %s, who could not read files that root creates there.%n  Run the command as that user: sudo -u %s stoker certs ..."
                                .formatted(directory, owner, owner));
            }
        }

        private static Duration valid(Arguments arguments) {
            String text = arguments.text("--valid").orElse("1h");
            try {
                return Duration.ofMillis(Spans.millis(text));
            } catch (IllegalArgumentException wrong) {
                throw CliFailure.usage("--valid: " + wrong.getMessage());
            }
        }

        private static void list(Arguments arguments, Session session, Authority authority)
                throws IOException {
            Trust trust = authority.trust();
            List<Json> items = new ArrayList<>();
            for (X509Certificate one : trust.authorities()) {
                items.add(item("authority", "", one, items.isEmpty() ? "counts" : "retiring"));
            }
            List<X509Certificate> issued = new ArrayList<>(authority.issued());
            issued.sort(Comparator.comparing(one -> Holder.of(one).orElseThrow()));
            for (X509Certificate one : issued) {
                Holder holder = Holder.of(one).orElseThrow();
                items.add(item(holder.kind().word(), holder.name(), one, standing(trust, one)));
            }
            OutputFormat format = Listing.format(arguments);
            boolean table = format == OutputFormat.TABLE || format == OutputFormat.WIDE;
            var listing =
                    new Listing<Json>(
                            "certificate",
                            one -> one.at("name").text(),
                            List.of(
                                    left("KIND", one -> one.at("kind").text()),
                                    left("NAME", one -> one.at("name").text()),
                                    left("STATUS", one -> statusCell(one, table)),
                                    left("UNTIL", one -> one.at("until").text()),
                                    left("SHA-256", (Json one) -> one.at("sha256").text())
                                            .onlyWide()));
            List<Json> named = listing.named(arguments, items);
            listing.print(session, format, new Json.Arr(named), named);
        }

        /// Scripts read `counts` in JSON and CSV, so only tables say `valid`.
        private static String statusCell(Json item, boolean table) {
            String status = item.at("status").text();
            return table && status.equals("counts") ? "valid" : status;
        }

        private static String standing(Trust trust, X509Certificate certificate) {
            try {
                trust.check(certificate, Instant.now());
                return "counts";
            } catch (UntrustedException over) {
                return over.refusal().word();
            }
        }

        private static Json item(
                String kind, String name, X509Certificate certificate, String status)
                throws IOException {
            try {
                Map<String, Json> members = new LinkedHashMap<>();
                members.put("kind", Json.of(kind));
                members.put("name", Json.of(name));
                members.put("status", Json.of(status));
                members.put("until", Json.of(certificate.getNotAfter().toInstant().toString()));
                members.put(
                        "sha256",
                        Json.of(HexFormat.of().formatHex(Authority.fingerprint(certificate))));
                return new Json.Obj(members);
            } catch (GeneralSecurityException never) {
                throw new IOException(never);
            }
        }
    }
}
