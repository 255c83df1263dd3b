package io.stoker.cli.verb.service;

import io.stoker.api.service.InferenceService;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import io.stoker.client.Services;
import java.util.List;
import java.util.function.BiFunction;
import picocli.CommandLine.Model.CommandSpec;

/// The verbs of `stoker service` that restart a service and steer its canary.
final class RolloutVerbs {
    private RolloutVerbs() {}

    static Verb restart() {
        return action(
                "restart",
                "Replace all replicas one after the other, as for new weights or a changed secret.",
                "restarts as",
                Services::restart);
    }

    static Verb promote() {
        return action(
                "promote",
                "Roll the canary's revision out to all replicas.",
                "rolls out",
                Services::promote);
    }

    static Verb abort() {
        return action(
                "abort",
                "End a canary or rollout, and return to the stable revision.",
                "returns to",
                Services::abort);
    }

    static Verb canary() {
        return Verb.of(
                "canary",
                "Set the share of requests that the new revision gets.",
                List.of(
                        "stoker submit chat.yaml --canary 5   # starts a canary",
                        "stoker service canary chat 25"),
                spec -> {
                    Options.words(spec, "SERVICE PERCENT", "Service name, and 1 to 99.");
                    Options.outputAndServer(spec);
                },
                RolloutVerbs::setWeight);
    }

    static Verb handOver() {
        return Verb.of(
                "hand-over",
                "Give a service to another user, with its folder and inputs. For administrators.",
                List.of("stoker service hand-over chat bob"),
                spec -> {
                    Options.words(spec, "SERVICE USER", "Service name, and its new owner.");
                    declareWait(spec);
                    Options.outputAndServer(spec);
                },
                RolloutVerbs::changeOwner);
    }

    private static int changeOwner(Arguments arguments, Session session) {
        List<String> words = arguments.positionals();
        if (words.size() != 2) {
            throw CliFailure.usage(
                    "expected a service and a user, such as `chat bob`, found `%s`"
                            .formatted(String.join(" ", words)));
        }
        String name = words.getFirst().replaceFirst("^service/", "");
        Reply<InferenceService> reply =
                Servers.client(arguments, session).services().handOver(name, words.getLast());
        print(arguments, session, "belongs to " + words.getLast() + ", and rolls out", reply);
        reply.json().at("warnings").items().forEach(one -> session.say("warning: " + one.text()));
        return awaitIfAsked(name, arguments, session);
    }

    private static int setWeight(Arguments arguments, Session session) {
        List<String> words = arguments.positionals();
        if (words.size() != 2 || !words.getLast().matches("[1-9]\\d?%?")) {
            throw CliFailure.usage(
                    "expected a service and 1 to 99 percent, such as `chat 25`, found `%s`; `promote` and `abort` end a canary"
                            .formatted(String.join(" ", words)));
        }
        int percent = Integer.parseInt(words.getLast().replace("%", ""));
        String name = words.getFirst().replaceFirst("^service/", "");
        return print(
                arguments,
                session,
                "sends " + percent + "% of its requests to",
                Servers.client(arguments, session).services().canary(name, percent));
    }

    private static Verb action(
            String name,
            String summary,
            String result,
            BiFunction<Services, String, Reply<InferenceService>> call) {
        return Verb.of(
                name,
                summary,
                List.of("stoker service " + name + " chat"),
                spec -> {
                    ServiceVerb.oneService(spec);
                    declareWait(spec);
                },
                (arguments, session) -> {
                    var client = Servers.client(arguments, session);
                    String service = ServiceVerb.name(arguments);
                    print(arguments, session, result, call.apply(client.services(), service));
                    return awaitIfAsked(service, arguments, session);
                });
    }

    static void declareWait(CommandSpec spec) {
        Options.flag(spec, "Wait until the rollout is complete.", "-W", "--wait");
    }

    static int awaitIfAsked(String service, Arguments arguments, Session session) {
        session.out().flush();
        return arguments.has("-W")
                ? ServiceText.await(service, Long.MAX_VALUE, arguments, session)
                : ExitCode.OK;
    }

    private static int print(
            Arguments arguments, Session session, String result, Reply<InferenceService> reply) {
        InferenceService service = reply.value();
        return ServiceVerb.print(
                arguments,
                session,
                reply,
                () ->
                        session.out()
                                .printf(
                                        "service %s %s revision %d%n",
                                        service.metadata().name(),
                                        result,
                                        service.status().revision()));
    }
}
