package io.stoker.server.api.gateway;

import static io.stoker.api.ApiVersion.V1;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.stoker.api.service.TokenUsage;
import io.stoker.model.access.AccessRole;
import io.stoker.model.event.Event;
import io.stoker.model.key.BudgetPeriod;
import io.stoker.model.key.TokenCount;
import io.stoker.model.key.UsageLabels;
import io.stoker.model.key.UsageRow;
import io.stoker.model.usage.UsageEntry;
import io.stoker.server.access.Identity;
import io.stoker.server.api.gateway.ReplicaCosts.Amount;
import io.stoker.server.api.gateway.ReplicaCosts.Owned;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.history.UsageQuery;
import io.stoker.server.http.Json;
import io.stoker.server.http.Problem;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.http.TimeRange;
import io.stoker.server.metrics.Metrics;
import io.stoker.server.port.Controller;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// `/api/v1/usage/tokens` and `/metrics/tokens`.
///
/// @param whole not a guarded one: a token's cost depends on everybody's calls
public record TokenUsageRoutes(Controller whole) implements ResourceApi {
    private static final List<String> GROUPS =
            List.of("key", "user", "model", "service", "queue", "day", "month");
    private static final int MAX_SERIES = 1_000;

    private record Sum(TokenCount count, Amount cost) {
        Sum plus(Sum other) {
            return new Sum(count.plus(other.count), cost.plus(other.cost));
        }
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                "/api/v1/usage/tokens",
                                "cost",
                                "Tokens of your calls and your services, with their GPU cost; all for operators",
                                this::report)
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .query(
                                "by",
                                "string",
                                "key, user (default), model, service, queue, day or month; several separated by commas")
                        .query(
                                "since",
                                "string",
                                "such as 2026-11, 2026-11-01 or 7d; rounded down to a day")
                        .query("until", "string", "rounded down to a day; default now")
                        .query("zone", "string", "only UTC")
                        .query("user", "string", "only this caller")
                        .query("service", "string", "only this service")
                        .query("queue", "string", "only services of this queue and those below it")
                        .replies(TokenUsage.class),
                Route.get(
                                "/metrics/tokens",
                                "metrics",
                                "Tokens by key, user and model, as far as the caller may see them",
                                this::scrape)
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.SELF));
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(
                new EventFamily<>(
                        Event.UsageChanged.class, _ -> EventText.of("tokens were counted")));
    }

    private List<UsageEntry.Account> accounts() {
        return whole.views().resources(UsageEntry.KIND, UsageEntry.class).stream()
                .filter(UsageEntry.Account.class::isInstance)
                .map(UsageEntry.Account.class::cast)
                .toList();
    }

    private static boolean sees(Identity who, UsageLabels labels) {
        return who.uses(labels.queue())
                && (who.role().includes(AccessRole.OPERATOR)
                        || who.user().equals(labels.user())
                        || who.user().equals(labels.owner()));
    }

    private static boolean wanted(Request request, UsageLabels labels) {
        Request.Query query = request.query();
        return sees(request.caller(), labels)
                && query.value("user").map(labels.user()::equals).orElse(true)
                && query.value("service").map(labels.service()::equals).orElse(true)
                && query.value("queue")
                        .map(queue -> (labels.queue() + "/").startsWith(queue + "/"))
                        .orElse(true);
    }

    private static List<String> groups(Request request) {
        String asked = request.query().value("by").orElse("user");
        List<String> by =
                Arrays.stream(asked.toLowerCase(Locale.ROOT).split(","))
                        .map(String::strip)
                        .distinct()
                        .toList();
        if (!GROUPS.containsAll(by)) {
            throw Problem.parameter(
                    "by",
                    "expected key, user, model, service, queue, day or month for tokens, found "
                            + asked);
        }
        return by;
    }

    private Reply report(Request request) {
        List<String> by = groups(request);
        long now = whole.now();
        TimeRange range = TimeRange.of(request.query(), now);
        if (!range.zone().normalized().equals(ZoneOffset.UTC)) {
            throw Problem.parameter(
                    "zone",
                    "tokens are summed by days of UTC, found %s; leave it out"
                            .formatted(range.zone()));
        }
        long sinceAt = UsageEntry.Account.periodOf(range.sinceAt(), now).startAt(range.sinceAt());
        long lastAt = Math.min(range.untilAt(), BudgetPeriod.DAY.endAt(now));
        long untilAt = UsageEntry.Account.periodOf(lastAt, now).startAt(lastAt);
        Map<Owned, Long> since = new HashMap<>();
        Map<Owned, TokenCount> totals = new HashMap<>();
        List<UsageRow> rows = new ArrayList<>();
        for (UsageEntry.Account account : accounts()) {
            boolean wanted = wanted(request, account.labels());
            for (TokenCount day : account.days()) {
                // What replicas held before any token was counted is left out.
                since.merge(owned(account.labels()), Math.max(sinceAt, day.at()), Math::min);
                if (day.at() >= sinceAt && day.at() < untilAt) {
                    totals.merge(owned(account.labels()), day, TokenCount::plus);
                    if (wanted) {
                        rows.add(new UsageRow(account.labels(), day));
                    }
                }
            }
        }
        since.keySet()
                .retainAll(
                        rows.stream().map(row -> owned(row.labels())).collect(Collectors.toSet()));
        var period = new Period(sinceAt, untilAt, range.isRounded(sinceAt, untilAt, now));
        return Reply.json(
                grouped(
                        by,
                        period,
                        rows,
                        totals,
                        ReplicaCosts.of(whole.views(), since, untilAt, now)));
    }

    private record Period(long sinceAt, long untilAt, boolean rounded) {}

    private static TokenUsage grouped(
            List<String> by,
            Period period,
            List<UsageRow> rows,
            Map<Owned, TokenCount> totals,
            Map<Owned, Amount> costs) {
        SortedMap<String[], Sum> sums = new TreeMap<>(Arrays::compare);
        for (UsageRow row : rows) {
            Owned service = owned(row.labels());
            double share =
                    (double) row.count().tokens()
                            / Math.max(1, totals.getOrDefault(service, row.count()).tokens());
            sums.merge(
                    by.stream().map(group -> name(group, row)).toArray(String[]::new),
                    new Sum(row.count(), costs.getOrDefault(service, Amount.UNKNOWN).times(share)),
                    Sum::plus);
            if (sums.size() > UsageQuery.MAX_ROWS) {
                throw Problem.parameter(
                        "by",
                        "expected at most %d sums, found more; ask for a shorter time or fewer groups"
                                .formatted(UsageQuery.MAX_ROWS));
            }
        }
        return new TokenUsage(
                V1,
                "TokenUsage",
                Json.time(period.sinceAt()),
                Json.time(period.untilAt()),
                period.rounded(),
                sums.entrySet().stream()
                        .map(one -> item(one.getValue(), by, one.getKey()))
                        .toList(),
                item(
                        sums.values().stream()
                                .reduce(new Sum(TokenCount.ZERO, Amount.ZERO), Sum::plus),
                        List.of()));
    }

    private static Owned owned(UsageLabels labels) {
        return new Owned(labels.service(), labels.owner());
    }

    private static String name(String group, UsageRow row) {
        LocalDate day = LocalDate.ofInstant(Instant.ofEpochMilli(row.count().at()), ZoneOffset.UTC);
        return switch (group) {
            case "key" -> row.labels().key();
            case "user" -> row.labels().user();
            case "model" -> row.labels().model();
            case "service" -> row.labels().service();
            case "queue" -> row.labels().queue();
            case "day" -> day.toString();
            default -> YearMonth.from(day).toString();
        };
    }

    private static TokenUsage.Item item(Sum sum, List<String> by, String... names) {
        Map<String, String> name = new HashMap<>();
        for (int i = 0; i < names.length; i++) {
            name.put(by.get(i), names[i]);
        }
        TokenCount count = sum.count();
        Amount million = sum.cost().times(1e6 / count.tokens());
        return new TokenUsage.Item(
                name.get("key"),
                name.get("user"),
                name.get("model"),
                name.get("service"),
                name.get("queue"),
                name.get("day"),
                name.get("month"),
                count.requests(),
                count.estimated(),
                count.prompt(),
                count.completion(),
                known(sum.cost().gpuHours()),
                known(sum.cost().dollars()),
                known(million.gpuHours()),
                known(million.dollars()));
    }

    private static @Nullable Double known(double value) {
        return Double.isFinite(value) ? value : null;
    }

    private Reply scrape(Request request) {
        Counter counter =
                Counter.builder()
                        .name("stoker_model_tokens_total")
                        .help("Prompt and completion tokens by key, user and model")
                        .labelNames("key", "user", "model", "type")
                        .withoutExemplars()
                        .build();
        List<UsageEntry.Account> newest =
                accounts().stream()
                        .filter(one -> sees(request.caller(), one.labels()))
                        .sorted(Comparator.comparingLong(one -> -one.days().getLast().at()))
                        .limit(MAX_SERIES)
                        .toList();
        for (UsageEntry.Account account : newest) {
            UsageLabels of = account.labels();
            TokenCount sum = account.days().stream().reduce(TokenCount.ZERO, TokenCount::plus);
            counter.labelValues(of.key(), of.user(), of.model(), "prompt").inc(sum.prompt());
            counter.labelValues(of.key(), of.user(), of.model(), "completion")
                    .inc(sum.completion());
        }
        Metrics.Page page =
                Metrics.page(
                        request.header("accept").orElse(""), MetricSnapshots.of(counter.collect()));
        return new Reply.Full(200, page.contentType(), page.body(), Map.of());
    }
}
