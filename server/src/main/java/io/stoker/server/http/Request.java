package io.stoker.server.http;

import io.stoker.server.access.Identity;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// One request, free of the web server's types. Belongs to the thread that handles it.
public final class Request {

    private static final java.util.regex.Pattern NUMBER =
            java.util.regex.Pattern.compile("\\d{1,18}");

    private final String method;
    private final String path;
    private Query query;
    private final Function<String, Optional<String>> headers;
    private final Optional<byte[]> body;
    private final String id;
    private List<AuditedPart> auditedParts = List.of();
    private boolean unknownWhenRead;
    private Client client = Client.NONE;
    private RouteTable.Match match = new RouteTable.Nothing();
    private Optional<Identity> caller = Optional.empty();

    /// @param body empty when it was too large to be read
    public Request(
            String method,
            String path,
            Query query,
            Function<String, Optional<String>> headers,
            Optional<byte[]> body,
            String id) {
        this.method = method;
        this.path = path;
        this.query = query;
        this.headers = headers;
        this.body = body;
        this.id = id;
    }

    public String method() {
        return method;
    }

    public String path() {
        return path;
    }

    public Query query() {
        return query;
    }

    public Optional<String> header(String name) {
        return headers.apply(name);
    }

    public byte[] body() {
        return body.orElseGet(() -> new byte[0]);
    }

    /// One of several changes that a request asks for.
    ///
    /// @param what such as `POST /api/v1/jobs/12/cancel`
    /// @param refusal the HTTP status of its own refusal; 0 if it fares as the request does
    public record AuditedPart(String what, int refusal) {}

    /// Names the changes that this request makes together. Each gets a line in the audit log.
    public void auditParts(List<AuditedPart> parts) {
        auditedParts = List.copyOf(parts);
    }

    public List<AuditedPart> auditedParts() {
        return auditedParts;
    }

    public boolean bodyTooLarge() {
        return body.isEmpty();
    }

    /// {@return whether the body was dropped because the caller was not known then}
    public boolean unknownWhenRead() {
        return unknownWhenRead;
    }

    public Request unknownWhenRead(boolean unknown) {
        unknownWhenRead = unknown;
        return this;
    }

    /// {@return the id that replies and logs carry}
    public String id() {
        return id;
    }

    /// {@return the part of the path that stands for `{name}`}
    public String pathValue(String name) {
        String value = found().pathValues().get(name);
        if (value == null) {
            throw new IllegalStateException("the route has no {" + name + "}");
        }
        return value;
    }

    /// {@return the number in the path, or a problem that says that there is no such thing}
    public long pathNumber(String name, String code, String thing) {
        String text = pathValue(name);
        if (NUMBER.matcher(text).matches()) {
            return Long.parseLong(text);
        }
        throw new ProblemException(
                Problem.of(code, "%s: expected a number, found %s".formatted(thing, text)));
    }

    /// {@return whether the caller takes this media type rather than JSON}
    public boolean prefers(String mediaType) {
        String accept = header("accept").orElse("");
        int wanted = accept.indexOf(mediaType);
        int json = accept.indexOf("application/json");
        return wanted >= 0 && (json < 0 || wanted < json);
    }

    /// {@return the body's media type without its parameters, empty when none was sent}
    String contentType() {
        String type = header("content-type").orElse("");
        int semicolon = type.indexOf(';');
        return (semicolon < 0 ? type : type.substring(0, semicolon))
                .strip()
                .toLowerCase(java.util.Locale.ROOT);
    }

    /// Notes who is connected.
    public Request from(Client value) {
        client = value;
        return this;
    }

    public Client client() {
        return client;
    }

    /// Notes what the path leads to.
    public void matched(RouteTable.Match value) {
        match = value;
        if (value instanceof RouteTable.Found found) {
            query = new Query(query.entries(), found.route()::knows);
        }
    }

    public RouteTable.Match match() {
        return match;
    }

    public Route route() {
        return found().route();
    }

