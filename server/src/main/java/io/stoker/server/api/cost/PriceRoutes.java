package io.stoker.server.api.cost;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.cost.Price;
import io.stoker.api.cost.PriceChange;
import io.stoker.model.access.AccessRole;
import io.stoker.model.command.PriceCommand;
import io.stoker.model.cost.Curve;
import io.stoker.model.cost.Prices;
import io.stoker.model.cost.Rate;
import io.stoker.model.event.PriceEvent;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.cost.Costs;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Json;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.view.Views;
import io.stoker.spec.document.GpuNames;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// `/api/v1/prices`.
public final class PriceRoutes implements ResourceApi {
    private static final String PATH = "/api/v1/prices";
    private static final String TAG = "cost";
    private static final int MAX_TYPE_LENGTH = 128;

    private final Asking asking;
    private final Views views;

    public PriceRoutes(Asking asking) {
        this.asking = asking;
        this.views = asking.controller().views();
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                PATH,
                                TAG,
                                "Prices and carbon intensity, including the cluster's GPU types that have no price",
                                this::list)
                        .needs(AccessRole.VIEWER)
                        .paged()
                        .lists(Price.class),
                Route.get(
                                PATH + "/{name}",
                                TAG,
                                "The price of a GPU type, `*`, `energy` or `carbon`",
                                request -> reply(name(request)))
                        .needs(AccessRole.VIEWER)
                        .replies(Price.class),
                Route.put(
                                PATH + "/{name}",
                                TAG,
                                "Sets a price from now or a later time on",
                                this::put)
                        .needsClusterWide(AccessRole.OPERATOR)
                        .forGuests()
                        .takes(PriceChange.class)
                        .replies(Price.class),
                Route.delete(
                                PATH + "/{name}",
                                TAG,
                                "Unsets a price from now or a later time on",
                                this::delete)
                        .needsClusterWide(AccessRole.OPERATOR)
                        .forGuests()
                        .query("from", "string", "default now")
                        .replies(Price.class));
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(new EventFamily<>(PriceEvent.class, PriceRoutes::describe));
    }

    private static EventText describe(PriceEvent event) {
        return switch (event) {
            case PriceEvent.RateSet(String name, Rate.Period period, String by) -> {
                String value =
                        period.curve()
                                .map(Curve::values)
                                .map(all ->
                                        all.size() == 1
                                                ? all.getFirst() + " " + unit(name)
                                                : "a series of " + all.size() + " values")
                                .orElse("unset");
                yield EventText.of(
                                "%s is %s from %s, set by %s",
                                name, value, String.valueOf(Json.time(period.fromAt())), by)
                        .by(by)
                        .about("Price", null, name);
            }
        };
    }

    private Reply list(Request request) {
        Prices prices = views.prices();
        SortedSet<String> names = new TreeSet<>();
        prices.rates().forEach(rate -> names.add(rate.name()));
        Bodies.gpuTypes(views).forEach(type -> names.add(Rate.gpu(type)));
        return Listing.of(request.query())
                .page("PriceList", views.index(), List.copyOf(names), name -> shape(prices, name));
    }

    private Reply put(Request request) {
        Rate.Period period =
                Bodies.fields(request, fields -> PriceBody.read(fields, asking.controller().now()));
        String name = name(request);
        Prices prices = views.prices();
        if (rate(prices, name).isEmpty() && prices.rates().size() >= Rate.MAX_RATES) {
            throw Problem.parameter(
                    "name",
                    "expected at most %d prices, found one more: %s; let * cover GPU types"
                            .formatted(Rate.MAX_RATES, name));
        }
        return set(request, name, period);
    }

    private Reply delete(Request request) {
        String name = name(request);
        long now = asking.controller().now();
        long from;
        try {
            from = request.query().value("from").map(text -> PriceBody.from(text, now)).orElse(now);
        } catch (IllegalArgumentException wrong) {
            throw new ProblemException(
                    Problem.of(ProblemCode.INVALID_PARAMETER, String.valueOf(wrong.getMessage())));
        }
        if (rate(views.prices(), name).isEmpty()) {
            throw Problem.parameter(
                    "name", "%s was never set; `stoker prices` lists the prices".formatted(name));
        }
        return set(request, name, new Rate.Period(from, Optional.empty()));
    }

    private Reply set(Request request, String name, Rate.Period period) {
        asking.ask(at -> new PriceCommand.SetRate(at, name, period, Callers.by(request)));
        return reply(name);
    }

    private String name(Request request) {
        return name(request.pathValue("name"), views);
    }

    /// {@return the rate's name, with a GPU type spelled as the cluster spells it}
    public static String name(String given, Views views) {
        if (given.equalsIgnoreCase(Rate.ENERGY) || given.equalsIgnoreCase(Rate.CARBON)) {
            return given.toLowerCase(Locale.ROOT);
        }
        String type =
                given.startsWith(Rate.GPU_PREFIX)
                        ? given.substring(Rate.GPU_PREFIX.length())
                        : given;
        if (type.isBlank()
                || type.length() > MAX_TYPE_LENGTH
                || type.chars().anyMatch(Character::isISOControl)) {
            throw Problem.parameter(
                    "name",
                    "expected energy, carbon, * or a GPU type of 1 to 128 printable characters");
        }
        Collection<String> types = Bodies.gpuTypes(views);
        return Rate.gpu(
                types.contains(type)
                        ? type
                        : types.stream()
                                .filter(type::equalsIgnoreCase)
                                .findFirst()
                                .orElseGet(() -> resolved(type, types, views)));
    }

    /// Reads the name as job files do. A price that is stored under it stays reachable.
    private static String resolved(String type, Collection<String> types, Views views) {
        if (type.equals("*")
                || views.prices().rates().stream()
                        .anyMatch(rate -> rate.name().equals(Rate.gpu(type)))) {
            return type;
        }
        List<String> found = GpuNames.resolve(type, types);
        if (found.size() != 1) {
            throw Problem.parameter(
                    "name",
                    "expected * or one GPU type, found %s; the cluster has %s"
                            .formatted(type, types));
        }
        return found.getFirst();
    }

    private Reply reply(String name) {
        return Reply.json(shape(views.prices(), name));
    }

    private static Optional<Rate> rate(Prices prices, String name) {
        return prices.rates().stream().filter(rate -> rate.name().equals(name)).findFirst();
    }

    private Price shape(Prices prices, String name) {
        long now = asking.controller().now();
        List<Rate.Period> all = rate(prices, name).map(Rate::periods).orElse(List.of());
        long begun = all.stream().filter(period -> period.fromAt() <= now).count();
        return new Price(
                V1,
                "Price",
                name,
                unit(name),
                Costs.orNull(prices.valueAt(name, now)),
                all.stream().skip(Math.max(0, begun - 1)).map(PriceRoutes::shape).toList());
    }

    private static Price.Period shape(Rate.Period period) {
        List<Double> values = period.curve().map(Curve::values).orElse(List.of());
        if (values.size() < 2) {
            return new Price.Period(Json.time(period.fromAt()), values, null, null);
        }
        Curve curve = period.curve().orElseThrow();
        long first =
                period.fromAt()
                        - Math.floorMod(
                                period.fromAt() - curve.originAt(),
                                curve.stepMillis() * values.size());
        return new Price.Period(
                Json.time(period.fromAt()), values, curve.stepMillis() / 1_000.0, Json.time(first));
    }

    private static String unit(String name) {
        return switch (name) {
            case Rate.ENERGY -> "dollars per kWh";
            case Rate.CARBON -> "grams CO2 per kWh";
            default -> "dollars per GPU-hour";
        };
    }
}
