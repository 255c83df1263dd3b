package io.stoker.kubernetes.edge;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.kubernetes.object.Extender;
import io.stoker.kubernetes.object.Extender.Answer;
import io.stoker.kubernetes.object.ParkedPods;
import io.stoker.raft.api.JournalMember;
import io.stoker.server.http.Json;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.listener.HttpLimits;
import io.stoker.server.port.LeaderLookout;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/// The HTTP routes that kube-scheduler calls.
///
/// Failures have the status 200 and the field `Error`, because kube-scheduler shows no other
/// reply's text. A follower redirects instead of relaying, so the leader sees the caller's
/// certificate, and sees it disconnect.
public final class ExtenderRoutes {
    /// Half of the port's connections stay free for the API.
    static final int MAX_HELD_BINDS = HttpLimits.DEFAULT.maxConnections() / 2;

    private static final long LEADER_MILLIS = 3_000;
    private static final long ANSWER_SECONDS = ParkedPods.MAX_MILLIS / 1_000 + 30;

    private final Extender extender;
    private final LeaderLookout lookout;
    private final String scheme;
    private final Semaphore binds = new Semaphore(MAX_HELD_BINDS);
    private final AtomicLong closedInSecond = new AtomicLong();
    private final Counter answers;

    /// @param tls whether the controllers' HTTP ports use TLS
    public ExtenderRoutes(
            Extender extender, LeaderLookout lookout, boolean tls, PrometheusRegistry registry) {
        this.extender = extender;
        this.lookout = lookout;
        this.scheme = tls ? "https://" : "http://";
        this.answers =
                Counter.builder()
                        .name("stoker_extender_answers_total")
                        .help("The leader's answers to kube-scheduler")
                        .labelNames("verb", "answer")
                        .register(registry);
        GaugeWithCallback.builder()
                .name("stoker_extender_held_binds")
                .help("Bind calls of kube-scheduler that wait for their answer")
                .callback(gauge -> gauge.call(MAX_HELD_BINDS - binds.availablePermits()))
                .register(registry);
    }

    public List<Route> routes() {
        return List.of(
                route("filter", "Choose a pod's node", this::filter),
                route("bind", "Bind a pod with its gang", this::bind));
    }

    private Route route(String verb, String summary, Route.Handler handler) {
        return Route.post("/extender/" + verb, "", summary, request -> atLeader(request, handler))
                .forSchedulers()
                .routine()
                .from(Route.Source.SELF);
    }

    private Reply atLeader(Request request, Route.Handler handler) {
        try {
            return switch (lookout.await(LEADER_MILLIS)) {
                case LeaderLookout.Here() -> handler.handle(request);
                case LeaderLookout.There(JournalMember leader) -> redirect(request, leader);
                case LeaderLookout.Nobody() ->
                        error(
                                "Stoker has no leader: a majority of its controllers must run and reach each other");
            };
        } catch (IllegalArgumentException malformed) {
            return error(String.valueOf(malformed.getMessage()));
        }
    }

    /// Closes one connection a second. Behind a Service, a later one reaches the leader and stays.
    private Reply redirect(Request request, JournalMember leader) {
        Reply.Full reply =
                Reply.empty(307)
                        .with("Location", scheme + leader.http() + request.route().template());
        long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        return closedInSecond.getAndSet(second) == second
                ? reply
                : reply.with("Connection", "close");
    }

    private Reply filter(Request request) {
        ExtenderCall call = ExtenderCall.filter(request.body());
        Answer answer =
                await(extender.filter(call.namespace(), call.name(), call.uid(), call.nodes()));
        answers.labelValues("filter", Json.lower(answer.kind())).inc();
        return switch (answer.kind()) {
            case NODE -> Reply.json(200, Map.of("NodeNames", List.of(answer.text())));
            // The pod's message counts the nodes of each reason: "1 reason from Stoker: ...".
            case UNSCHEDULABLE ->
                    Reply.json(
                            200,
                            Map.of(
                                    "NodeNames",
                                    List.of(),
                                    "FailedAndUnresolvableNodes",
                                    Map.of(
                                            call.nodes().getFirst(),
                                            Extender.REASON + answer.text())));
            case ERROR -> error(answer.text());
        };
    }

    private Reply bind(Request request) {
        ExtenderCall call = ExtenderCall.bind(request.body());
        if (!binds.tryAcquire()) {
            return error(
                    "Stoker holds %d bind calls, which is its limit; a larger gang needs kubeBinding: direct"
                            .formatted(MAX_HELD_BINDS));
        }
        try {
            CompletableFuture<Answer> held =
                    extender.bind(
                            call.namespace(), call.name(), call.uid(), call.nodes().getFirst());
            request.client().onDisconnect(() -> held.cancel(false));
            Answer answer = await(held);
            answers.labelValues("bind", Json.lower(answer.kind())).inc();
            return answer.kind() == Extender.Kind.NODE
                    ? Reply.json(200, Map.of())
                    : error(answer.text());
        } finally {
            binds.release();
        }
    }

    private static Answer await(CompletableFuture<Answer> answer) {
        try {
            return answer.get(ANSWER_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException bug) {
            throw new IllegalStateException(bug.getCause());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return Answer.error("Stoker is shutting down");
        } catch (TimeoutException | CancellationException late) {
            return Answer.error("Stoker did not answer in time");
        } finally {
            if (!answer.isDone()) {
                answer.cancel(false);
            }
        }
    }

    /// kube-scheduler takes an empty `Error` for success.
    private static Reply error(String why) {
        return Reply.json(200, Map.of("Error", why.isEmpty() ? "waits in Stoker" : why));
    }
}
