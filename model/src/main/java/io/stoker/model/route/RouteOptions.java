package io.stoker.model.route;

import java.util.List;
import java.util.regex.Pattern;

/// Further keys of a service's `route`.
///
/// @param burst requests that a rate limit allows at once; 0 to derive it from the rate
/// @param paths what callers may request, each as `[METHOD ]/PATH[*]`; empty for everything
/// @param origins of the web pages that may call the service, or `*`
/// @param sessionHeader requests with one value of it prefer one replica; empty for none
/// @param discoverModels whether gateways read the engine's `/v1/models`
/// @param streamUsage whether gateways add `stream_options.include_usage` to streamed requests
/// @param repeatsAll whether the service named the default number of `retries`, see
///   [RouteRules#repeatsAll]
public record RouteOptions(
        int burst,
        List<String> paths,
        List<String> origins,
        String sessionHeader,
        boolean discoverModels,
        boolean streamUsage,
        boolean repeatsAll) {
    private static final int MAX_ITEMS = 64;
    private static final Pattern PATH =
            Pattern.compile(
                    "((GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) )?/[!-~&&[^*?#]]{0,200}\\*?");
    private static final Pattern ORIGIN =
            Pattern.compile(
                    "\\*|(?!https:.*:443$|http:.*:80$)[a-z][a-z0-9+.-]{0,30}://([a-z0-9._-]{1,253}|\\[[0-9a-f:]{2,39}])(:\\d{1,5})?");
    private static final Pattern HEADER = Pattern.compile("[\\w-]{0,64}");

    public static final RouteOptions DEFAULT =
            new RouteOptions(0, List.of(), List.of(), "X-Session-Id", true, true, false);

    public RouteOptions {
        paths = List.copyOf(paths);
        origins = List.copyOf(origins);
        require(
                "paths",
                paths,
                PATH,
                "a path of at most 200 characters such as /v1/embeddings, /v1/* or GET /metrics");
        require(
                "origins",
                origins,
                ORIGIN,
                "* or an origin such as https://app.example.com, in lower case, without a path or default port");
        require(
                "sessionHeader",
                List.of(sessionHeader),
                HEADER,
                "a header's name of at most 64 characters");
    }

    private static void require(String key, List<String> values, Pattern form, String expected) {
        if (values.size() > MAX_ITEMS) {
            throw new IllegalArgumentException(
                    "%s: expected at most %d, found %d".formatted(key, MAX_ITEMS, values.size()));
        }
        for (String value : values) {
            if (!form.matcher(value).matches()) {
                throw new IllegalArgumentException(
                        "%s: expected %s, found %s".formatted(key, expected, value));
            }
        }
    }

    /// @param path as the replica gets it, without the query and without `..`
    public boolean allowsPath(String method, String path) {
        for (String rule : paths) {
            String asked = rule.startsWith("/") ? path : method + " " + path;
            if (rule.endsWith("*")
                    ? asked.regionMatches(0, rule, 0, rule.length() - 1)
                    : asked.equals(rule)) {
                return true;
            }
        }
        return paths.isEmpty();
    }

    public boolean allowsOrigin(String origin) {
        return origins.contains(origin) || origins.contains("*");
    }
}
