package io.stoker.cli.verb.cluster;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.policy.NewReservation;
import io.stoker.api.policy.Reservation;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.ListVerb;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.job.JobRequest;
import io.stoker.client.Reply;
import io.stoker.model.text.Plural;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `stoker reservation`: nodes kept for a time.
public final class ReservationVerb {

    private ReservationVerb() {}

    public static Verb verb() {
        return Verb.group(
                "reservation",
                Verb.Group.NODES,
                "Reserve nodes for users, queues or maintenance.",
                List.of(
                        "stoker reservation create demo --gpus 16 --start +2h --duration 1h --users ada",
                        "stoker reservation create fans --maintenance --rack r7 --start 22:00 --duration 4h",
                        "stoker reservation list",
                        "stoker submit job.yaml --reservation demo"),
                ReservationVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(
                createVerb(),
                new ListVerb<>(
                        "list",
                        "List reservations and maintenance windows.",
                        List.of("stoker reservation list", "stoker reservation list -o json"),
                        (client, filters, max) -> client.reservations().list(filters, max),
                        _ -> listing()),
                showVerb(),
                deleteVerb());
    }

    /// {@return one line, such as `demo begins at 2026-01-05T06:00:00Z on 2 nodes (16 GPUs)`}
    static String line(Reservation reservation) {
        Reservation.Status status = reservation.status();
        return "%s %s %s%s on %s (%s)"
                .formatted(
                        reservation.metadata().name(),
                        status.open() ? "has been active since" : "begins at",
                        status.startAt(),
                        status.endAt() == null ? "" : ", ends at " + status.endAt(),
                        Plural.of(status.nodes().size(), "node"),
                        Plural.of(status.gpus(), "GPU"));
    }

    private static Verb createVerb() {
        return Verb.of(
                "create",
                "Reserve nodes, a block, a rack or a number of GPUs.",
                List.of(
                        "stoker reservation create demo --gpus 16 --start +2h --duration 1h",
                        "stoker reservation create weekly --block b1 --cron \"0 22 * * 6\" --duration 4h --maintenance"),
                spec -> {
                    Options.words(
                            spec, "NAME", "Reservation name, which jobs pass to --reservation.");
                    Options.flag(
                            spec, "Maintenance window: no jobs run on the nodes.", "--maintenance");
                    Options.text(spec, "TIME", "When it begins (default: now).", "--start");
                    Options.text(
                            spec, "SPAN", "How long it lasts (default: no end).", "--duration");
                    Options.text(
                            spec, "RULE", "Repeat on this cron schedule (five fields).", "--cron");
                    Options.text(
                            spec,
                            "ZONE",
                            "Time zone of the cron schedule (default: this machine's).",
                            "--zone");
                    Options.text(
                            spec,
                            "NAMES",
                            "Names of nodes, or of single GPUs such as n1:0 or n1:2-3, with commas.",
                            "--nodes");
                    Options.text(spec, "NAME", "All nodes of a block.", "--block");
                    Options.text(spec, "NAME", "All nodes of a rack.", "--rack");
                    Options.text(
                            spec,
                            "COUNT",
                            "Reserve whole nodes with this many GPUs in total.",
                            "--gpus");
                    Options.text(spec, "NAMES", "Queues that may use it, with commas.", "--queues");
                    Options.text(spec, "NAMES", "Users who may use it, with commas.", "--users");
                    Options.text(spec, "TEXT", "Description of the reservation.", "--note");
                    Options.outputAndServer(spec);
                },
                ReservationVerb::create);
    }

    private static int create(Arguments arguments, Session session) {
        NewReservation request =
                new NewReservation(
                        arguments.only("reservation"),
                        arguments.has("--maintenance") ? "maintenance" : null,
                        arguments
                                .text("--start")
                                .map(start -> JobRequest.time("--start", start))
                                .orElse(null),
                        arguments.textOrNull("--duration"),
                        arguments.textOrNull("--cron"),
                        arguments.textOrNull("--zone"),
                        words(arguments, "--nodes"),
                        arguments.textOrNull("--block"),
                        arguments.textOrNull("--rack"),
                        arguments.text("--gpus").map(ReservationVerb::gpus).orElse(null),
                        words(arguments, "--queues"),
                        words(arguments, "--users"),
                        arguments.textOrNull("--note"));
        Reply<Reservation> made = Servers.client(arguments, session).reservations().create(request);
        Listing.report(arguments, session, made.json(), "reservation " + line(made.value()));
        return ExitCode.OK;
    }

    private static @Nullable List<String> words(Arguments arguments, String option) {
        return arguments
                .text(option)
                .map(text -> Arrays.stream(text.split(",")).map(String::strip).toList())
                .orElse(null);
    }

    private static int gpus(String count) {
        try {
            return Integer.parseInt(count);
        } catch (NumberFormatException notANumber) {
            throw CliFailure.usage("--gpus: expected a whole number, found " + count);
        }
    }

    private static Verb showVerb() {
        return Verb.of(
                "show",
                "Show one reservation: its time, its nodes and who may use it.",
                List.of("stoker reservation show demo", "stoker reservation show demo -o yaml"),
                spec -> {
                    Options.words(spec, "NAME", "Reservation name.");
                    Options.outputAndServer(spec);
                },
                ReservationVerb::show);
    }

    private static int show(Arguments arguments, Session session) {
        String name = arguments.only("reservation").replaceFirst("^reservation/", "");
        Reply<Reservation> reply = Servers.client(arguments, session).reservations().get(name);
        if (!Listing.format(arguments).forPeople()) {
            listing().print(session, Listing.format(arguments), reply);
            return ExitCode.OK;
        }
        Reservation.Spec spec = reply.value().spec();
        session.out().println(spec.kind() + " " + line(reply.value()));
        names(session, "nodes", reply.value().status().nodes());
        names(session, "queues", spec.queues());
        names(session, "users", spec.users());
        if (spec.cron() != null) {
            session.out().println("recurs: " + spec.cron() + "  " + spec.zone());
        }
        return ExitCode.OK;
    }

    private static void names(Session session, String what, List<String> names) {
        if (!names.isEmpty()) {
            session.out().println(what + ": " + String.join(", ", names));
        }
    }

    private static Verb deleteVerb() {
        return Verb.of(
                "delete",
                "Delete reservations; their running jobs continue.",
                List.of("stoker reservation delete demo"),
                spec -> {
                    Options.words(spec, "NAME...", "Names of reservations.");
                    Options.outputAndServer(spec);
                },
                ReservationVerb::delete);
    }

    private static int delete(Arguments arguments, Session session) {
        for (String name :
                arguments.names(
                        "reservation",
                        "expected the name of a reservation; `stoker reservation list` lists them")) {
            Listing.report(
                    arguments,
                    session,
                    Servers.client(arguments, session).reservations().delete(name).json(),
                    "reservation %s deleted".formatted(name));
        }
        return ExitCode.OK;
    }

    private static Listing<Reservation> listing() {
        return new Listing<>(
                "reservation",
                one -> one.metadata().name(),
                List.of(
                        left("RESERVATION", one -> one.metadata().name()),
                        left("KIND", one -> one.spec().kind()),
                        left("STATE", one -> one.status().open() ? "open" : "coming"),
                        left("START", one -> one.status().startAt()),
                        left("END", one -> one.status().endAt()),
                        right("NODES", one -> one.status().nodes().size()),
                        right("GPUS", one -> one.status().gpus()),
                        left("CRON", (Reservation one) -> one.spec().cron()).onlyWide(),
                        left("NOTE", (Reservation one) -> one.spec().note()).onlyWide()));
    }
}
