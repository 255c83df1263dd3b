package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.image.PendingNotification;
import io.stoker.model.interactive.Notification;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.TestWaits;
import io.stoker.server.notify.Notifier;
import io.stoker.server.view.NotifyRules;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class NotifyTest {

    private final TestServer server = new TestServer();
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> ids = new LinkedBlockingQueue<>();
    private final BlockingQueue<Headers> headers = new LinkedBlockingQueue<>();
    private final CountDownLatch end = new CountDownLatch(1);
    private final AtomicInteger failures = new AtomicInteger(1);
    private final HttpServer hooks =
            HttpServer.create(new InetSocketAddress("127.0.0.1", FreePorts.next()), 0);
    private final String host = "127.0.0.1:" + hooks.getAddress().getPort();

    NotifyTest() throws IOException {
        hooks.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        hooks.createContext(
                "/",
                call -> {
                    String path = call.getRequestURI().getPath();
                    try (call) {
                        ids.add(call.getRequestHeaders().getFirst("Webhook-Id"));
                        headers.add(call.getRequestHeaders());
                        if (path.equals("/hangs")) {
                            end.await();
                        }
                        calls.add(
                                path
                                        + " "
                                        + new String(
                                                call.getRequestBody().readAllBytes(),
                                                StandardCharsets.UTF_8));
                        call.getResponseHeaders().add("Location", "/elsewhere");
                        call.sendResponseHeaders(
                                path.equals("/moved")
                                        ? 307
                                        : failures.getAndDecrement() > 0 ? 503 : 204,
                                -1);
                    } catch (InterruptedException stopped) {
                        Thread.currentThread().interrupt();
                    }
                });
        hooks.start();
        server.cluster.join("n1", Realm.REAL, 8);
    }

    @AfterEach
    void stop() {
        end.countDown();
        hooks.stop(0);
        server.close();
    }

    private Notifier notifier(String command) {
        server.cluster.controller().notifyRules(new NotifyRules(List.of(host), command));
        return Notifier.start(server.cluster.controller());
    }

    private void run(String user, String notify, int code) {
        long job =
                server.submit(
                        "{'name':'$(id) <b>','user':'%s','run':'true','retries':0,'notify':%s}"
                                .formatted(user, notify)
                                .replace('\'', '"'));
        server.cluster.untilRunning(job);
        server.cluster.exit(job, 0, code);
    }

    @Test
    void aWebhookIsRetriedAndWaitsForNobodyElse() throws InterruptedException {
        try (Notifier _ = notifier("")) {
            run("bob", "{'webhook':'http://%s/hangs'}".formatted(host), 0);
            run("ada", "{'webhook':'http://%s/moved'}".formatted(host), 0);
            run("ada", "{'on':['failed'],'webhook':'http://%s/ada'}".formatted(host), 0);
            run("ada", "{'on':['started','failed'],'webhook':'http://%s/ada'}".formatted(host), 3);

            assertThat(calls.take()).startsWith("/moved {\"event\":\"completed\",\"job\":2");
            assertThat(List.of(calls.take(), calls.take()))
                    .allMatch(call -> call.startsWith("/ada {\"event\":\"started\",\"job\":4"));
            assertThat(calls.take()).contains("\"event\":\"failed\"", "\"exitCode\":3");
            end.countDown();
        }
    }

    @Test
    void theEncryptedKeyOfAJobSignsItsWebhook() throws Exception {
        try (Notifier _ = notifier("")) {
            failures.set(0);
            run(
                    "ada",
                    "{'webhook':'http://%s/'},'env':{'STOKER_WEBHOOK_KEY':'k'}".formatted(host),
                    0);

            Headers sent = headers.take();
            String signed =
                    String.join(
                            ".",
                            sent.getFirst("Webhook-Id"),
                            sent.getFirst("Webhook-Timestamp"),
                            calls.take().substring("/ ".length()));
            assertThat(sent.getFirst("Webhook-Signature")).isEqualTo("v1," + hmac("k", signed));
            assertThat(server.get("/api/v1/jobs/1").json().at("/spec/privateEnv")).hasSize(1);
        }
    }

    @Test
    void theUrlIsMaskedButStillSignsAndGoesToARepeatedJob() throws Exception {
        try (Notifier _ = notifier("")) {
            failures.set(0);
            String url = "http://%s/T0/secret".formatted(host);
            long first =
                    server.submit(
                            "{\"run\":\"true\",\"notify\":{\"webhook\":\"%s\"}}".formatted(url));
            server.cluster.untilRunning(first);
            server.cluster.exit(first, 0, 0);

            Headers sent = headers.take();
            String signed =
                    String.join(
                            ".",
                            sent.getFirst("Webhook-Id"),
                            sent.getFirst("Webhook-Timestamp"),
                            calls.take().substring("/T0/secret ".length()));
            assertThat(sent.getFirst("Webhook-Signature")).isEqualTo("v1," + hmac(url, signed));
            TestServer.Got shown = server.get("/api/v1/jobs/1");
            String masked = "http://%s/(private)".formatted(host);
            assertThat(shown.json().at("/spec/notify/webhook").asText()).isEqualTo(masked);
            assertThat(shown.json().at("/spec/privateEnv")).isEmpty();

            for (String again : List.of("{\"from\":1}", shown.body())) {
                long job = server.submit(again);
                server.cluster.untilRunning(job);
                server.cluster.exit(job, 0, 0);
                assertThat(calls.take()).startsWith("/T0/secret ");
            }
            String copied = "{\"run\":\"true\",\"notify\":{\"webhook\":\"%s\"}}";
            assertThat(server.post("/api/v1/jobs", copied.formatted(masked)).body())
                    .contains("expected the whole URL");
        }
    }

    @Test
    void aUrlThatAnEarlierReleaseStoredInClearTextIsCalled() throws InterruptedException {
        try (Notifier _ = notifier("")) {
            var variables = new TreeMap<String, String>();
            new Notification(List.of("ended"), "http://%s/old".formatted(host), "")
                    .addTo(variables);
            JobSpec job = JobSpec.named("old").withEnvironment(variables);
            server.cluster
                    .controller()
                    .propose(at -> new Command.SubmitJob(at, job, Optional.empty()))
                    .join();
            server.cluster.untilRunning(1);
            server.cluster.exit(1, 0, 0);

            assertThat(calls.take()).startsWith("/old ");
        }
    }

    private static String hmac(String key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
        return Base64.getEncoder()
                .encodeToString(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void anOrderlyStopSendsWhatWaits() throws InterruptedException {
        try (Notifier _ = notifier("")) {
            run("ada", "{'on':['started','failed'],'webhook':'http://%s/ada'}".formatted(host), 3);
            // The first call is refused, so its retry and the second notification wait.
            calls.take();
        }
        assertThat(stored()).isEmpty();
        assertThat(calls).hasSize(2).last().asString().contains("\"event\":\"failed\"");
    }

    private List<PendingNotification> stored() {
        return server.cluster.controller().image().join().resources(PendingNotification.class);
    }

    @Test
    void aNewLeaderRepeatsOnlyTheUnfinishedOnesInOrderAndWithTheirIds()
            throws InterruptedException {
        failures.set(0);
        String hangs = "{'on':['started','ended'],'webhook':'http://%s/hangs'}".formatted(host);
        try (Notifier _ = notifier("")) {
            run("ada", "{'webhook':'http://%s/done'}".formatted(host), 0);
            run("ada", hangs, 3);
            String done = ids.take();
            String interrupted = ids.take();
            TestWaits.await().until(() -> stored().size() == 2);

            server.cluster.controller().leading(true, 2);

            assertThat(ids.take()).isEqualTo(interrupted);
            end.countDown();
            TestWaits.await().until(() -> stored().isEmpty());
            assertThat(ids).doesNotContain(done);
            assertThat(calls).filteredOn(call -> call.contains("\"exitCode\":3")).hasSize(1);
        }
    }

    @Test
    void aRestoreAndALeaderWithoutSettingsLeaveNothingToSend() {
        run("ada", "{'to':'ada'}", 0);
        assertThat(stored()).extracting(PendingNotification::jobId).containsExactly(1L);
        var restored = server.cluster.controller().image().join().forked(1, 1, 1);
        assertThat(restored.resources(PendingNotification.class)).isEmpty();

        try (Notifier _ = Notifier.start(server.cluster.controller())) {
            TestWaits.await().until(() -> stored().isEmpty());
        }
    }

    @Test
    void theCommandGetsTextAsText(@TempDir Path folder) throws IOException, InterruptedException {
        Path mail = folder.resolve("mail");
        try (Notifier _ =
                notifier(
                        "cd '%s'; echo \"$STOKER_TO|$STOKER_SUBJECT\" > new; mv new mail"
                                .formatted(folder))) {
            run("ada", "{'to':'ada@example.org'}", 0);
            TestWaits.await().untilAsserted(() -> assertThat(mail).exists());
            assertThat(mail).content().startsWith("ada@example.org|Job 1 ($(id)  b ) completed");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "https://a.example.org/x,true",
        "https://A.chat.test/,true",
        "http://a.example.org,true",
        "https://a.example.org:8443/,false",
        "https://xa.example.org/,false",
        "https://evilchat.test/,false",
        "https://a.example.org.evil.test/,false"
    })
    void onlyAllowedHostsAreAccepted(String url, boolean allowed) {
        server.cluster
                .controller()
                .notifyRules(new NotifyRules(List.of("a.example.org", "*.chat.test"), ""));
        TestServer.Got got =
                server.post(
                        "/api/v1/jobs?dryRun=true",
                        "{\"run\":\"true\",\"notify\":{\"webhook\":\"%s\"}}".formatted(url));
        assertThat(got.body().contains("notifyHosts")).isEqualTo(!allowed);
        assertThat(got.status()).isEqualTo(allowed ? 200 : 422);
        String service =
                "{\"kind\":\"Service\",\"name\":\"s\",\"run\":\"true\",\"notify\":{\"webhook\":\"%s\"}}";
        assertThat(server.post("/api/v1/jobs?dryRun=true", service.formatted(url)).status())
                .isEqualTo(allowed ? 200 : 422);
    }
}
