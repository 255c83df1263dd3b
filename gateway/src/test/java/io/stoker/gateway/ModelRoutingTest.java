package io.stoker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.api.service.RoutingOptions;
import io.stoker.api.service.RoutingTable;
import io.stoker.server.http.Json;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ModelRoutingTest {
    private static final String CHAT = "/v1/chat/completions";

    @AutoClose private final GatewayRig rig;

    ModelRoutingTest() throws IOException {
        rig = GatewayRig.open();
    }

    /// Like vLLM, it refuses names that it does not list. All but the first are adapters.
    private static ScriptedReplica.Script engine(String base, String... adapters) {
        return request -> {
            if (request.head().startsWith("GET /v1/models")) {
                ObjectNode list = Json.object();
                ArrayNode data = list.putArray("data");
                data.addObject().put("id", base).putNull("parent");
                Stream.of(adapters)
                        .forEach(id -> data.addObject().put("id", id).put("parent", base));
                request.answer(200, list.toString());
            } else {
                boolean known =
                        Stream.concat(Stream.of(base), Stream.of(adapters))
                                .anyMatch(request.body()::contains);
                request.answer(known ? 200 : 404, request.body());
            }
        };
    }

    private void serve(String name, List<String> models, ScriptedReplica... ready)
            throws InterruptedException {
        rig.serve(
                name,
                rules -> {
                    rules.balance = "LEAST_LOAD";
                    rules.models = models;
                    rules.options =
                            new RoutingOptions(0, List.of(), List.of(), "", true, true, false);
                },
                ready);
    }

    private HttpResponse<String> chat(String model) {
        return rig.call(CHAT, "{\"model\": \"" + model + "\"}");
    }

    private void awaitList(String... names) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(
                        () ->
                                new ObjectMapper()
                                        .readTree(rig.call("/v1/models", "").body())
                                        .findValuesAsText("id"),
                        List.of(names)::equals);
    }

    @Test
    void everyListedNameCanBeCalledAtTheReplicasThatHaveIt() throws Exception {
        ScriptedReplica second = rig.replica(engine("org/big"));
        serve("chat", List.of("alias"), rig.replica(engine("org/big")), second);
        awaitList("alias", "chat", "org/big");
        second.script = engine("org/big", "sql");
        awaitList("alias", "chat", "org/big", "sql");

        for (String name : List.of("alias", "chat", "org/big", "sql", "sql", "sql")) {
            assertThat(chat(name).statusCode()).as(name).isEqualTo(200);
        }
        assertThat(chat("ch\\u0061t").body()).isEqualTo("{\"model\": \"org/big\"}");
        assertThat(rig.call("/tokenize", "{\"model\":\"chat\"}").statusCode()).isEqualTo(200);
    }

    @Test
    void aBacklogWaitsForAReplicaWhoseListIsNotReadYet() throws Exception {
        ScriptedReplica first = rig.silent();
        ScriptedReplica second = rig.silent();
        serve("chat", List.of());
        IntStream.range(0, 12).forEach(_ -> rig.send(CHAT, "{\"model\": \"chat\"}"));
        rig.awaitWaiting(12);
        serve("chat", List.of(), first, second);

        for (ScriptedReplica replica : List.of(first, second)) {
            replica.seen.take().answer(404, "no list");
            for (int posts = 0; posts < 6; ) {
                posts += replica.seen.take().head().startsWith("POST") ? 1 : 0;
            }
        }
        assertThat(first.seen).noneMatch(request -> request.head().startsWith("POST"));
    }

    @Test
    void anEnginesListTakesNoNameOfAnotherService() throws Exception {
        serve("a", List.of(), rig.replica(engine("one", "b", "owned", "both", "held")));
        serve("b", List.of("owned"), rig.answering(200, "from b"));
        serve("c", List.of(), rig.replica(engine("two", "b", "owned", "both")));
        awaitList("a", "b", "c", "one", "owned", "two");

        assertThat(List.of(chat("b").body(), chat("owned").body())).containsOnly("from b");
        assertThat(chat("both").body()).contains("several services", "a, c");
    }

    @Test
    void theBaseModelDoesNotAnswerForAnUnloadedAdapter() throws Exception {
        ScriptedReplica replica = rig.replica(engine("big", "sql"));
        serve("chat", List.of("sql"), replica);
        awaitList("big", "chat", "sql");
        replica.script = engine("big");
        awaitList("big", "chat");

        assertThat(chat("sql").statusCode()).isEqualTo(404);
    }

    @Test
    void theBaseModelDoesNotAnswerForAnAdapterThatWasNeverLoaded() throws Exception {
        ScriptedReplica replica = rig.replica(engine("big"));
        List<String> models = List.of("alias", "sql");
        rig.serve(
                "chat",
                rules -> {
                    rules.models = models;
                    rules.options =
                            new RoutingOptions(0, List.of(), List.of(), "", true, true, false);
                    rules.target =
                            one ->
                                    new RoutingTable.Target(
                                            one.epoch(),
                                            one.job(),
                                            one.address(),
                                            1,
                                            models,
                                            null,
                                            List.of("sql"));
                },
                replica);
        awaitList("alias", "big", "chat");

        assertThat(chat("sql").statusCode()).isEqualTo(404);
        assertThat(chat("alias").body()).isEqualTo("{\"model\": \"big\"}");

        replica.script = engine("big", "sql");
        awaitList("alias", "big", "chat", "sql");
        assertThat(chat("sql").statusCode()).isEqualTo(200);
    }

    @Test
    void aListedNameWaitsForTheFirstReplica() throws Exception {
        serve("chat", List.of(), rig.replica(engine("big", "sql")));
        awaitList("big", "chat", "sql");
        serve("chat", List.of());
        var kept = rig.send(CHAT, "{\"model\":\"big\"}");
        var gone = rig.send(CHAT, "{\"model\":\"sql\"}");
        rig.awaitWaiting(2);
        serve("chat", List.of(), rig.replica(engine("big")));

        assertThat(kept.join().statusCode()).isEqualTo(200);
        assertThat(gone.join().body()).contains("model_not_found");
    }

    @Test
    void aNameGoesOnlyToItsRevision() throws Exception {
        rig.serve(
                "chat",
                rules -> {
                    rules.models = List.of("v2");
                    rules.target =
                            one ->
                                    new RoutingTable.Target(
                                            one.epoch(),
                                            one.job(),
                                            one.address(),
                                            (int) one.epoch(),
                                            List.of("v" + one.epoch()),
                                            null,
                                            null);
                },
                rig.answering(200, "v1"),
                rig.answering(200, "v2"));

        for (String name : List.of("v1", "v1", "v2", "v2")) {
            assertThat(chat(name).body()).isEqualTo(name);
        }
    }

    @Test
    void aFormNamesItsModelBeforeOrAfterItsFile() throws Exception {
        serve("speech", List.of(), rig.replica(engine("whisper")));
        awaitList("speech", "whisper");
        String model =
                "--a b\r\nContent-Type: text/plain\r\ncontent-disposition: form-data; name=model\r\n\r\nspeech\r\n";
        String file =
                "--a b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"model\"\r\n\r\nname=\"model\"\r\n\r\n--a\r\n";
        UnaryOperator<String> post =
                form ->
                        rig.call(
                                        "/v1/audio/transcriptions",
                                        form,
                                        "Content-Type",
                                        "Multipart/Form-Data; boundary=\"a b\"")
                                .body();

        for (String form :
                List.of(model + file + "--a b--", "preamble\r\n" + file + model + "--a b--\r\n")) {
            assertThat(post.apply(form)).isEqualTo(form.replace("speech", "whisper"));
        }
        assertThat(post.apply(file + "--a b--")).contains("missing_model");
        assertThat(post.apply(model + file)).contains("malformed_form");
    }

    @Test
    void whatIsNotServedSaysSo() {
        assertThat(
                        List.of(
                                rig.call("/v1/batches", "{}"),
                                rig.call("/v1/files/f/content", ""),
                                rig.call("/a.B/C", "x", "Content-Type", "application/grpc")))
                .allSatisfy(answer -> assertThat(answer.body()).contains("not_supported"));
        assertThat(rig.call(CHAT, "{\"model\":\"a\",\"model\":\"b\"}").body())
                .contains("expected it once");
    }

    @Test
    void aServiceThatLoadsAdaptersHasNoAliasInItsModels() throws Exception {
        rig.serve(
                "chat",
                rules -> {
                    rules.models = List.of("sql");
                    rules.loadsAdapters = true;
                    rules.options =
                            new RoutingOptions(0, List.of(), List.of(), "", true, true, false);
                },
                rig.replica(engine("big")));
        awaitList("big", "chat");

        assertThat(chat("sql").statusCode()).isEqualTo(404);
        assertThat(chat("chat").statusCode()).isEqualTo(200);
    }

    @Test
    void sglangGetsAnAdapterBehindTheNameOfItsBase() throws Exception {
        String list =
                "{'data':[{'id':'big','owned_by':'sglang','max_model_len':512},{'id':'sql','parent':'big'}]}"
                        .replace('\'', '"');
        serve(
                "chat",
                List.of("sql", "unloaded"),
                rig.replica(request ->
                        request.answer(200, request.body().isEmpty() ? list : request.body())));
        awaitList("big", "big:sql", "chat", "sql");

        assertThat(
                        Stream.of("sql", "big:sql", "unloaded", "chat")
                                .map(name -> chat(name).body().split("\"", -1)[3]))
                .containsExactly("big:sql", "big:sql", "big:unloaded", "big");
        assertThat(rig.call("/generate", "{\"model\":\"sql\"}").body()).contains("add lora_path");
        assertThat(rig.call("/v1/models/sql", "").body()).contains("\"max_model_len\":512");
    }
}
