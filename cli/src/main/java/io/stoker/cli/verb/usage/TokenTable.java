package io.stoker.cli.verb.usage;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.service.TokenUsage;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.AllClusters;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Query;
import io.stoker.client.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `stoker usage --tokens`.
final class TokenTable {
    private TokenTable() {}

    static int print(Arguments arguments, Session session, String by, Query query) {
        OutputFormat format = Listing.format(arguments);
        Listing<TokenUsage.Item> listing = listing(by, format.forPeople());
        var all = AllClusters.ask(arguments, session, client -> client.tokenUsage(query));
        if (all.isPresent()) {
            return all.get()
                    .print(
                            listing,
                            format,
                            reply -> UsageVerb.rows(reply, format, TokenUsage.Item.class));
        }
        Reply<TokenUsage> reply = Servers.client(arguments, session).tokenUsage(query);
        if (format.forPeople() && reply.value().items().isEmpty()) {
            session.say("No calls of models were counted in this period.");
        } else {
            listing.print(
                    session,
                    format,
                    reply.json(),
                    UsageVerb.rows(reply, format, TokenUsage.Item.class).values());
        }
        if (reply.value().rounded()) {
            session.out().flush();
            session.say("note: " + UsageVerb.period(reply.value().since(), reply.value().until()));
        }
        return ExitCode.OK;
    }

    private static Listing<TokenUsage.Item> listing(String by, boolean forPeople) {
        List<Listing.Column<TokenUsage.Item>> columns = new ArrayList<>();
        for (String group : by.toLowerCase(Locale.ROOT).split(",")) {
            String total = columns.isEmpty() ? "total" : "";
            columns.add(
                    left(
                            group.strip().toUpperCase(Locale.ROOT),
                            item -> Objects.requireNonNullElse(name(item, group.strip()), total)));
        }
        int digits = forPeople ? 2 : 6;
        String unknown = forPeople ? "unknown" : "";
        columns.add(right("REQUESTS", TokenUsage.Item::requests));
        columns.add(right("ESTIMATED", TokenUsage.Item::estimatedRequests));
        columns.add(right("PROMPT", TokenUsage.Item::promptTokens));
        columns.add(right("COMPLETION", TokenUsage.Item::completionTokens));
        columns.add(
                right("DOLLARS", item -> UsageVerb.number(item.costDollars(), digits, unknown)));
        columns.add(
                right(
                        "GPU-HOURS/1M",
                        item ->
                                UsageVerb.number(
                                        item.gpuHoursPerMillionTokens(), digits, unknown)));
        columns.add(
                right(
                        "DOLLARS/1M",
                        item -> UsageVerb.number(item.dollarsPerMillionTokens(), digits, unknown)));
        return new Listing<>(
                "usage", item -> String.valueOf(columns.getFirst().cell().apply(item)), columns);
    }

    private static @Nullable String name(TokenUsage.Item item, String group) {
        return switch (group) {
            case "key" -> item.key();
            case "user" -> item.user();
            case "model" -> item.model();
            case "service" -> item.service();
            case "queue" -> item.queue();
            case "day" -> item.day();
            default -> item.month();
        };
    }
}
