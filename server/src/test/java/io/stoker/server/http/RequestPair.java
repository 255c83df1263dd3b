package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.VersionName;
import io.stoker.model.access.IssuerUser;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.command.IssuerUserCommand;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.FaultReport;
import io.stoker.model.result.Provenance;
import io.stoker.server.http.TestServer.Got;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// Two requests about one resource, from `request-pairs.txt`.
record RequestPair(List<String> setUp, String first, String second, String read) {
    static List<RequestPair> all() throws IOException {
        List<RequestPair> pairs = new ArrayList<>();
        for (String block :
                Files.readString(Path.of("src/test/resources/request-pairs.txt")).split("\n\n")) {
            List<String> lines = block.lines().filter(line -> !line.startsWith("#")).toList();
            List<String> plain = lines.stream().filter(line -> !line.contains(" || ")).toList();
            lines.stream()
                    .filter(line -> line.contains(" || "))
                    .map(line -> line.split(" \\|\\| "))
                    .forEach(two ->
                            pairs.add(
                                    new RequestPair(
                                            plain.subList(0, plain.size() - 1),
                                            two[0],
                                            two[1],
                                            plain.getLast())));
        }
        return pairs;
    }

    @Override
    public String toString() {
        return first + " || " + second;
    }

    /// A fresh copy of the pair's resources.
    static final class Copy {
        private static final AtomicInteger COUNT = new AtomicInteger(1_000);

        private final String name = "x" + COUNT.incrementAndGet();
        private final RequestPair pair;
        private final Door door;
        private final Map<String, String> tokens;
        private String id = "no id";

        Copy(RequestPair pair, Door door, Map<String, String> tokens) {
            this.pair = pair;
            this.door = door;
            this.tokens = tokens;
            pair.setUp().forEach(this::prepare);
        }

        private void prepare(String line) {
            TestCluster cluster = door.server.cluster;
            switch (line) {
                case "node" -> id = "" + cluster.join(name, Realm.REAL, 2);
                case "silence" ->
                        cluster.ask(at -> new Command.SuspectNode(at, Integer.parseInt(id)));
                case "fault" -> {
                    var fault = new FaultReport(FaultKind.GPU_SLOW, 0, true, "");
                    cluster.ask(at -> new Command.ReportFault(at, Integer.parseInt(id), fault));
                    id = "" + List.copyOf(cluster.controller().views().faults()).getLast().id();
                }
                case "result" -> {
                    var from =
                            new Provenance(
                                    1, "train", "default", 0, 1, 1, "", "", false, List.of(),
                                    List.of());
                    cluster.ask(at ->
                            new NamedResultCommand.SaveResult(
                                    at, new VersionName("root", name, 0), from));
                }
                case "sign-in" ->
                        cluster.ask(at ->
                                new IssuerUserCommand.LinkIssuerUser(
                                        at,
                                        new IssuerUser(name, "https://login.example.org", name)));
                default -> {
                    Got got = send(line);
                    assertThat(got.status()).as("%s: %s", line, got.body()).isLessThan(300);
                    id = got.json().at("/metadata/id").asText(got.json().path("id").asText(id));
                }
            }
        }

        Got send(String line, String... headers) {
            String user = line.matches("\\w+: .*") ? line.split(":")[0] : "root";
            String[] words =
                    line.replaceFirst("^\\w+: ", "")
                            .replace("NAME", name)
                            .replace("ID", id)
                            .replace('\'', '"')
                            .split(" ", 3);
            String[] all =
                    Stream.concat(
                                    Stream.of(headers),
                                    Stream.of("Authorization", "Bearer " + tokens.get(user)))
                            .toArray(String[]::new);
            return door.server.send(
                    words[0], "/api/v1/" + words[1], words.length > 2 ? words[2] : "", all);
        }

        Got read() {
            return send(pair.read().split(" => ")[0]);
        }

        /// {@return both statuses, and the resource afterwards}
        String outcome(Got first, Got second) {
            Got after = read();
            String[] pointers = pair.read().split(" => ")[1].split(" ");
            return "%d %d %d %s"
                    .formatted(
                            first.status(),
                            second.status(),
                            after.status(),
                            Stream.of(pointers).map(after.json()::at).toList())
                    .replace(name, "NAME");
        }
    }
}
