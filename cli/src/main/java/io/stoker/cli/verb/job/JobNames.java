package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.ReplicaTemplate;
import java.util.Optional;

/// Finds the job that an id or a name stands for.
final class JobNames {
    static final String HELP = "A job's id, or a name for your newest job of that name";

    /// The server's match ignores letter case, so its first result may be another name.
    private static final int MAX_CANDIDATES = 100;

    private JobNames() {}

    /// {@return the job's id}
    static String require(StokerClient client, Session session, String word) {
        return find(client, session, word)
                .orElseThrow(() ->
                        new CliFailure(
                                ExitCode.NOT_FOUND,
                                "you have no job named %s; `stoker jobs --all` lists the jobs"
                                        .formatted(word)));
    }

    /// {@return the job's id} An id wins over a name.
    static Optional<String> find(StokerClient client, Session session, String word) {
        String name = word.replaceFirst("^job/", "");
        if (name.matches("\\d+(_\\d+)?") || exists(() -> client.jobs().get(name))) {
            return Optional.of(name);
        }
        String user = Cells.text(client.identity().value().user());
        Query own =
                Query.NONE
                        .with("user", user.isEmpty() ? session.user() : user)
                        .with("withoutTasks", "true");
        // A selector cannot quote its own punctuation.
        Query named =
                name.matches("[^,!=]+")
                        ? own.with("fieldSelector", "metadata.name=" + name)
                        : own.with("q", name);
        return client.jobs().list(named, MAX_CANDIDATES).values().stream()
                .map(Job::metadata)
                .filter(job -> job.name().equals(name))
                .filter(job -> !name.equals(job.labels().get(ReplicaTemplate.SERVICE)))
                .map(job -> Long.toString(job.id()))
                .findFirst();
    }

    /// {@return whether the server knows the name that `read` asks for}
    static boolean exists(Runnable read) {
        try {
            read.run();
            return true;
        } catch (ClientException failure) {
            if (failure.kind() == ClientException.Kind.NOT_FOUND
                    || failure.kind() == ClientException.Kind.INVALID) {
                return false;
            }
            throw failure;
        }
    }
}
