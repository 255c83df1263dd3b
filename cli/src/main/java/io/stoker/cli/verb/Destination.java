package io.stoker.cli.verb;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.Session;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.client.Submission;
import io.stoker.client.clusters.Choice;
import java.util.Optional;
import java.util.function.Supplier;

/// The cluster that gets a job.
///
/// @param name when the user named it or `--cluster any` chose it
/// @param choice for `--cluster any`
/// @param repeatable whether the verb takes `--idempotency-key`
public record Destination(
        StokerClient client, Optional<String> name, Optional<Choice> choice, boolean repeatable) {
    public Destination(StokerClient client) {
        this(client, Optional.empty(), Optional.empty(), false);
    }

    /// {@return the cluster of the command line}
    ///
    /// @param job is asked for only by `--cluster any`
    public static Destination of(
            Arguments arguments, Session session, Supplier<Submission> job, boolean repeatable) {
        Optional<Choice> choice = AnyCluster.choose(arguments, session, job);
        return choice.isPresent()
                ? new Destination(choice.get().client(), choice.get().cluster(), choice, repeatable)
                : new Destination(
                        Servers.client(arguments, session),
                        ClusterOption.value(arguments, session),
                        choice,
                        repeatable);
    }

    public Reply<? extends Record> submit(Submission job) {
        return choice.isPresent()
                ? AnyCluster.submit(choice.get(), job, repeatable)
                : client.jobs().submit(job);
    }

    /// {@return what a suggested command needs to reach the same cluster}
    public String flag() {
        return name.map(cluster -> " --cluster " + cluster).orElse("");
    }
}
