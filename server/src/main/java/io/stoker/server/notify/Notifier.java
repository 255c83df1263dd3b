package io.stoker.server.notify;

import io.stoker.model.Event;
import io.stoker.model.JobImage;
import io.stoker.model.interactive.Notification;
import io.stoker.server.history.HistoryUnavailableException;
import io.stoker.server.http.Json;
import io.stoker.server.port.Controller;
import io.stoker.server.view.NotifyRules;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends notifications while this controller leads. Each user has a queue of their own, so a slow
/// receiver delays only later notifications of the same user.
public final class Notifier implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);
    private static final int MAX_EVENTS = 100_000;
    private static final int MAX_WAITING_OF_USER = 1_000;
    private static final int ATTEMPTS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final Views views;
    private final NotifyRules rules;
    private final BlockingQueue<Views.Recorded> events = new LinkedBlockingQueue<>(MAX_EVENTS);
    private final Map<String, java.util.concurrent.ThreadPoolExecutor> users = new HashMap<>();
    // Redirects are not followed: they could lead to a host that is not allowed.
    private final HttpClient http =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TIMEOUT)
                    .build();
    private final AutoCloseable subscription;
    private final Thread thread;

    private Notifier(Controller controller) {
        this.views = controller.views();
        this.rules = controller.notifyRules();
        this.thread = Thread.ofVirtual().name("stoker-notify").unstarted(this::dispatch);
        this.subscription = views.subscribe(this::take);
    }

    public static Notifier start(Controller controller) {
        Notifier notifier = new Notifier(controller);
        notifier.thread.start();
        return notifier;
    }

    /// Followers and replays send nothing.
    private void take(Views.Recorded one) {
        boolean told =
                one.event() instanceof Event.JobStarted
                        || one.event() instanceof Event.JobFinished
                        || one.event() instanceof Event.JobRequeued;
        if (told && views.ready()) {
            events.offer(one);
        }
    }

    private void dispatch() {
        try {
            while (true) {
                send(events.take());
            }
        } catch (InterruptedException closed) {
            events.forEach(this::send);
        } finally {
            finishDeliveries();
        }
    }

    private void finishDeliveries() {
        users.values().forEach(ExecutorService::shutdown);
        long until = System.nanoTime() + STOP_TIMEOUT.toNanos();
        try {
            for (var user : users.entrySet()) {
                if (!user.getValue()
                        .awaitTermination(until - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    LOG.warn(
                            "notifications of {} are dropped: the controller stops", user.getKey());
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
        users.values().forEach(ExecutorService::shutdownNow);
        http.shutdownNow();
    }

    private void send(Views.Recorded one) {
        long id = ((Event.JobEvent) one.event()).jobId();
        try {
            views.anyJob(id).ifPresent(job -> send(one, job));
        } catch (HistoryUnavailableException away) {
            LOG.warn("no notification for job {}: {}", id, away.getMessage());
        }
    }

    private void send(Views.Recorded event, JobImage job) {
        Optional<Notification> asked = Notification.of(job.spec().environment());
        // An array is reported as a whole.
        if (asked.isPresent() && job.spec().task().isEmpty()) {
            Message.of(event, job)
                    .filter(message -> asked.get().wants(message.event()))
                    .ifPresent(message ->
                            enqueue(
                                    asked.get(),
                                    message,
                                    job.spec()
                                            .environment()
                                            .getOrDefault(Delivery.KEY_VARIABLE, "")));
        }
    }

    private void enqueue(Notification asked, Message message, String key) {
        users.computeIfAbsent(
                        message.user(),
                        user ->
                                new java.util.concurrent.ThreadPoolExecutor(
                                        0,
                                        1,
                                        1,
                                        TimeUnit.SECONDS,
                                        new LinkedBlockingQueue<>(MAX_WAITING_OF_USER),
                                        Thread.ofVirtual().factory(),
                                        (_, _) ->
                                                LOG.warn(
                                                        "a notification of {} is dropped: {} are waiting",
                                                        user,
                                                        MAX_WAITING_OF_USER)))
                .execute(() -> deliver(asked, message, key));
    }

    private void deliver(Notification asked, Message message, String key) {
        try {
            if (!asked.webhook().isEmpty()) {
                warn(
                        message,
                        "webhook",
                        rules.refuses(asked.webhook()).isPresent()
                                ? "its host is not in notifyHosts"
                                : post(
                                        new Delivery(
                                                UUID.randomUUID().toString(),
                                                URI.create(asked.webhook()),
                                                key,
                                                Json.bytes(message))));
            }
            if (asked.webhook().isEmpty() || !asked.to().isEmpty()) {
                warn(
                        message,
                        "command",
                        rules.command().isEmpty()
                                ? "notifyCommand is not set"
                                : run(asked.to().isEmpty() ? message.user() : asked.to(), message));
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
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
                // The body is not read, so it cannot be endless.
                HttpResponse<InputStream> response =
                        http.send(request, HttpResponse.BodyHandlers.ofInputStream());
                response.body().close();
                waitSeconds =
                        Math.max(
                                waitSeconds,
                                Delivery.waitSeconds(
                                        response.headers().firstValue("Retry-After").orElse(""),
                                        Instant.now()));
                failure = response.statusCode() / 100 == 2 ? "" : "status " + response.statusCode();
                if (response.statusCode() < 500 && response.statusCode() != 429) {
                    return failure;
                }
            } catch (IOException unreachable) {
                failure = unreachable.getClass().getSimpleName();
            }
            if (attempt == ATTEMPTS) {
                return failure;
            }
            Thread.sleep(1_000 * waitSeconds);
        }
    }

    /// Users' text reaches the command only as variables and input.
    private String run(String to, Message message) throws InterruptedException {
        if (!to.matches(Notification.ADDRESSES)) {
            return "the user's name is no address; set notify.to";
        }
        ProcessBuilder builder =
                new ProcessBuilder("/bin/sh", "-c", rules.command(), "stoker-notify")
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment()
                .keySet()
                .retainAll(Set.of("PATH", "HOME", "USER", "LOGNAME", "LANG", "TZ"));
        builder.environment()
                .putAll(
                        Map.of(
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

    /// Waits up to [#STOP_TIMEOUT] for the notifications that are not yet sent.
    @Override
    public void close() {
        try {
            subscription.close();
        } catch (Exception never) {
            throw new IllegalStateException("ending a subscription cannot fail", never);
        }
        thread.interrupt();
        try {
            thread.join(STOP_TIMEOUT.plusSeconds(1));
        } catch (InterruptedException again) {
            Thread.currentThread().interrupt();
        }
    }
}
