package io.stoker.server.notify;

import io.stoker.model.edge.HiddenShell;
import io.stoker.model.edge.HttpProxy;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.PendingNotification;
import io.stoker.model.interactive.Notification;
import io.stoker.server.http.Json;
import io.stoker.server.outbound.Outbound;
import io.stoker.server.secret.PrivateNames;
import io.stoker.server.view.NotifyRules;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Calls a notification's webhook and the operator's command, and logs their failures.
final class Sender implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Sender.class);
    private static final int ATTEMPTS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NotifyRules rules;
    // Redirects are not followed: they could lead to a host that is not allowed.
    private final HttpClient http =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TIMEOUT)
                    .build();

    private final Outbound outbound;

    private record Answer(int status, String retryAfter) {}

    Sender(NotifyRules rules, Outbound outbound) {
        this.outbound = outbound;
        this.rules = rules;
    }

    /// @param key that signs the request, maybe empty; absent when it or the URL cannot be
    ///   decrypted
    void send(Notification asked, PendingNotification pending, JobImage job, Optional<String> key)
            throws InterruptedException {
        Message message = Message.of(pending, job);

        // Every leader derives the same id, by which a receiver recognizes a repetition.
        UUID id =
                UUID.nameUUIDFromBytes(
                        (pending.id() + "@" + pending.at()).getBytes(StandardCharsets.UTF_8));
        if (!asked.webhook().isEmpty()) {
            warn(
                    message,
                    "webhook",
                    rules.refuses(asked.webhook()).isPresent()
                            ? "its host is not in notifyHosts"
                            : key.isEmpty()
                                    ? "the controller cannot decrypt its URL or "
                                            + PrivateNames.WEBHOOK_KEY
                                    : post(
                                            new Delivery(
                                                    id.toString(),
                                                    URI.create(asked.webhook()),
                                                    key.get(),
                                                    Json.bytes(message))));
        }
        if (asked.needsCommand()) {
            warn(
                    message,
                    "command",
                    rules.command().isEmpty()
                            ? "notifyCommand is not set"
                            : run(asked.to().isEmpty() ? message.user() : asked.to(), message));
        }
    }

    private static void warn(Message message, String way, String failure) {
        if (!failure.isEmpty()) {
            LOG.warn(
                    "job {}: \"{}\" was not sent by {}: {}",
                    message.job(),
                    message.event(),
                    way,
                    failure);
        }
    }

    /// {@return why it failed; empty when it did not} The URL stays out of the log.
    private String post(Delivery delivery) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            long waitSeconds = (long) attempt * attempt;
            HttpRequest request = delivery.request(Instant.now()).timeout(TIMEOUT).build();
            String failure;
            try {
                Answer answer =
                        outbound.hasProxy(delivery.url())
                                ? proxied(request, delivery.body())
                                : direct(request);
                waitSeconds =
                        Math.max(
                                waitSeconds,
                                Delivery.waitSeconds(answer.retryAfter(), Instant.now()));
                failure = answer.status() / 100 == 2 ? "" : "status " + answer.status();
                if (answer.status() < 500 && answer.status() != 429) {
                    return failure;
                }
            } catch (HttpProxy.RouteException noRoute) {
                failure = String.valueOf(noRoute.getMessage());
            } catch (IOException unreachable) {
                failure = unreachable.getClass().getSimpleName();
            }
            if (attempt == ATTEMPTS) {
                return failure;
            }
            Thread.sleep(1_000 * waitSeconds);
        }
    }

    /// The body is not read, so it cannot be endless.
    private Answer direct(HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<InputStream> response =
                http.send(request, HttpResponse.BodyHandlers.ofInputStream());
        response.body().close();
        return new Answer(
                response.statusCode(), response.headers().firstValue("Retry-After").orElse(""));
    }

    /// The proxy gets the host that `notifyHosts` has allowed, and no redirect is followed.
    private Answer proxied(HttpRequest request, byte[] body) throws IOException {
        return outbound.call(
                request.uri(),
                connection -> {
                    connection.setConnectTimeout((int) TIMEOUT.toMillis());
                    connection.setReadTimeout((int) TIMEOUT.toMillis());
                    connection.setInstanceFollowRedirects(false);
                    connection.setDoOutput(true);
                    request.headers()
                            .map()
                            .forEach((name, values) ->
                                    connection.setRequestProperty(name, values.getFirst()));
                },
                connection -> exchange(connection, body));
    }

    private static Answer exchange(HttpURLConnection connection, byte[] body) throws IOException {
        try {
            try (OutputStream out = connection.getOutputStream()) {
                out.write(body);
            }
            int status = connection.getResponseCode();
            // Without a tunnel, a proxy's refusal looks like the receiver's.
            if (connection.usingProxy()
                    && connection.getURL().getProtocol().equals("http")
                    && status >= 400
                    && status != 429) {
                throw new IOException("status " + status);
            }
            return new Answer(
                    status,
                    Objects.requireNonNullElse(connection.getHeaderField("Retry-After"), ""));
        } finally {
            connection.disconnect();
        }
    }

    /// Users' text reaches the command only as variables and input.
    private String run(String to, Message message) throws InterruptedException {
        if (!to.matches(Notification.ADDRESSES)) {
            return "the user's name is no address; set notify.to";
        }
        ProcessBuilder builder =
                new ProcessBuilder("/bin/sh", "-c", HiddenShell.RUN, "stoker-notify")
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment()
                .keySet()
                .retainAll(Set.of("PATH", "HOME", "USER", "LOGNAME", "LANG", "TZ"));
        builder.environment()
                .putAll(
                        Map.of(
                                HiddenShell.VARIABLE,
                                rules.command(),
                                "STOKER_TO",
                                to,
                                "STOKER_SUBJECT",
                                message.text(),
                                "STOKER_EVENT",
                                message.event(),
                                "STOKER_JOB_ID",
                                Long.toString(message.job())));
        try {
            Process process = builder.start();
            try (OutputStream input = process.getOutputStream()) {
                input.write(Json.bytes(message));
                input.write('\n');
            } catch (IOException unread) {
                // The command need not read its input.
            }
            if (process.waitFor(TIMEOUT.multipliedBy(ATTEMPTS))) {
                return process.exitValue() == 0 ? "" : "exit code " + process.exitValue();
            }
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            return "it timed out and was killed";
        } catch (IOException failed) {
            return String.valueOf(failed.getMessage());
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
