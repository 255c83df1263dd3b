package io.stoker.cli.verb;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.client.Items;
import io.stoker.client.StokerClient;
import io.stoker.client.clusters.Clusters;
import io.stoker.spec.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// `--cluster all`: the answers of all named clusters as one list.
public final class AllClusters<R> {
    private final Clusters.Answers<R> answers;
    private final Session session;

    private AllClusters(Clusters.Answers<R> answers, Session session) {
        this.answers = answers;
        this.session = session;
    }

    /// {@return the answers to a call; empty without `--cluster all`}
    public static <R> Optional<AllClusters<R>> ask(
            Arguments arguments, Session session, Function<StokerClient, R> call) {
        return ClusterOption.several("all", arguments, session)
                .map(clusters ->
                        new AllClusters<>(
                                clusters.each(ClusterOption.timeout(arguments), call), session));
    }

    /// Prints lists of resources.
    ///
    /// @return the exit code
    public static <T> int printItems(
            AllClusters<Items<T>> all, Listing<T> listing, OutputFormat format) {
        all.answers
                .values()
                .forEach((cluster, items) -> {
                    items.json()
                            .at("metadata.warning")
                            .words()
                            .filter(text -> !text.isEmpty())
                            .ifPresent(text ->
                                    all.session.say(
                                            "warning: cluster %s: %s".formatted(cluster, text)));
                    if (items.total() > items.values().size()) {
                        all.session.say(
                                "note: cluster %s: %d of %d are shown; raise --limit, or narrow the list"
                                        .formatted(cluster, items.values().size(), items.total()));
                    }
                });
        return all.print(listing, format, items -> items);
    }

    /// {@return the answers by cluster}
    public Map<String, R> values() {
        return answers.values();
    }

    private record Row<T>(String cluster, T value, Json json) {}

    /// Prints each cluster's rows, and names the clusters that failed.
    ///
    /// @return the exit code of the first failure, or 0
    public <T> int print(Listing<T> listing, OutputFormat format, Function<R, Items<T>> items) {
        List<Row<T>> rows = new ArrayList<>();
        answers.values()
                .forEach((cluster, answer) -> {
                    Items<T> own = items.apply(answer);
                    List<Json> json = own.json().at("items").items();
                    for (int i = 0; i < own.values().size(); i++) {
                        rows.add(
                                new Row<>(
                                        cluster,
                                        own.values().get(i),
                                        withCluster(cluster, json.get(i))));
                    }
                });
        List<Json> lines = rows.stream().map(Row::json).toList();
        withColumn(listing).print(session, format, document(lines), rows, lines);
        session.out().flush();
        answers.failures()
                .forEach((cluster, failed) ->
                        session.say(
                                session.errInk().red("error: ")
                                        + ClusterOption.failure(cluster, failed)));
        return answers.failures().values().stream()
                .map(failed -> CliFailure.of(failed).exitCode())
                .findFirst()
                .orElse(ExitCode.OK);
    }

    /// {@return a JSON object with the field `cluster` first}
    public static Json withCluster(String cluster, Json object) {
        Map<String, Json> fields = new LinkedHashMap<>();
        fields.put("cluster", Json.of(cluster));
        object.fields().forEach(fields::putIfAbsent);
        return new Json.Obj(fields);
    }

    private Json document(List<Json> items) {
        List<Json> failures = new ArrayList<>();
        answers.failures()
                .forEach((cluster, failed) ->
                        failures.add(
                                withCluster(
                                        cluster,
                                        new Json.Obj(
                                                Map.of(
                                                        "message",
                                                        Json.of(
                                                                String.valueOf(
                                                                        failed.getMessage())))))));
        Map<String, Json> fields = new LinkedHashMap<>();
        fields.put("failures", new Json.Arr(failures));
        fields.put("items", new Json.Arr(items));
        return new Json.Obj(fields);
    }

    private static <T> Listing<Row<T>> withColumn(Listing<T> listing) {
        List<Listing.Column<Row<T>>> columns = new ArrayList<>();
        columns.add(Listing.Column.left("CLUSTER", Row::cluster));
        for (Listing.Column<T> column : listing.columns()) {
            columns.add(column.within(Row::value));
        }
        // A bare id, piped to `stoker cancel`, would hit a job of another cluster.
        return new Listing<>(
                listing.kind(),
                row -> row.cluster() + "/" + listing.name().apply(row.value()),
                columns);
    }
}
