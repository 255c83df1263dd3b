package io.stoker.cli.verb.service;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.service.InferenceService;
import io.stoker.api.service.ServiceEndpoint;
import io.stoker.api.service.ServiceScale;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.Spans;
import io.stoker.cli.verb.EachName;
import io.stoker.cli.verb.ListVerb;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import io.stoker.client.Services;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker services` and `stoker service`.
public final class ServiceVerb {
    private static final String NAME = "SERVICE";

    private ServiceVerb() {}

    public static Verb listVerb(String name) {
        return new ListVerb<>(
                name,
                Verb.Group.SERVICES,
                "List services and how many of their replicas are ready.",
                List.of("stoker services", "stoker services -o json"),
                (client, filters, max) -> client.services().list(filters, max),
                _ -> listing());
    }

    /// @param logs makes `service logs`
    public static Verb verb(Supplier<Verb> logs) {
        return Verb.group(
                "service",
                Verb.Group.SERVICES,
                "Show, scale, roll back and delete services.",
                List.of(
                        "stoker submit chat.yaml   # a file with `kind: Service` creates or updates one",
                        "stoker service chat",
                        "stoker service scale chat 4",
                        "stoker service rollback chat"),
                () -> verbs(logs.get()));
    }

    private static List<Verb> verbs(Verb logs) {
        return List.of(
                listVerb("list"),
                Verb.of(
                        "show",
                        "Show one service: its replicas and scaling decisions.",
                        List.of("stoker service chat", "stoker service show chat -o yaml"),
                        ServiceVerb::oneService,
                        ServiceVerb::show),
                logs,
                Verb.of(
                        "endpoints",
                        "List the addresses of the replicas that are ready.",
                        List.of("stoker service endpoints chat"),
                        ServiceVerb::oneService,
                        ServiceVerb::endpoints),
                Verb.of(
                        "wait",
                        "Wait until a service's rollout is complete or its canary is ready; fail if it is stopped.",
                        List.of("stoker service wait chat --timeout 10m"),
                        spec -> {
                            Options.words(spec, NAME, "Service name.");
                            Options.text(
                                    spec, "TIME", "Fail after this time; default 1h.", "--timeout");
                            Options.outputAndServer(spec);
                        },
                        ServiceVerb::await),
                Verb.of(
                        "scale",
                        "Fix the number of replicas, or set the bounds of autoscaling.",
                        List.of(
                                "stoker service scale chat 4",
                                "stoker service scale chat --min 0 --max 8"),
                        ServiceVerb::scaleOptions,
                        ServiceVerb::scale),
                rollbackVerb(),
                RolloutVerbs.restart(),
                RolloutVerbs.canary(),
                RolloutVerbs.promote(),
                RolloutVerbs.abort(),
                RolloutVerbs.handOver(),
                Verb.of(
                        "delete",
                        "Delete services; their replicas finish open requests first.",
                        List.of("stoker service delete chat"),
                        spec -> {
                            Options.words(spec, NAME + "...", "Names of services.");
                            Options.outputAndServer(spec);
                        },
                        ServiceVerb::delete));
    }

    private static Verb rollbackVerb() {
        return Verb.of(
                "rollback",
                "Roll an earlier revision out again.",
                List.of("stoker service rollback chat", "stoker service rollback chat --to 2"),
                spec -> {
                    Options.words(spec, NAME, "Service name.");
                    Options.text(spec, "REVISION", "Revision; default the previous one.", "--to");
                    RolloutVerbs.declareWait(spec);
                    Options.outputAndServer(spec);
                },
                ServiceVerb::rollback);
    }

    static void oneService(CommandSpec spec) {
        Options.words(spec, NAME, "Service name.");
        Options.outputAndServer(spec);
    }

    private static void scaleOptions(CommandSpec spec) {
        Options.words(spec, NAME + " [N]", "Service name, and a fixed number of replicas.");
        Options.text(spec, "N", "The same as N.", "--replicas");
        Options.text(spec, "N", "Minimum number of replicas.", "--min");
        Options.text(spec, "N", "Maximum number of replicas.", "--max");
        RolloutVerbs.declareWait(spec);
        Options.outputAndServer(spec);
    }

    static String name(Arguments arguments) {
        return arguments.only("service").replaceFirst("^service/", "");
    }

    private static int show(Arguments arguments, Session session) {
        Reply<InferenceService> reply =
                Servers.client(arguments, session).services().get(name(arguments));
        return print(
                arguments,
                session,
                reply,
                () ->
                        ServiceText.print(
                                session,
                                reply.value(),
                                new ServiceCalls(arguments, session).of(reply.value())));
    }

    private static int endpoints(Arguments arguments, Session session) {
        new Listing<ServiceEndpoint>(
                        "endpoint",
                        ServiceEndpoint::address,
                        List.of(
                                left("ADDRESS", ServiceEndpoint::address),
                                right("JOB", ServiceEndpoint::job),
                                left("NODE", ServiceEndpoint::node)))
                .print(
                        session,
                        Listing.format(arguments),
                        Servers.client(arguments, session).services().discover(name(arguments)));
        return ExitCode.OK;
    }

    private static int await(Arguments arguments, Session session) {
        long millis;
        try {
            millis = Spans.millis(arguments.text("--timeout").orElse("1h"));
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage("--timeout: " + wrong.getMessage());
        }
        return ServiceText.await(name(arguments), millis, arguments, session);
    }

    private static int scale(Arguments arguments, Session session) {
        List<String> words = arguments.positionals();
        Integer replicas = number(arguments, "--replicas");
        if (words.size() == 2 && replicas == null && words.getLast().matches("\\d{1,6}")) {
            replicas = Integer.valueOf(words.getLast());
        } else if (words.size() != 1) {
            throw CliFailure.usage(
                    "expected a service and a number of replicas, such as `chat 4`, found `%s`"
                            .formatted(String.join(" ", words)));
        }
        ServiceScale change =
                new ServiceScale(replicas, number(arguments, "--min"), number(arguments, "--max"));
        if ((replicas == null) == (change.min() == null && change.max() == null)) {
            throw CliFailure.usage("expected either a number of replicas, or --min and --max");
        }
        Reply<InferenceService> reply =
                Servers.client(arguments, session)
                        .services()
                        .scale(words.getFirst().replaceFirst("^service/", ""), change);
        InferenceService service = reply.value();
        print(
                arguments,
                session,
                reply,
                () ->
                        session.out()
                                .printf(
                                        "service %s scaled: %s, %d desired%n",
                                        service.metadata().name(),
                                        ServiceText.scaling(service),
                                        service.status().desired()));
        return RolloutVerbs.awaitIfAsked(service.metadata().name(), arguments, session);
    }

    private static @Nullable Integer number(Arguments arguments, String option) {
        return arguments
                .whole(option, option.equals("--to") ? 1 : 0, Integer.MAX_VALUE)
                .map(Long::intValue)
                .orElse(null);
    }

    private static int rollback(Arguments arguments, Session session) {
        Reply<InferenceService> reply =
                Servers.client(arguments, session)
                        .services()
                        .rollback(name(arguments), number(arguments, "--to"));
        print(
                arguments,
                session,
                reply,
                () ->
                        session.out()
                                .printf(
                                        "service %s rolls back to revision %d%n",
                                        name(arguments), reply.value().status().revision()));
        return RolloutVerbs.awaitIfAsked(name(arguments), arguments, session);
    }

    private static int delete(Arguments arguments, Session session) {
        Services services = Servers.client(arguments, session).services();
        return EachName.run(
                "service",
                arguments.names(
                        "service", "expected the name of a service; `stoker services` lists them"),
                session,
                name ->
                        Listing.report(
                                arguments,
                                session,
                                services.delete(name).json(),
                                "service %s deleted".formatted(name)));
    }

    /// Reports a submitted service, and waits for its rollout if asked to.
    public static int submitted(
            Arguments arguments, Session session, InferenceService service, Reply<?> reply) {
        String name = service.metadata().name();
        boolean dry = arguments.has("--dry-run");
        boolean waits = !dry && (arguments.has("-W") || arguments.has("-f"));
        if (waits && Listing.format(arguments).isDocument()) {
            session.say(
                    "Submitted service %s (revision %d)."
                            .formatted(name, service.status().revision()));
        } else if (!Listing.format(arguments).forPeople()) {
            listing().printOne(session, Listing.format(arguments), reply.json(), service);
        } else if (dry) {
            session.say("The service is valid. Nothing was submitted.");
        } else if (arguments.has("--parsable")) {
            session.out().println(name);
        } else {
            session.out()
                    .printf(
                            "%s service %s (revision %d). Watch it: stoker service show %2$s%n",
                            reply.status() == 201
                                    ? "Created"
                                    : Boolean.TRUE.equals(service.unchanged())
                                            ? "Nothing changed in"
                                            : "Updated",
                            name,
                            service.status().revision());
            session.out().flush();
            new ServiceCalls(arguments, session).of(service).forEach(session::say);
        }
        session.out().flush();
        return waits ? ServiceText.await(name, Long.MAX_VALUE, arguments, session) : ExitCode.OK;
    }

    static int print(
            Arguments arguments,
            Session session,
            Reply<InferenceService> reply,
            Runnable forPeople) {
        if (Listing.format(arguments).forPeople()) {
            forPeople.run();
        } else if (!arguments.has("-W") || !Listing.format(arguments).isDocument()) {
            listing().print(session, Listing.format(arguments), reply);
        }
        return ExitCode.OK;
    }

    private static Listing<InferenceService> listing() {
        return new Listing<>(
                "service",
                one -> one.metadata().name(),
                List.of(
                        left("SERVICE", one -> one.metadata().name()),
                                left("STATE", one -> one.status().state()),
                        right("READY", one -> one.status().ready() + "/" + one.status().desired()),
                                left("SCALING", ServiceText::scaling),
                        right("REVISION", one -> one.status().revision()),
                                left("QUEUE", one -> one.spec().job().queue()),
                        left(
                                                "USER",
                                                (InferenceService one) ->
                                                        Objects.requireNonNullElse(
                                                                one.status().owner(),
                                                                one.spec().job().user()))
                                        .onlyWide(),
                                left("MESSAGE", one -> one.status().message())));
    }
}
