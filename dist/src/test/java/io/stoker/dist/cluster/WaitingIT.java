package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.Terminal;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.protocol.net.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TimeZone;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Commands that wait for real workers, through a proxy that counts connections and requests.
@Timeout(120)
class WaitingIT {
    private static final Pattern REQUEST = Pattern.compile("(GET|POST) /\\S* HTTP/1.1");

    @TempDir private static Path folder;
    private static TwoNodes cluster;

    private final List<ByteArrayOutputStream> connections = new CopyOnWriteArrayList<>();
    private final LongAdder received = new LongAdder();
    private ServerSocket proxy;
    private Shell shell;

    @BeforeAll
    static void start() {
        cluster = TwoNodes.start(folder);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void openProxy() throws IOException {
        proxy = new ServerSocket(FreePorts.next(), 0, InetAddress.getLoopbackAddress());
        Thread.startVirtualThread(this::accept);
        shell = new Shell(folder).set("STOKER_SERVER", "http://127.0.0.1:" + proxy.getLocalPort());
    }

    @AfterEach
    void closeProxy() throws IOException {
        proxy.close();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = proxy.accept();
                var server =
                        new Socket(proxy.getInetAddress(), URI.create(cluster.url()).getPort());
                var sent = new ByteArrayOutputStream();
                connections.add(sent);
                Thread.startVirtualThread(
                        () -> copy(client, server, (bytes, count) -> sent.write(bytes, 0, count)));
                Thread.startVirtualThread(
                        () -> copy(server, client, (_, count) -> received.add(count)));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private static void copy(Socket from, Socket to, ObjIntConsumer<byte[]> record) {
        try (from;
                to) {
            byte[] bytes = new byte[8192];
            for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
                record.accept(bytes, count);
                to.getOutputStream().write(bytes, 0, count);
            }
        } catch (IOException closed) {
            // The other direction has ended.
        }
    }

    private String sent() {
        return connections.stream()
                .map(sent -> sent.toString(StandardCharsets.UTF_8))
                .collect(Collectors.joining());
    }

    private long requests() {
        return REQUEST.matcher(sent()).results().count();
    }

    private Shell direct() {
        return new Shell(folder).set("STOKER_SERVER", cluster.url());
    }

    private Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "job", ".yaml"), text);
    }

    private String submit(String text) throws IOException {
        Shell.Ran ran = direct().run("submit", file(text).toString());
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().replaceFirst("(?s)\\D*(\\d+).*", "$1");
    }

    private Shell.Ran runWithin(int maxRequests, String... words) {
        long before = requests();
        Shell.Ran ran = shell.run(words);
        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(requests() - before)
                .as(String.join(" ", words))
                .isLessThanOrEqualTo(maxRequests);
        return ran;
    }

    @Test
    void endedTasksTakeNoRequestsOfTheirOwn() throws IOException {
        String id = submit("{run: 'echo task $STOKER_ARRAY_TASK_ID', array: 1-13, cpus: 0.1}");
        direct().run("wait", id);

        assertThat(runWithin(8, "logs", "-f", id).out())
                .isEqualTo(direct().run("logs", id).out())
                .contains("[" + id + "_13] task 13\n");
        assertThat(runWithin(3, "wait", id + "_[1-12]", "-o", "jsonl").out().lines())
                .hasSize(12)
                .allMatch(job -> job.contains("\"exitCode\":0"));
    }

    @Test
    void runningTasksTakeNoRequestsOfTheirOwn() throws Exception {
        Path go = folder.resolve("go-all");
        String id =
                submit(
                        "{run: 'echo first; until [ -e %s ]; do sleep 0.2; done; echo last', gpus: 0, cpus: 0.01, memory: 32MiB, array: 1-12}"
                                .formatted(go));
        TestWaits.await().until(() -> direct().run("logs", id).out().lines().count() == 12);

        Shell.Running logs = shell.start("logs", id, "-f");
        TestWaits.await().until(() -> logs.out().toString().lines().count() == 12);
        Shell.Running wait = shell.start("wait", id + "_[1-11]", "-o", "jsonl");
        TestWaits.await().until(() -> sent().contains("/job-ends"));
        Files.createFile(go);

        assertThat(wait.end().get().out().lines())
                .hasSize(11)
                .allMatch(job -> job.contains("\"exitCode\":0"));
        // The last job may be left alone.
        assertThat(sent()).doesNotContainPattern("GET /api/v1/jobs/%s_(\\d|10) ".formatted(id));
        assertThat(logs.end().get().out().lines()).hasSize(24).doesNotHaveDuplicates();
        assertThat(sent()).doesNotContainPattern("GET /api/v1/jobs/\\w+/lines");
    }

    @Test
    void theControllerWritesAListAsTheCommandWritesOneJob() throws IOException {
        String id =
                submit("{run: 'exit 3', gpus: 0, retries: 0, user: '=a,\"é\"', time: {limit: 1h}}");
        String array = submit("{run: 'true', gpus: 0, array: 1-2}");
        direct().run("wait", id, array);
        TimeZone zone = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Kathmandu"));
        try {
            String list = shell.run("jobs", "-a", "-o", "csv").out();

            for (String job : List.of(id, array, array + "_2")) {
                List<String> one = direct().run("job", job, "-o", "csv").out().lines().toList();
                assertThat(list.lines()).startsWith(one.getFirst()).containsOnlyOnce(one.getLast());
            }
            // As JSON, a job is more than five times its row.
            assertThat(received.sum()).isLessThan(list.length() * 2L + 1_000);
        } finally {
            TimeZone.setDefault(zone);
        }
        Shell.Ran cut = shell.run("jobs", "-a", "-o", "csv", "--limit", "2");
        assertThat(cut.out()).hasLineCount(3);
        assertThat(cut.err()).contains("note: 2 of ");
    }

    @Test
    void endedStepsTakeNoRequestsOfTheirOwn() throws IOException {
        var steps = new StringBuilder("name: many\njobs:\n");
        var printed = new StringBuilder();
        for (int step = 0; step < 9; step++) {
            steps.append("  s%d: {run: echo %<d, cpus: 0.1}\n".formatted(step));
            printed.append(step).append('\n');
        }
        direct().run("submit", file(steps.toString()).toString(), "--wait");

        Shell.Ran followed = runWithin(6, "logs", "-f", "workflow/many");

        assertThat(followed.out()).isEqualTo(printed.toString());
        assertThat(followed.err()).contains("(s8) --", "(s8) completed");
        runWithin(4, "wait", "workflow/many");
    }

    @Test
    void aQuietRunAtATerminalTakesThreeRequestsOverOneConnection() {
        Shell.Ran ran =
                shell.at(new Terminal(true, false, false, false, 80))
                        .run("run", "--", "sh", "-c", "sleep 1; exit 7");

        assertThat(ran.code()).as(ran.err()).isEqualTo(7);
        assertThat(requests()).isEqualTo(3);
        assertThat(connections).hasSize(1);
    }

    @Test
    void aQuietRunInAPipelineIsNotPolled() {
        Shell.Ran ran = shell.run("run", "--", "sh", "-c", "sleep 1; exit 7");

        assertThat(ran.code()).as(ran.err()).isEqualTo(7);
        // A slow start adds a request for the start, and one for the end.
        assertThat(requests()).isBetween(4L, 6L);
    }

    @Test
    void anArrayIsAwaitedWithTwoRequests() throws IOException {
        Shell.Ran ran = shell.run("wait", submit("{run: sleep 1, gpus: 0, array: 0-2}"));

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(requests()).isLessThanOrEqualTo(2);
        assertThat(connections).hasSize(1);
    }

    private String completed(String text) throws IOException {
        String id = submit(text);
        assertThat(direct().run("wait", id).code()).isZero();
        return id;
    }

    @Test
    void theLogsOfAnArrayTakeNoRequestForEachTask() throws IOException {
        String id =
                completed("{run: 'echo $STOKER_ARRAY_TASK_ID', gpus: 0, cpus: 0.1, array: 1-12}");
        IntFunction<String> line = index -> "[%s_%d] %d".formatted(id, index, index);

        assertThat(shell.run("logs", id).out().lines())
                .containsExactlyElementsOf(IntStream.rangeClosed(1, 12).mapToObj(line).toList());
        // Two requests find out that the job is an array.
        assertThat(requests()).isEqualTo(3);
        assertThat(shell.run("logs", id + "_[2,9-10]", "--grep", "2|1").out().lines())
                .containsExactly(line.apply(2), line.apply(10));
        assertThat(shell.run("logs", id + "_[3-4]", "-o", "json").out())
                .startsWith("{\"task\":\"%s_3\",\"rank\":0,".formatted(id));
    }

    @Test
    void longLogsOfTasksArriveWholeAndInOrder() throws IOException {
        String id = completed("{run: seq -f %0999g 3000, gpus: 0, cpus: 0.1, array: 1-3}");

        assertThat(shell.run("logs", id).out().lines().toList())
                .isEqualTo(
                        IntStream.range(0, 9_000)
                                .mapToObj(at ->
                                        "[%s_%d] %0999d"
                                                .formatted(id, 1 + at / 3_000, 1 + at % 3_000))
                                .toList());
    }

    @Test
    void aWorkersLogIsPrintedUnchangedFromFewItems() throws IOException {
        String rest = "\n10%\r20%\r\n\u001b[?25l" + "語".repeat(40_000) + "\nend";
        String text = "a line\n".repeat(500_000) + "?" + rest;
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        bytes[text.indexOf('?')] = (byte) 0xff;
        String id =
                completed(
                        "{run: cat %s, gpus: 0}"
                                .formatted(Files.write(folder.resolve("log"), bytes)));
        String expected = text.replaceFirst("\\?", "\ufffd") + "\n";

        assertThat(shell.run("logs", id).out()).isEqualTo(expected);
        // An object for each line would be ten times the text.
        assertThat(received.sum()).isLessThan(bytes.length * 5L / 4);
        assertThat(shell.run("logs", id, "-f").out()).isEqualTo(expected);
        assertThat(shell.run("logs", id, "-t").out().replaceAll("(?m)^[-\\d]+ [:.\\d]+ ", "T"))
                .startsWith("Ta line\nTa line\n")
                .contains("\nT\ufffd\nT20%\nT\u001b")
                .endsWith("語\nTend\n");
        assertThat(shell.at(new Terminal(true, true, false, false, 80)).run("logs", id).out())
                .isEqualTo(expected.replace('\u001b', '\ufffd'));
    }

    @Test
    void aLogIsNeitherEscapedNorDecoded() throws IOException {
        String text = ("\"\\\t\u0001é".repeat(20) + "\n").repeat(5_000);
        Path log = Files.writeString(folder.resolve("escapes"), text, StandardCharsets.ISO_8859_1);
        String id = completed("{run: cat %s, gpus: 0}".formatted(log));

        Shell.Running logs = shell.start("logs", id);
        logs.end().join();

        assertThat(logs.out().toString(StandardCharsets.ISO_8859_1)).isEqualTo(text);
        assertThat(received.sum()).isLessThan(text.length() * 11L / 10);
    }

    @Test
    void aFollowedArrayIsNotPolled() throws Exception {
        String id =
                submit(
                        "{run: 'echo first; until [ -e %s/go ]; do sleep 0.1; done; printf last', gpus: 0, array: 0-2}"
                                .formatted(folder));
        Shell.Running logs = shell.start("logs", id, "-f");
        TestWaits.await().until(() -> logs.out().toString().split("first", -1).length == 4);
        long before = requests();
        assertThat(direct().run("run", "--", "sleep", "2").code()).isZero();

        // At most the reads that the last lines caused, and the request that waits.
        assertThat(requests() - before).isLessThanOrEqualTo(5);
        Files.createFile(folder.resolve("go"));
        assertThat(logs.end().get().out().lines())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(0, 1, 2)
                                .flatMap(task ->
                                        Stream.of("first", "last")
                                                .map(line ->
                                                        "[%s_%d] %s".formatted(id, task, line)))
                                .toList());
        assertThat(connections).hasSize(1);
    }

    @Test
    void everyAttemptOfEveryTaskIsShown() throws IOException {
        Path job =
                file(
                        "{run: 'echo try$STOKER_ATTEMPT; exit 3', gpus: 0, array: 0-9, retries: {max: 1, backoff: {first: 1s}}}");

        Shell.Ran ran = shell.run("submit", job.toString(), "-f");

        assertThat(ran.out().lines().filter(line -> line.matches(".*_\\d] try[01]")))
                .as(ran.out())
                .hasSize(20)
                .doesNotHaveDuplicates();
        assertThat(connections).hasSize(1);
    }

    @Test
    void aFollowedServiceShowsWhatItsReplicasPrintWhileTheyStop() throws Exception {
        submit(
                """
                kind: Service
                name: web
                replicas: 2
                gpus: 0
                run: |
                  trap 'sleep 1; echo stopped; exit' TERM
                  echo ready
                  while :; do sleep 0.1; done
                """);
        Shell.Running logs = shell.start("logs", "service/web", "-f");
        TestWaits.await().until(() -> logs.out().toString().split("ready", -1).length == 3);
        long before = requests();
        assertThat(direct().run("run", "--", "sleep", "2").code()).isZero();
        assertThat(requests() - before).isLessThanOrEqualTo(5);

        assertThat(direct().run("service", "delete", "web").code()).isZero();

        assertThat(logs.end().get().out().lines().filter(line -> line.endsWith("] stopped")))
                .hasSize(2);
    }

    private Path script() throws IOException {
        return Files.writeString(
                Files.createTempFile(folder, "job", ".sh"),
                "#!/bin/sh\n#SBATCH --wait -o /dev/null\nsleep 1; exit 7\n");
    }

    @Test
    void sbatchWaitsOverOneConnection() throws IOException {
        Shell.Ran ran = shell.run("compat", "slurm", "--", "sbatch", script().toString());

        assertThat(ran.code()).as(ran.err()).isEqualTo(7);
        assertThat(requests()).isEqualTo(4);
        assertThat(connections).hasSize(1);
    }

    @Test
    void linesThatWorkersPrintWhileTheyStopAreShown() throws Exception {
        String id =
                submit(
                        """
                        workers: 2
                        gpus: 2
                        run: |
                          trap 'sleep $((2 + RANK)); printf saved; exit' TERM
                          sleep 1; echo ready
                          while :; do sleep 0.1; done
                        """);
        Shell.Running logs = shell.start("logs", id, "-f");
        TestWaits.await()
                .untilAsserted(
                        () -> assertThat(logs.out().toString()).contains("[0] ready", "[1] ready"));

        assertThat(direct().run("cancel", id).code()).isZero();

        assertThat(logs.end().get().out()).contains("[0] saved\n", "[1] saved\n");
        // No wait ran into its timeout and none was a poll: each brought a line or the end.
        assertThat(requests()).isLessThanOrEqualTo(7);
    }

    @Test
    void everyAttemptIsShownInOrder() throws IOException {
        Path job =
                file(
                        "{run: 'printf try$STOKER_ATTEMPT; exit 3', gpus: 0, retries: {max: 2, backoff: {first: 100ms}}}");

        Shell.Ran ran = shell.run("submit", job.toString(), "-f");

        assertThat(ran.out()).as(ran.err()).endsWith("try0\ntry1\ntry2\n");
        assertThat(ran.code()).isEqualTo(3);
    }
}
