package io.stoker.simulator.serve;

import io.stoker.control.route.Demand;
import io.stoker.control.route.Refusal;
import io.stoker.control.route.Result;
import io.stoker.control.route.ServiceRouter;
import io.stoker.control.route.Targets;
import io.stoker.control.route.Ticket;
import io.stoker.control.service.GatewayReport;
import io.stoker.simulator.serve.ServiceLoad.Request;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Single requests through the gateway's own router, to replicas with slots and a prefix cache.
final class RequestTraffic implements Traffic, ServiceRouter.Listener<Request> {
    private static final long REPORT_MILLIS = 1_000;

    private static final class Server {
        final ArrayDeque<Ticket<Request>> waiting = new ArrayDeque<>();
        final PrefixCache cache;
        int running;

        Server(long cacheTokens) {
            cache = new PrefixCache(cacheTokens);
        }
    }

    private record Running(
            long endMillis,
            long order,
            long epoch,
            Ticket<Request> ticket,
            long firstMillis,
            int cachedTokens)
            implements Comparable<Running> {
        @Override
        public int compareTo(Running other) {
            int byTime = Long.compare(endMillis, other.endMillis);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    private final SimulatedService service;
    private final List<Request> requests;
    private final ServiceTally tally;
    private final ServiceRouter<Request> router;
    private final TreeMap<Long, Server> servers = new TreeMap<>();
    private final TreeSet<Running> running = new TreeSet<>();
    private final int slots;
    private long nowMillis;
    private long reportedMillis;
    private long started;
    private int next;
    private int ready;

    RequestTraffic(
            SimulatedService service, ServiceLoad.Requests load, ServiceTally tally, long seed) {
        this.service = service;
        this.requests = load.all();
        this.tally = tally;
        this.router =
                new ServiceRouter<>(0, service.spec().name(), service.spec().route(), seed, this);
        int limit = service.spec().route().maxConcurrency();
        this.slots =
                Math.min(
                        limit == 0 ? Integer.MAX_VALUE : limit,
                        (int) Math.ceil(service.replica().slots()));
    }

    @Override
    public long nextMillis() {
        long at =
                Math.min(
                        router.wakeAt(),
                        router.urgent() ? nowMillis : reportedMillis + REPORT_MILLIS);
        at = running.isEmpty() ? at : Math.min(at, running.first().endMillis());
        return next < requests.size() ? Math.min(at, requests.get(next).atMillis()) : at;
    }

    @Override
    public Optional<GatewayReport> due(long millis, long index) {
        nowMillis = millis;
        while (!running.isEmpty() && running.first().endMillis() <= millis) {
            Running done = running.removeFirst();
            tally.answered(
                    done.ticket().request(),
                    done.epoch(),
                    done.firstMillis(),
                    millis,
                    done.cachedTokens());
            server(done.epoch()).running--;
            startWaiting(done.epoch());
            router.finish(millis, done.ticket(), Result.SUCCESS);
        }
        while (next < requests.size() && requests.get(next).atMillis() <= millis) {
            Request request = requests.get(next++);
            tally.arrived(millis, 1);
            router.arrive(millis, request, Demand.of("", request.blocks()));
        }
        router.wake(millis);
        if (millis < reportedMillis + REPORT_MILLIS && !router.urgent()) {
            return Optional.empty();
        }
        GatewayReport report =
                ServiceRouter.report(millis, service.spec().name(), index, List.of(router));
        tally.demand(
                reportedMillis, millis, report.loads().getFirst().concurrency() / slots, ready);
        reportedMillis = millis;
        return Optional.of(report);
    }

    @Override
    public void endpoints(long millis, Targets targets) {
        nowMillis = millis;
        ready = targets.revisions().size();
        router.update(millis, service.spec().route(), targets);
    }

    @Override
    public void stopped(long millis, long epoch) {
        nowMillis = millis;
        Server server = servers.remove(epoch);
        if (server == null) {
            return;
        }
        for (Running cut : running.stream().filter(one -> one.epoch() == epoch).toList()) {
            running.remove(cut);
            fail(cut.ticket(), cut.firstMillis() > millis);
        }
        server.waiting.forEach(ticket -> fail(ticket, true));
    }

    private void fail(Ticket<Request> ticket, boolean beforeFirstByte) {
        if (!beforeFirstByte || !router.retry(nowMillis, ticket, Result.FAILURE)) {
            tally.refused(ticket.arrivedAt(), 1);
            router.finish(nowMillis, ticket, Result.FAILURE);
        }
    }

    @Override
    public boolean over(long millis) {
        return next == requests.size() && router.open() + router.waiting() == 0;
    }

    @Override
    public void send(Ticket<Request> ticket, long epoch) {
        server(epoch).waiting.add(ticket);
        startWaiting(epoch);
    }

    @Override
    public void refuse(Ticket<Request> ticket, Refusal reason, long retryAfterMillis) {
        tally.refused(ticket.arrivedAt(), 1);
    }

    private Server server(long epoch) {
        return servers.computeIfAbsent(epoch, _ -> new Server(service.replica().cacheTokens()));
    }

    private void startWaiting(long epoch) {
        Server server = server(epoch);
        while (server.running < slots && !server.waiting.isEmpty()) {
            Ticket<Request> ticket = server.waiting.removeFirst();
            Request request = ticket.request();
            int cached = server.cache.use(request);
            long firstMillis =
                    nowMillis + service.replica().prefillMillis(request.promptTokens() - cached);
            long endMillis = firstMillis + request.outputTokens() * service.replica().tokenMillis();
            server.running++;
            running.add(new Running(endMillis, started++, epoch, ticket, firstMillis, cached));
        }
    }
}