    private RouteTable.Found found() {
        if (match instanceof RouteTable.Found found) {
            return found;
        }
        throw new IllegalStateException("%s has no route".formatted(path));
    }

    /// Notes who calls.
    public void identified(Identity who) {
        caller = Optional.of(who);
    }

    /// {@return who calls; empty on open routes and before the token is checked}
    public Optional<Identity> knownCaller() {
        return caller;
    }

    /// {@return who calls}
    public Identity caller() {
        return caller.orElseThrow(
                () -> new IllegalStateException("%s is open: nobody is known".formatted(path)));
    }

    /// {@return whether it may change something}
    public boolean changes() {
        return switch (method) {
            case "GET", "HEAD", "OPTIONS" -> false;
            default -> true;
        };
    }

    /// {@return the same request with one more header}
    public Request withHeader(String name, String value) {
        Function<String, Optional<String>> more =
                asked -> asked.equals(name) ? Optional.of(value) : headers.apply(asked);
        Request copy = new Request(method, path, query, more, body, id);
        copy.match = match;
        copy.client = client;
        copy.caller = caller;
        return copy;
    }

    /// {@return path and query as they are sent}
    public String pathAndQuery() {
        StringBuilder out = new StringBuilder(path);
        char joint = '?';
        for (Map.Entry<String, String> entry : query.entries()) {
            out.append(joint).append(encoded(entry.getKey()));
            out.append('=').append(encoded(entry.getValue()));
            joint = '&';
        }
        return out.toString();
    }

    private static String encoded(String text) {
        return java.net.URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /// Query parameters, in the order they came.
    ///
    /// @param declared whether the route declares a name
    public record Query(List<Map.Entry<String, String>> entries, Predicate<String> declared) {
        public static final Query EMPTY = new Query(List.of(), _ -> true);

        public Query {
            entries = List.copyOf(entries);
        }

        /// {@return the names that were sent and are not declared}
        public List<String> unknown() {
            return entries.stream()
                    .map(Map.Entry::getKey)
                    .filter(declared.negate())
                    .distinct()
                    .toList();
        }

        /// Callers are told that an undeclared parameter is ignored, so no handler may read one.
        private void checkDeclared(String name) {
            assert declared.test(name) : "the route does not declare the query parameter " + name;
        }

        /// {@return the parameter's last value, unless it is absent or empty}
        public Optional<String> value(String name) {
            checkDeclared(name);
            String found = "";
            for (Map.Entry<String, String> entry : entries) {
                if (entry.getKey().equals(name)) {
                    found = entry.getValue();
                }
            }
            return found.isEmpty() ? Optional.empty() : Optional.of(found);
        }

        /// {@return the whole number under the name}
        public Optional<Long> number(String name) {
            return value(name)
                    .map(text -> {
                        if (!text.matches("-?\\d{1,18}")) {
                            throw Problem.parameter(name, "expected a whole number, found " + text);
                        }
                        return Long.parseLong(text);
                    });
        }

        /// {@return whether the parameter is there and not `false`}
        public boolean flag(String name) {
            checkDeclared(name);
            for (Map.Entry<String, String> entry : entries) {
                if (entry.getKey().equals(name)) {
                    return !entry.getValue().equals("false");
                }
            }
            return false;
        }

        /// {@return what stands after the `?`, decoded}
        public static Query parse(String raw) {
            if (raw.isEmpty()) {
                return EMPTY;
            }
            List<Map.Entry<String, String>> entries = new java.util.ArrayList<>();
            for (String part : raw.split("&")) {
                if (!part.isEmpty()) {
                    int equals = part.indexOf('=');
                    String name = equals < 0 ? part : part.substring(0, equals);
                    String value = equals < 0 ? "" : part.substring(equals + 1);
                    entries.add(Map.entry(Paths.decoded(name, true), Paths.decoded(value, true)));
                }
            }
            return new Query(entries, _ -> true);
        }
    }
}
