package io.stoker.dist.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Terminal;
import io.stoker.dist.Jobs;
import io.stoker.dist.Shell;
import io.stoker.dist.StubServer;
import io.stoker.spec.json.JsonReader;
import io.stoker.spec.json.JsonWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class FollowTest {
    private StubServer server;
    private Shell shell;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        server = new StubServer();
        shell = new Shell(folder).asking(server);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    /// A page of lines such as `0 text`: rank and text.
    private static String page(String cursor, int ranks, String... lines) {
        StringBuilder items = new StringBuilder();
        for (String line : lines) {
            String[] words = line.split(" ", 2);
            items.append(items.isEmpty() ? "" : ",")
                    .append(
                            "{\"rank\":%s,\"at\":\"2026-12-17T10:00:00Z\",\"text\":\"%s\",\"open\":%b}"
                                    .formatted(
                                            words[0],
                                            words[1].replace("~", ""),
                                            words[1].endsWith("~")));
        }
        return "{\"job\":12,\"attempt\":1,\"items\":[%s],\"missing\":[],\"ranks\":%d,\"cursor\":\"%s\",\"more\":false}"
                .formatted(items, ranks, cursor);
    }

    /// {@return the page as the last one of its log, with the status of this job}
    private static String last(String page, String job) {
        String status = JsonWriter.line(JsonReader.read(job).at("status"));
        return page.replace("\"more\"", "\"complete\":true,\"status\":" + status + ",\"more\"");
    }

    private static String lines(String query) {
        return "GET /api/v1/jobs/12/lines?" + query;
    }

    @Test
    void runShowsOutputAndEndsWithTheCommandsCode() {
        server.on("POST /api/v1/jobs?user=ana", 201, Jobs.running(12))
                .on("GET /api/v1/jobs/12", Jobs.running(12))
                .on(lines("attempt=1&follow"), page("0-4", 1, "0 one"))
                .on(
                        lines("attempt=1&cursor=0-4&follow"),
                        last(page("0-8", 1, "0 two"), Jobs.ended(12, "FAILED", 7, "USER_ERROR")));

        Shell.Ran ran = shell.run("run", "--", "sh", "-c", "exit 7");

        assertThat(ran.out()).isEqualTo("one\ntwo\n");
        assertThat(ran.code()).isEqualTo(7);
        assertThat(server.asked().getFirst().body()).contains("\"retries\":0");
    }

    @Test
    void continuesAtItsCursorAfterALostReply() {
        server.on("GET /api/v1/jobs/12", Jobs.running(12))
                .on(lines("attempt=1&follow"), page("0-4", 1, "0 one"))
                .hangUp(lines("attempt=1&cursor=0-4&follow"))
                .on(
                        lines("attempt=1&cursor=0-4&follow"),
                        last(page("0-8", 1, "0 two"), Jobs.ended(12, "COMPLETED", 0, "SUCCESS")));

        Shell.Ran ran = shell.run("logs", "12", "-f");

        assertThat(ran.out()).isEqualTo("one\ntwo\n");
        assertThat(ran.err()).contains("retrying for up to 300 s", "reconnected");
    }

    @Test
    @Timeout(60)
    void waitingForAServiceRetriesOnlyUntilItsTimeout() {
        server.on("GET /api/v1/services/web", "{\"status\":{\"state\":\"STARTING\"}}")
                .hangUp("GET /api/v1/services/web");

        Shell.Ran ran = shell.run("service", "wait", "web", "--timeout", "5s");

        assertThat(ran.code()).as(ran.err()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(ran.err()).containsOnlyOnce("retrying");
    }

    @Test
    void followingFailsOnlyForARejectedJob() {
        server.on("GET /api/v1/jobs/12", Jobs.ended(12, "FAILED", 7, "USER_ERROR"))
                .on("GET /api/v1/jobs/13", Jobs.ended(13, "REJECTED", 0, "USER_ERROR"));

        assertThat(shell.run("logs", "12", "-f").code()).isZero();
        assertThat(shell.run("logs", "13", "-f").code()).isEqualTo(ExitCode.UNSCHEDULABLE);
    }

    @Test
    void aLogThatCannotBeReadDoesNotHideTheJobsEnd() {
        server.on("POST /api/v1/jobs?user=ana", 201, Jobs.running(12))
                .on("GET /api/v1/jobs/12", Jobs.running(12))
                .on("GET /api/v1/jobs/12", Jobs.running(12))
                .on("GET /api/v1/jobs/12", Jobs.ended(12, "FAILED", 7, "USER_ERROR"))
                .problem(lines("attempt=1&follow"), 500, "internal", "damaged");

        assertThat(shell.run("run", "--", "false").code()).isEqualTo(7);
    }

    @Test
    void anOlderControllerIsRefusedWithTheRemedy() {
        server.withoutWaits().on("GET /api/v1/jobs/12", Jobs.running(12));

        Shell.Ran ran = shell.run("wait", "12");

        assertThat(ran.code()).isEqualTo(ExitCode.CONFLICT);
        assertThat(ran.err()).contains("before 0.5.0", "upgrade it");
    }

    @Test
    void doesNotRetryARefusal() {
        server.on("GET /api/v1/jobs/12", Jobs.running(12))
                .hangUp(lines("attempt=1&follow"))
                .problem(
                        lines("attempt=1&follow"), 401, "unauthenticated", "the token was revoked");

        assertThat(shell.run("logs", "12", "-f").code()).isEqualTo(ExitCode.NOT_ALLOWED);
        assertThat(server.asked()).hasSize(3);
    }

    @Test
    void followsEachAttemptFromItsStart() {
        String second =
                Jobs.ended(12, "COMPLETED", 0, "SUCCESS").replace("\"attempt\":1", "\"attempt\":2");
        server.on("GET /api/v1/jobs/12", Jobs.running(12))
                .on(lines("attempt=1&tail=5&follow"), last(page("0-6", 1, "0 first"), second))
                .on(lines("attempt=2&follow"), last(page("0-7", 1, "0 second"), second));

        Shell.Ran ran = shell.run("logs", "12", "-f", "--tail", "5");

        assertThat(ran.out()).isEqualTo("first\nsecond\n");
        assertThat(ran.err()).contains("-- attempt 2 begins --");
        assertThat(ran.code()).isZero();
    }

    @Test
    void aPipedRunInAPodGetsItsLogUnchangedOrFails() {
        String done = Jobs.ended(12, "COMPLETED", 0, "SUCCESS");
        String second = done.replace("\"attempt\":1", "\"attempt\":2");
        server.on("POST /api/v1/jobs?user=ana", 201, Jobs.running(12))
                .on("GET /api/v1/jobs/12", Jobs.running(12))
                .problem("GET /api/v1/jobs/12/stdout?attempt=1", 409, "wrong_state", "only its log")
                .on(lines("attempt=1&follow"), last(page("0-5", 1, "0 a", "0 end~"), done))
                .on(lines("attempt=1&follow"), last(page("0-2", 1, "0 \\ufffd"), done))
                .on(lines("attempt=1&follow"), last(page("0-2", 1, "0 a"), second))
                .on(lines("attempt=2&follow"), last(page("0-2", 1, "0 a"), second));

        assertThat(shell.run("run", "--", "work"))
                .returns(0, Shell.Ran::code)
                .returns("a\nend", Shell.Ran::out);
        for (String loss : new String[] {"no other text than UTF-8", "it started again"}) {
            Shell.Ran ran = shell.run("run", "--", "work");

            assertThat(ran.code()).as(ran.err()).isEqualTo(ExitCode.FAILURE);
            assertThat(ran.err()).contains("is not whole", loss);
        }
    }

    @Test
    void followsFromTheLastLines() {
        server.on("GET /api/v1/jobs/12", Jobs.running(12))
                .on(lines("attempt=1&tail=1&follow"), page("0-90", 1, "0 last"))
                .on(
                        lines("attempt=1&cursor=0-90&follow"),
                        last(page("0-94", 1, "0 new"), Jobs.ended(12, "COMPLETED", 0, "SUCCESS")));

        assertThat(shell.run("logs", "12", "-f", "--tail", "1").out()).isEqualTo("last\nnew\n");
        assertThat(shell.run("logs", "12", "-f", "--attempt", "1").code())
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void printsTheRankBeforeLinesOfGangsAndTheLastStateOfProgressBars() {
        server.on("GET /api/v1/jobs/12/lines", page("0-2_1-2", 2, "0 a", "1 10%\\r20%\\r"));

        assertThat(shell.run("logs", "12").out()).startsWith("[0] a\n[1] 20%\n");
    }

    @Test
    void goesOnWithALineThatHasNotEnded() {
        server.on("GET /api/v1/jobs/12/lines", unfinished(page("0-3", 1, "0 ..~")))
                .on(lines("cursor=0-3"), page("0-5", 1, "0 .~"));

        assertThat(shell.run("logs", "12").out()).isEqualTo("...\n");
    }

    @Test
    void doesNotRunAfterAJobThatGoesOnPrinting() {
        server.on("GET /api/v1/jobs/12/lines", page("0-3", 1, "0 a"))
                .on(lines("cursor=0-3"), page("0-5", 1, "0 printed meanwhile"));
        assertThat(shell.run("logs", "12").out()).isEqualTo("a\n");
    }

    @Test
    void letsColoursPassAndNothingThatStays() {
        server.on("GET /api/v1/jobs/12/lines", page("0-9", 1, "0 \\u001b[31ma\\u001b[?25l"));
        shell.at(new Terminal(true, true, true, true, 80));

        assertThat(shell.run("logs", "12").out()).isEqualTo("\u001b[31ma\ufffd[?25l\n");
    }

    private static String unfinished(String page) {
        return page.replace("\"more\":false", "\"more\":true");
    }

    @Test
    void asksForWhatIsWantedOnly() {
        String query = "attempt=2&rank=0-3&since=10m&grep=a%7Cb&tail=5";
        server.on(lines(query), page("3-2", 1, "3 z"));

        Shell.Ran ran =
                shell.run(
                        "logs",
                        "12",
                        "--tail",
                        "5",
                        "--rank",
                        "0-3",
                        "--attempt",
                        "2",
                        "--since",
                        "10m",
                        "--grep",
                        "a|b",
                        "-o",
                        "json");

        assertThat(server.asked().getFirst().path()).endsWith(query);
        assertThat(ran.out()).startsWith("{\"rank\":3,");
    }

    @Test
    void saysWhyThereIsNoLog() {
        server.on(
                "GET /api/v1/jobs/12/lines",
                "{\"job\":12,\"items\":[],\"ranks\":1,\"cursor\":\"0-0\",\"more\":false,\"missing\":[{\"rank\":0,\"node\":\"n2\",\"message\":\"its node is not connected\"}]}");

        Shell.Ran ran = shell.run("logs", "12");

        assertThat(ran.code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(ran.err()).contains("job 12 has no log: its node is not connected");
    }

    @Test
    void followsEventsUntilTheServerEndsTheStream() {
        server.stream(
                "GET /api/v1/stream?topics=events",
                """
                event: hello
                data: {"topics":["events"]}

                : keep-alive

                event: events
                id: b-1
                data: {"items":[{"sequence":1,"time":"2026-11-22T01:10:00Z","type":"JobStarted","severity":"info","object":{"kind":"Job","id":12},"message":"job 12 runs"}],"skipped":0}

                """);

        Shell.Ran ran = shell.run("events", "-f");

        assertThat(ran.out()).contains("JobStarted").contains("job/12").contains("job 12 runs");
        assertThat(ran.code()).isEqualTo(ExitCode.UNREACHABLE);
    }

    @Test
    void hidesInternalEventsWhenFollowingExceptInJson() {
        String event =
                """
                {"sequence":1,"time":"2026-11-22T01:10:00Z","type":"%s","severity":"info",\
                "object":{"kind":"Job","id":12},"message":"text"}\
                """;
        String items =
                Stream.of("KeyUsed", "JobStarted", "KeyForgotten", "TaskDiverged")
                        .map(event::formatted)
                        .collect(Collectors.joining(","));
        server.stream(
                "GET /api/v1/stream?topics=events",
                "event: events\ndata: {\"items\":[%s],\"skipped\":0}\n\n".formatted(items));

        assertThat(shell.run("events", "-f").out()).hasLineCount(1).contains("JobStarted");
        assertThat(shell.run("events", "-f", "-o", "jsonl").out().lines())
                .hasSize(5)
                .last()
                .asString()
                .contains("\"code\":\"unreachable\"");
    }

    @Test
    void followsABurstOfEventsAndSaysWhatWasLeftOut() {
        String event =
                "{\"time\":\"2026-11-22T01:10:00Z\",\"severity\":\"info\",\"object\":{\"kind\":\"Job\"},\"message\":\"%s\"}"
                        .formatted("x".repeat(400));
        server.stream(
                "GET /api/v1/stream?topics=events",
                "event: events\ndata: {\"items\":[%s],\"skipped\":7}\n\n"
                        .formatted((event + ",").repeat(199) + event));

        Shell.Ran ran = shell.run("events", "-f");

        assertThat(ran.out()).as(ran.err()).hasLineCount(200);
        assertThat(ran.err()).contains("7 events");
    }
}
