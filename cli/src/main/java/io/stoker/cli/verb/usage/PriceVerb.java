package io.stoker.cli.verb.usage;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.cost.Price;
import io.stoker.api.cost.PriceChange;
import io.stoker.api.table.CellText;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Query;
import io.stoker.client.Reply;
import io.stoker.model.text.Plural;
import io.stoker.spec.document.BeginTimes;
import io.stoker.spec.document.Quantities;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker price` and `stoker prices`.
public final class PriceVerb {
    private static final String NAMES =
            "A GPU type (dollars per GPU-hour), * for every other type, energy (dollars per kWh) or carbon (grams of CO2 per kWh)";

    private PriceVerb() {}

    public static Verb verb() {
        return Verb.group(
                "price",
                Verb.Group.ACCOUNTING,
                "Set the prices of GPU types and of energy, and the carbon intensity.",
                List.of("stoker price set H100 2.50", "stoker price delete H100"),
                () ->
                        List.of(
                                Verb.of(
                                        "set",
                                        "Set a price from now or a later time on.",
                                        List.of(
                                                "stoker price set H100 2.50",
                                                "stoker price set '*' 1 --from tomorrow",
                                                "stoker price set energy 0.12",
                                                "stoker price set carbon 420,380,150,200 --step 6h --from 00:00"),
                                        PriceVerb::declareSet,
                                        PriceVerb::set),
                                Verb.of(
                                        "delete",
                                        "Delete a price: cost is unknown from then on, unless * covers the type.",
                                        List.of("stoker price delete H100"),
                                        spec -> {
                                            Options.words(spec, "NAME", NAMES + ".");
                                            declareFrom(spec);
                                        },
                                        PriceVerb::unset),
                                Verb.of(
                                        "list",
                                        "List prices.",
                                        List.of("stoker price list"),
                                        spec -> {
                                            Options.names(spec);
                                            Options.outputAndServer(spec);
                                        },
                                        PriceVerb::list)));
    }

    public static Verb listVerb() {
        return new NamedVerb(
                "prices",
                Verb.Group.ACCOUNTING,
                "List the prices of GPU types and of energy, and the carbon intensity.",
                List.of("stoker prices", "stoker prices -o json")) {
            @Override
            public void declare(CommandSpec spec) {
                Options.outputAndServer(spec);
            }

            @Override
            public int run(Arguments arguments, Session session) {
                return list(arguments, session);
            }
        };
    }

    private static void declareSet(CommandSpec spec) {
        Options.words(
                spec,
                "NAME VALUE",
                NAMES + "; one number, or 24 with commas between for the hours of the day.");
        Options.text(
                spec,
                "SPAN",
                "The numbers are a series with this step, which begins at --from and repeats.",
                "--step");
        Options.text(
                spec,
                "OFFSET",
                "UTC offset for hourly prices, such as +01:00; default this machine's current offset.",
                "--utc-offset");
        declareFrom(spec);
    }

    private static void declareFrom(CommandSpec spec) {
        Options.text(
                spec,
                "TIME",
                "From this time on, which is not in the past; default now.",
                "--from");
        Options.outputAndServer(spec);
    }

    private static int set(Arguments arguments, Session session) {
        List<String> words = arguments.positionals();
        if (words.size() != 2) {
            throw CliFailure.usage(
                    "expected a name and a value, such as `stoker price set H100 2.50`, found %s; write * in quotes"
                            .formatted(Plural.of(words.size(), "argument")));
        }
        List<Double> values =
                Arrays.stream(words.getLast().split(",", -1)).map(PriceVerb::number).toList();
        String step = arguments.textOrNull("--step");
        boolean hourly = step == null && values.size() > 1;
        if (hourly && values.size() != 24) {
            throw CliFailure.usage(
                    "expected one number such as 2.50, 24 for the hours of the day, or a series with --step; found %d numbers"
                            .formatted(values.size()));
        }
        String offset =
                arguments
                        .text("--utc-offset")
                        .orElse(
                                hourly
                                        ? OffsetDateTime.now(ZoneId.systemDefault())
                                                .getOffset()
                                                .getId()
                                        : null);
        PriceChange change =
                new PriceChange(
                        step == null && !hourly ? values.getFirst() : null,
                        hourly ? values : null,
                        offset,
                        step == null ? null : values,
                        step,
                        from(arguments));
        return print(
                arguments,
                session,
                Servers.client(arguments, session).prices().set(words.getFirst(), change));
    }

    private static double number(String word) {
        return Quantities.number(word.strip())
                .map(BigDecimal::doubleValue)
                .filter(Double::isFinite)
                .orElseThrow(() ->
                        CliFailure.usage(
                                "VALUE: expected a number from 0 to 10000 such as 2.50, found "
                                        + word));
    }

    /// {@return `--from`, with days and times of day read on this machine's clock}
    private static @Nullable String from(Arguments arguments) {
        return arguments
                .text("--from")
                .map(text -> {
                    OptionalLong at =
                            BeginTimes.millis(
                                    text, System.currentTimeMillis(), ZoneId.systemDefault());
                    return at.isEmpty() || BeginTimes.isSpan(text)
                            ? text
                            : Instant.ofEpochMilli(at.getAsLong()).toString();
                })
                .orElse(null);
    }

    private static int unset(Arguments arguments, Session session) {
        String name = arguments.only("name");
        return print(
                arguments,
                session,
                Servers.client(arguments, session).prices().unset(name, from(arguments)));
    }

    private static int print(Arguments arguments, Session session, Reply<Price> price) {
        listing().print(session, Listing.format(arguments), price);
        return ExitCode.OK;
    }

    private static int list(Arguments arguments, Session session) {
        listing()
                .printNamed(
                        arguments,
                        session,
                        Servers.client(arguments, session)
                                .prices()
                                .list(Query.NONE, Integer.MAX_VALUE));
        return ExitCode.OK;
    }

    private static Listing<Price> listing() {
        return new Listing<>(
                "price",
                Price::name,
                List.of(
                        left("NAME", price -> price.name().replaceFirst("^gpu:", "")),
                        right(
                                "NOW",
                                price -> price.value() == null ? "unknown" : plain(price.value())),
                        left("UNIT", Price::unit),
                        left(
                                "PERIODS",
                                price ->
                                        price.periods().isEmpty()
                                                ? (price.value() == null ? "not set" : "as *")
                                                : String.join(
                                                        "; ",
                                                        price.periods().stream()
                                                                .map(PriceVerb::period)
                                                                .toList()))));
    }

    private static String period(Price.Period period) {
        List<Double> values = period.values();
        Double step = period.stepSeconds();
        String what =
                values.isEmpty()
                        ? "unset"
                        : step == null
                                ? plain(values.getFirst())
                                : "%s to %s in %d steps of %s"
                                        .formatted(
                                                plain(Collections.min(values)),
                                                plain(Collections.max(values)),
                                                values.size(),
                                                CellText.age(step.longValue()));
        return what + " from " + Cells.time(period.from());
    }

    private static String plain(double value) {
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }
}
