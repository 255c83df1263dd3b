package io.stoker.cli.verb;

import io.stoker.api.explain.WaitReason;
import io.stoker.api.table.CellText;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.client.Reply;
import io.stoker.client.Submission;
import io.stoker.client.clusters.Choice;
import io.stoker.client.clusters.Offer;
import io.stoker.client.clusters.UnknownOutcomeException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/// `--cluster any`: chooses the cluster where a job would start first, and says why.
final class AnyCluster {
    private AnyCluster() {}

    /// {@return the choice, which has a cluster; empty without `--cluster any`}
    static Optional<Choice> choose(Arguments arguments, Session session, Supplier<Submission> job) {
        return ClusterOption.several("any", arguments, session)
                .map(clusters -> {
                    if (arguments.has("--idempotency-key")) {
                        throw CliFailure.usage(
                                "--idempotency-key: a key is valid in one cluster only, and --cluster any may choose another next time; name the cluster");
                    }
                    Choice choice = clusters.choose(job.get(), ClusterOption.timeout(arguments));
                    // Throws when no cluster takes the job.
                    choice.client();
                    explain(choice, session);
                    return choice;
                });
    }

    private static void explain(Choice choice, Session session) {
        String chosen = choice.cluster().orElseThrow();
        Map<String, Offer> others = new LinkedHashMap<>(choice.offers().values());
        session.say(
                "Chose cluster %s: the job %s."
                        .formatted(chosen, outlook(Objects.requireNonNull(others.remove(chosen)))));
        others.forEach((name, offer) ->
                session.say("  on cluster %s it %s".formatted(name, outlook(offer))));
        choice.offers()
                .failures()
                .forEach((name, failed) -> session.say("  " + ClusterOption.failure(name, failed)));
    }

    private static String outlook(Offer offer) {
        if (offer.estimate().startsNow()) {
            return "would start now";
        }
        WaitReason reason = offer.estimate().primary();
        return offer.delay()
                        .map(delay -> "would start in about " + CellText.age(delay.toSeconds()))
                        .orElse("has no expected start")
                + (reason == null ? "" : " (" + reason.message() + ")");
    }

    /// Submits to the chosen cluster.
    ///
    /// @param repeatable whether the verb takes `--idempotency-key`
    static Reply<? extends Record> submit(Choice choice, Submission job, boolean repeatable) {
        try {
            return choice.submit(job);
        } catch (UnknownOutcomeException unknown) {
            String look =
                    "\n  Check with `stoker jobs -a --cluster %s` before you submit it again."
                            .formatted(unknown.cluster());
            String repeat =
                    "\n  Or repeat this command with `--cluster %s --idempotency-key %s`, which cannot create a duplicate."
                            .formatted(unknown.cluster(), unknown.key());
            throw new CliFailure(
                    ExitCode.UNREACHABLE, unknown.getMessage() + look + (repeatable ? repeat : ""));
        }
    }
}
