package io.stoker.server.http.pipeline;

import io.stoker.server.http.Problem;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.spec.document.Suggestions;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Reports query parameters that the route does not know. Released callers may send any, so the
/// reply only names them in `Warning`. A caller that asks for strict handling (RFC 7240) is refused
/// before the handler runs: a misspelt `dryRun` must not submit the job.
final class QueryFilter implements Filter {
    private static final Pattern STRICT = Pattern.compile("(?i)\\bhandling\\s*=\\s*\"?strict\\b");
    private static final int MAX_NAMES = 5;
    private static final int MAX_NAME_LENGTH = 40;

    @Override
    public Reply apply(Request request, Route.Handler next) {
        List<String> unknown = request.query().unknown();
        if (unknown.isEmpty()) {
            return next.handle(request);
        }
        if (request.header("prefer").filter(STRICT.asPredicate()).isPresent()) {
            throw Problem.parameter(
                    printable(unknown.getFirst()), refusal(request.route(), unknown.getFirst()));
        }
        return switch (next.handle(request)) {
            case Reply.Full full -> full.with("Warning", warning(unknown));
            case Reply.Live live -> live.with("Warning", warning(unknown));
            case Reply upgraded -> upgraded;
        };
    }

    private static String refusal(Route route, String name) {
        List<String> known = route.parameters().stream().map(Route.Parameter::name).toList();
        String hint = Suggestions.hint(name, known);
        String all = known.isEmpty() ? "; it takes none" : "; it takes " + String.join(", ", known);
        return "unknown query parameter of %s %s%s"
                .formatted(route.method(), route.template(), hint.isEmpty() ? all : hint);
    }

    private static String warning(List<String> unknown) {
        String names =
                unknown.stream()
                        .limit(MAX_NAMES)
                        .map(QueryFilter::printable)
                        .collect(Collectors.joining(", "));
        int more = unknown.size() - MAX_NAMES;
        return "299 - \"ignored unknown query parameters: %s%s\""
                .formatted(names, more > 0 ? " and %d more".formatted(more) : "");
    }

    /// Percent-encoding leaves no quote, comma or line break that could end the header.
    private static String printable(String name) {
        String encoded = URLEncoder.encode(name, StandardCharsets.UTF_8);
        return encoded.length() > MAX_NAME_LENGTH
                ? encoded.substring(0, MAX_NAME_LENGTH) + "..."
                : encoded;
    }
}
