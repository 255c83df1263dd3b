package io.stoker.cli.verb.service;

import io.stoker.api.service.InferenceService;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.UseText;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.WaitNotes;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// A service and its rollout, for people.
final class ServiceText {
    private static final long POLL_MILLIS = 300;

    private ServiceText() {}

    static String scaling(InferenceService service) {
        InferenceService.Scaling rules = service.spec().replicas();
        return rules.min() == rules.max()
                ? "fixed at " + rules.min()
                : "%d to %d at %s %s"
                        .formatted(
                                rules.min(),
                                rules.max(),
                                Objects.requireNonNullElse(rules.engineMetric(), rules.metric()),
                                BigDecimal.valueOf(Math.round(rules.target() * 1_000), 3)
                                        .stripTrailingZeros()
                                        .toPlainString());
    }

    static void print(Session session, InferenceService service, List<String> calls) {
        InferenceService.Status status = service.status();
        var out = session.out();
        out.printf(
                "Service %s: %s, %d of %d replicas ready, revision %d%n",
                service.metadata().name(),
                status.state(),
                status.ready(),
                status.desired(),
                status.revision());
        if (!status.message().isEmpty()) {
            out.printf("  %s%n", status.message());
        }
        if (status.retryAt() != null) {
            out.printf("  backing off until %s%n", status.retryAt());
        }
        printCanary(session, status);
        out.printf("Scaling    %s%n", scaling(service));
        printLoad(session, service);
        out.printf(
                "Route      /s/%s/, or /v1/ with the model %s; %s%n",
                service.metadata().name(),
                String.join(
                        ", ",
                        Objects.requireNonNullElse(
                                status.models(), service.spec().route().models())),
                service.spec().route().balance());
        calls.forEach(out::println);
        out.printf("Queue      %s, user %s%n", service.spec().job().queue(), user(service));
        out.printf(
                "Revisions  %s%n",
                status.revisions().stream()
                        .map(one -> one.number() + (one.stable() ? " (stable)" : ""))
                        .collect(Collectors.joining(", ")));
        if (status.recommendation() != null) {
            out.printf("Request    %s%n", UseText.recommended(status.recommendation()));
        }
        printReplicas(session, status);
    }

    private static void printReplicas(Session session, InferenceService.Status status) {
        var out = session.out();
        if (!status.replicas().isEmpty()) {
            out.printf("%nReplicas%n");
        }
        for (InferenceService.Replica one : status.replicas()) {
            out.println(
                    "  job %-6d %-9s revision %d  %s  %s  %s"
                            .formatted(
                                    one.job(),
                                    one.phase(),
                                    one.revision(),
                                    Objects.toString(one.node(), "-"),
                                    Objects.toString(one.address(), "-"),
                                    one.message())
                            .stripTrailing());
        }
        if (!status.decisions().isEmpty()) {
            out.printf("%nScaling decisions%n");
        }
        status.decisions()
                .forEach(one ->
                        out.printf(
                                "  %s  %d -> %d  %s: %s%n",
                                one.at(), one.from(), one.to(), one.trigger(), one.reason()));
    }

    private static String user(InferenceService service) {
        String user = service.spec().job().user();
        String owner = service.status().owner();
        return owner == null || owner.equals(user)
                ? user
                : owner + "; the newest revision runs as " + user;
    }

    private static void printCanary(Session session, InferenceService.Status status) {
        if (status.canary() instanceof InferenceService.Canary canary) {
            session.out()
                    .printf(
                            "Canary     revision %d gets %d%%: %d errors in %d requests; revision %d: %d in %d%n",
                            canary.revision(),
                            canary.percent(),
                            canary.errors(),
                            canary.requests(),
                            canary.stableRevision(),
                            canary.stableErrors(),
                            canary.stableRequests());
        }
    }

    private static void printLoad(Session session, InferenceService service) {
        InferenceService.Autoscaling now = service.status().autoscaling();
        if (now == null) {
            session.out()
                    .println(
                            "Load       unknown: no gateway is reporting, so the replica count is unchanged");
            return;
        }
        session.out()
                .printf(
                        Locale.ROOT,
                        "Load       %s %.2f%s%nForecast   %s: %s%n",
                        service.spec().replicas().metric(),
                        now.load(),
                        service.spec().job().realm().equals("simulated") ? " (simulated)" : "",
                        now.forecast() ? "on, minimum replicas " + now.floor() : "off",
                        now.forecastReason());
    }

    /// {@return the exit code, once the rollout is complete or stopped, or the time is over}
    static int await(String name, long timeoutMillis, Arguments arguments, Session session) {
        StokerClient client = Servers.client(arguments, session);
        long began = System.nanoTime();
        Reconnect reconnect =
                new Reconnect(
                        client,
                        session::say,
                        () ->
                                Duration.ofMillis(timeoutMillis)
                                        .minusNanos(System.nanoTime() - began));
        String shown = "";
        var notes = new WaitNotes(session);
        while (true) {
            Reply<InferenceService> reply = reconnect.read(() -> client.services().get(name));
            InferenceService.Status status = reply.value().status();
            if (status.rolloutError() != null) {
                throw new CliFailure(
                        ExitCode.FAILURE, "service %s: %s".formatted(name, status.rolloutError()));
            }
            String line =
                    "service %s: %s, %d of %d replicas ready"
                            .formatted(name, status.state(), status.ready(), status.desired());
            if (!line.equals(shown)) {
                session.say(line);
                shown = line;
            }
            if (List.of("READY", "IDLE", "CANARY").contains(status.state())) {
                if (status.canary() instanceof InferenceService.Canary canary) {
                    session.say(
                            "Revision %d gets %d%% of the requests. Next: stoker service promote %s, or abort"
                                    .formatted(canary.revision(), canary.percent(), name));
                }
                Listing.printFinal(arguments, session, reply.json());
                return ExitCode.OK;
            }
            String why = Cells.text(status.message());
            if (!why.isEmpty()) {
                notes.note(why.replaceAll("\\d", ""), 0, "  " + why);
            }
            if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) >= timeoutMillis) {
                throw new CliFailure(
                        ExitCode.FAILURE,
                        "service %s is not ready after --timeout: %s"
                                .formatted(name, status.message()));
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return ExitCode.FAILURE;
            }
        }
    }
}
