package io.stoker.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.Alias;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Verb;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

class AliasTest {
    /// Each alias with the arguments that its verb needs, and the original command line.
    private static final List<String> PAIRS =
            List.of(
                    "job list -a = jobs -a",
                    "job show 12 = job 12",
                    "job delete 12 = cancel 12",
                    "decision list = decision",
                    "decision show 7.1 = decision 7.1",
                    "schedules = schedule list",
                    "results = result list",
                    "service set chat 4 = service scale chat 4",
                    "node list = nodes",
                    "node show n01 = node n01",
                    "node delete n01 = decommission n01",
                    "gpu list n01 = gpus n01",
                    "pool set gpu --max 4 = pool update gpu --max 4",
                    "queue update nlp --weight 3 = queue set nlp --weight 3",
                    "reservations = reservation list",
                    "policy list = policy",
                    "policy show = policy",
                    "policy set order=fair = policy order=fair",
                    "price show = price list",
                    "power show = power list",
                    "controller list = controllers",
                    "controller delete c3 = controllers remove c3",
                    "controllers list = controllers",
                    "controllers delete c3 = controllers remove c3",
                    "tokens = token list",
                    "certs show = certs list",
                    "audit list = audit show",
                    "config list = config show",
                    "faults --open = fault list --open",
                    "service chat = service show chat",
                    "queue nlp = queue show nlp",
                    "pool gpu = pool show gpu",
                    "schedule nightly = schedule show nightly",
                    "reservation demo = reservation show demo",
                    "user ada = user list ada",
                    "user show ada = user list ada",
                    "token 4f0c2a9e = token list 4f0c2a9e",
                    "key 4f0c2a9e = key list 4f0c2a9e",
                    "secret hf = secret list hf",
                    "price H100 = price list H100",
                    "power cluster = power list cluster",
                    "fault 7 = fault list 7",
                    "certs n02 = certs list n02",
                    "cluster east = clusters list east",
                    "controller c3 = controllers c3",
                    "gpu n01 = gpus n01");

    @TempDir private Path folder;
    private StubServer server;

    private record Outcome(Shell.Ran ran, List<String> requests) {}

    @BeforeEach
    void start() throws IOException {
        server = new StubServer();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @FieldSource("PAIRS")
    void aliasSendsAndPrintsWhatItsOriginalDoes(String pair) {
        String[] lines = pair.split(" = ", 2);

        Outcome original = run(lines[1]);

        assertThat(run(lines[0])).isEqualTo(original);
        assertThat(original.ran().err()).doesNotContain("--help");
        assertThat(run("help " + lines[0])).isEqualTo(run(lines[1] + " --help"));
    }

    @Test
    void everyAliasHasAPair() {
        assertThat(Alias.ALL)
                .allSatisfy(alias ->
                        assertThat(PAIRS)
                                .anyMatch(pair -> pair.contains(String.join(" ", alias.words()))));
    }

    @Test
    void noAliasHidesAVerb() {
        List<List<String>> paths = Verbs.all().stream().flatMap(AliasTest::paths).toList();

        assertThat(Alias.ALL).extracting(Alias::words).doesNotContainAnyElementsOf(paths);
    }

    @ParameterizedTest
    @CsvSource({
        "gpus list, node=list",
        "health show, /show",
        "node show list, /nodes/list",
        "queue show update, /queues/update"
    })
    void aNameThatLooksLikeAnAliasStaysAName(String line, String request) {
        assertThat(run(line).requests()).singleElement().asString().contains(request);
    }

    @ParameterizedTest
    @ValueSource(strings = {"policy show order=fair", "controllers list remove c3"})
    void anAliasThatReadsChangesNothing(String line) {
        Outcome outcome = run(line);

        assertThat(outcome.ran().code()).isEqualTo(ExitCode.USAGE);
        assertThat(outcome.requests()).isEmpty();
    }

    @Test
    void helpOfANounListsItsAliases() {
        assertThat(run("node --help").ran().out()).containsPattern("node list +stoker nodes");
    }

    private static Stream<List<String>> paths(Verb verb) {
        return Stream.concat(
                Stream.of(List.of(verb.name())),
                verb.verbs().stream().map(below -> List.of(verb.name(), below.name())));
    }

    private Outcome run(String line) {
        int before = server.asked().size();
        Shell.Ran ran = new Shell(folder).asking(server).run(line.split(" "));
        return new Outcome(
                ran,
                server.asked().stream()
                        .skip(before)
                        .map(one -> one.method() + " " + one.path() + " " + one.body())
                        .toList());
    }
}
