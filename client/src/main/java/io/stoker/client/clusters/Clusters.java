package io.stoker.client.clusters;

import io.stoker.client.StokerClient;
import io.stoker.client.Submission;
import io.stoker.client.wire.ClientException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/// Clients of several clusters, by name. The clusters know nothing of each other.
///
/// ```
/// Clusters clusters = Clusters.of(Map.of("east", east, "west", west));
/// Submission file = new Submission("run: ./train");
/// Reply<Job> job = clusters.choose(file, Duration.ofSeconds(15)).submit(file);
/// ```
public final class Clusters {
    private final Map<String, Supplier<StokerClient>> clients;

    /// Each call gets a new client, because a call that timed out may still use its own.
    Clusters(Map<String, Supplier<StokerClient>> clients) {
        this.clients = clients;
    }

    /// {@return these clusters; the map's order breaks ties}
    public static Clusters of(Map<String, StokerClient> named) {
        Map<String, Supplier<StokerClient>> clients = new LinkedHashMap<>();
        named.forEach((name, client) ->
                clients.put(name, () -> new StokerClient(client.connection().copy())));
        return new Clusters(clients);
    }

    /// {@return a client of one cluster}
    public StokerClient get(String name) {
        Supplier<StokerClient> client = clients.get(name);
        if (client == null) {
            throw new IllegalArgumentException(
                    "cluster: expected one of %s, found %s".formatted(clients.keySet(), name));
        }
        return client.get();
    }

    /// What the clusters answered. Each is in one of the two maps, which keep the clusters' order.
    public record Answers<T>(Map<String, T> values, Map<String, ClientException> failures) {}

    /// Makes a call to all clusters in parallel.
    ///
    /// @param timeout for all of them together
    /// @param call should only read: after the timeout it may still reach its cluster
    public <T> Answers<T> each(Duration timeout, Function<StokerClient, T> call) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Map<String, FutureTask<T>> tasks = new LinkedHashMap<>();
        clients.forEach((name, client) -> {
            FutureTask<T> task = new FutureTask<>(() -> call.apply(client.get()));
            tasks.put(name, task);
            // An interrupt closes the socket of a virtual thread.
            Thread.ofVirtual().name("cluster-" + name).start(task);
        });
        Answers<T> answers = new Answers<>(new LinkedHashMap<>(), new LinkedHashMap<>());
        try {
            for (Map.Entry<String, FutureTask<T>> task : tasks.entrySet()) {
                String name = task.getKey();
                try {
                    answers.values()
                            .put(
                                    name,
                                    task.getValue()
                                            .get(
                                                    deadline - System.nanoTime(),
                                                    TimeUnit.NANOSECONDS));
                } catch (TimeoutException late) {
                    answers.failures()
                            .put(
                                    name,
                                    new ClientException(
                                            ClientException.Kind.UNAVAILABLE,
                                            "no answer within %d ms"
                                                    .formatted(timeout.toMillis())));
                } catch (ExecutionException failed) {
                    answers.failures().put(name, failure(failed));
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new ClientException(ClientException.Kind.FAILED, "interrupted");
        } finally {
            tasks.values().forEach(task -> task.cancel(true));
        }
        return answers;
    }

    private static ClientException failure(ExecutionException failed) {
        return switch (failed.getCause()) {
            case ClientException known -> known;
            case Error fatal -> throw fatal;
            // One cluster's unreadable reply must not hide the others.
            case null, default ->
                    new ClientException(
                            ClientException.Kind.FAILED, String.valueOf(failed.getCause()));
        };
    }

    /// Asks every cluster when it would start a job. Nothing is submitted.
    public Choice choose(Submission job, Duration timeout) {
        return new Choice(each(timeout, client -> Offer.ask(client, job)));
    }
}
