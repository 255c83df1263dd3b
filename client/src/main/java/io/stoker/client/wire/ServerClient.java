package io.stoker.client.wire;

import io.stoker.api.Parts;
import io.stoker.api.WaitHeaders;
import io.stoker.client.wire.ClientException.Kind;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.HttpProxy;
import io.stoker.spec.document.SubmitterClock;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import io.stoker.spec.json.JsonWriter;
import java.io.EOFException;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TimeZone;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/// The HTTP API of a cluster. Any controller will do: where several are named and one does not
/// answer, the next is asked. What goes wrong becomes a [ClientException]. For one thread at a
/// time.
public final class ServerClient {
    private static final int READ_MILLIS = 30_000;
    private static final int MAX_ATTEMPTS = 5;
    private static final int MAX_REPLY_BYTES = 256 << 20;

    /// Longest silence where another controller may answer. It is longer than a controller waits
    /// for a new leader.
    private static final int READ_MILLIS_OF_ONE = 8_000;

    /// A waiting request is silent, so it must end well within the two timeouts above.
    private static final int WAIT_MILLIS = 20_000;

    private static final int WAIT_MILLIS_OF_ONE = 5_000;

    private static final String CONSISTENT = "Stoker-Consistent";

    /// POSTs whose keys are in the journal, or that change nothing. Keys of others die with a
    /// leader.
    private static final Pattern REPEATABLE =
            Pattern.compile(
                    "/api/v1/(jobs|workflows|estimates|slurm/(?!scancel|scontrol)\\w+)(\\?.*)?");

    private final List<URI> servers;
    private final Map<URI, Optional<String>> tokens;
    private final Transport transport;
    private final Consumer<String> warnings;
    private int current;
    private int lastAsked;
    private boolean warned;
    private boolean connected;
    private OptionalLong waitedMillis = OptionalLong.empty();

    /// @param server such as `http://127.0.0.1:8000`
    /// @param token sent as bearer token, when there is one
    public ServerClient(URI server, Optional<String> token) {
        this(Map.of(server, token), new HttpWire(Optional.empty()), _ -> {});
    }

    /// @param tokens controllers of one cluster, at least one, and what is sent to each as bearer
    ///   token
    /// @param warnings is told when answers begin to be old
    public ServerClient(
            Map<URI, Optional<String>> tokens, Transport transport, Consumer<String> warnings) {
        this.warnings = warnings;
        this.servers = List.copyOf(tokens.keySet());
        this.tokens = Map.copyOf(tokens);
        this.transport = transport;
    }

    /// {@return a client of the controller that it talks to, with another token}
    public ServerClient withToken(String token) {
        return new ServerClient(Map.of(server(), Optional.of(token)), transport, warnings);
    }

    /// {@return a client of the same controllers for another thread}
    public ServerClient copy() {
        ServerClient copy = new ServerClient(servers(), transport, warnings);
        copy.connected = connected;
        return copy;
    }

    /// {@return whether a call has succeeded, which shows that address and certificate are right}
    public boolean hasConnected() {
        return connected;
    }

    /// {@return the token that opened the cluster, when there is one}
    public Optional<String> token() {
        return tokens.getOrDefault(server(), Optional.empty());
    }

    /// {@return every controller with its token, in the order in which they are asked}
    public Map<URI, Optional<String>> servers() {
        Map<URI, Optional<String>> all = new LinkedHashMap<>();
        servers.forEach(server -> all.put(server, tokens.getOrDefault(server, Optional.empty())));
        return all;
    }

    public Transport transport() {
        return transport;
    }

    /// {@return the address it talks to}
    public URI server() {
        return servers.get(current);
    }

    /// A reply that was not an error.
    ///
    /// @param replayed whether an earlier request with the same key had done it
    /// @param parts what follows the JSON in a reply of [Parts]
    public record Reply(int status, Json body, boolean replayed, List<byte[]> parts) {}

    /// {@return what `path` shows}
    public Json get(String path) {
        return call("GET", path, "application/json", "").body();
    }

    /// Reads an answer that is no JSON.
    @FunctionalInterface
    public interface BodyReader<T> {
        T read(InputStream body) throws IOException;
    }

    /// {@return what `path` shows, as `reader` understands it}
    public <T> T get(String path, BodyReader<T> reader) {
        var headers = new LinkedHashMap<>(Map.of("Accept", "*/*"));
        try (Transport.Answer answer = open("GET", path, headers, "", READ_MILLIS)) {
            if (answer.status() >= 400) {
                throw problem(path, answer.status(), text(answer));
            }
            return reader.read(answer.body());
        } catch (IOException broken) {
            throw unreachable(broken);
        }
    }

    /// {@return all items of a list, page by page, at most `most`}
    public Items list(String path, int most) {
        Json first = page(path, most, "", Map.of()).body();
        List<Json> items = new ArrayList<>(first.at("items").items());
        for (Json page = first; items.size() < most && !next(page).isEmpty(); ) {
            page = page(path, most - items.size(), next(page), Map.of()).body();
            items.addAll(page.at("items").items());
        }
        return new Items(first, List.copyOf(items));
    }

    /// Hands over a list page by page. Each page's metadata describes the whole list of at most
    /// `max` items.
    ///
    /// @param each gets a page, and its lines of CSV if the headers ask for [Parts#CSV]
    public void pages(
            String path,
            int max,
            Map<String, String> headers,
            BiConsumer<Json, List<byte[]>> each) {
        String token = "";
        int left = max;
        do {
            Reply reply = page(path, left, token, headers);
            Json page = reply.body();
            Map<String, Json> metadata = new LinkedHashMap<>(page.at("metadata").fields());
            token = next(page);
            metadata.put("continue", Json.NULL);
            metadata.put(
                    "remainingItemCount",
                    Json.of(Math.max(0, page.at("metadata.total").whole() - max)));
            Map<String, Json> members = new LinkedHashMap<>(page.fields());
            members.put("metadata", new Json.Obj(metadata));
            left -= Math.max(page.at("items").items().size(), reply.parts().size() - 1);
            each.accept(new Json.Obj(members), reply.parts());
        } while (left > 0 && !token.isEmpty());
    }

    private Reply page(String path, int left, String token, Map<String, String> headers) {
        String limit = (path.contains("?") ? "&" : "?") + "limit=" + Math.min(left, 1_000);
        return read(path + limit + token, headers);
    }

    private static String next(Json page) {
        String token = page.at("metadata.continue").words().orElse("");
        return token.isEmpty() ? "" : "&continue=" + encode(token);
    }

    /// A list, all pages in one.
    ///
    /// @param first the first page, for its kind and metadata
    public record Items(Json first, List<Json> items) {

        /// {@return the list as one JSON object, as if it had come on one page}
        public Json whole() {
            Map<String, Json> members = new LinkedHashMap<>(first.fields());
            members.put("items", new Json.Arr(items));
            Map<String, Json> metadata = new LinkedHashMap<>(first.at("metadata").fields());
            if (!metadata.isEmpty()) {
                metadata.put("continue", Json.NULL);
                long total = Math.max(first.at("metadata.total").whole(), items.size());
                metadata.put("remainingItemCount", Json.of(total - items.size()));
                members.put("metadata", new Json.Obj(metadata));
            }
            return new Json.Obj(members);
        }
    }

    /// {@return the answer to a POST with a JSON body}
    public Json post(String path, Json body) {
        return call("POST", path, "application/json", JsonWriter.line(body)).body();
    }

    /// Makes one call. A POST carries an idempotency key of its own.
    public Reply call(String method, String path, String contentType, String body) {
        return call(method, path, contentType, body, method.equals("POST") ? newKey() : "");
    }

    /// Makes one call with the idempotency key of the caller.
    public Reply call(String method, String path, String contentType, String body, String key) {
        return call(method, path, contentType, body, key, Map.of());
    }

    /// {@return what `path` shows after a wait of at most `millis`, as [WaitHeaders] describes it}
    public Reply await(String path, String goal, long millis) {
        return await(path, goal, millis, Map.of());
    }

    /// {@return what `path` shows to a request with these headers}
    public Reply read(String path, Map<String, String> headers) {
        return call("GET", path, "", "", "", headers);
    }

    /// {@return the same after a wait}
    public Reply await(String path, String goal, long millis, Map<String, String> more) {
        long limit = servers.size() > 1 ? WAIT_MILLIS_OF_ONE : WAIT_MILLIS;
        String wait = Long.toString(Math.clamp(millis, 0, limit));
        Map<String, String> headers = new LinkedHashMap<>(more);
        headers.put(WaitHeaders.MILLIS, wait);
        headers.put(WaitHeaders.FOR, goal);
        Reply reply = read(path, headers);
        if (waitedMillis.isEmpty()) {
            throw new ClientException(
                    Kind.CONFLICT,
                    "%s cannot hold a request until a job changes. %s"
                            .formatted(server(), ApiProblem.OLD_CONTROLLER));
        }
        return reply;
    }

    /// {@return how long the controller held the last call; empty unless that was a wait}
    public OptionalLong waitedMillis() {
        return waitedMillis;
    }

    private Reply call(
            String method,
            String path,
            String contentType,
            String body,
            String key,
            Map<String, String> more) {
        waitedMillis = OptionalLong.empty();
        Map<String, String> headers = new LinkedHashMap<>(more);
        headers.putIfAbsent("Accept", "application/json");
        if (!body.isEmpty()) {
            headers.put("Content-Type", contentType);
        }
        // Finding the zone reads a database, so only a body that may have a time pays for it.
        if (Stream.of("begin", "deadline", "schedule", "start", "cron").anyMatch(body::contains)) {
            headers.put(SubmitterClock.HEADER, TimeZone.getDefault().getID());
        }
        if (method.equals("POST")) {
            headers.put("Idempotency-Key", key);
        }
        if (method.equals("GET")) {
            // What one controller acknowledged, another one must show.
            headers.put(CONSISTENT, "true");
        }
        for (int attempt = 1; ; attempt++) {
            try (Transport.Answer answer = open(method, path, headers, body, READ_MILLIS)) {
                if (answer.status() < 400) {
                    Reply reply = reply(answer);
                    connected = true;
                    waitedMillis = waitedMillis(answer);
                    warnOfAge(answer, method.equals("GET") && !headers.containsKey(CONSISTENT));
                    return reply;
                }
                String text = text(answer);
                if (text.contains("\"no_leader\"") && headers.remove(CONSISTENT) != null) {
                    continue; // Something older is better than nothing.
                }
                boolean notDone =
                        answer.status() == 429
                                || text.contains("\"no_leader\"")
                                || text.contains("\"not_leader\"");
                boolean busy = answer.status() == 429 || answer.status() == 503;
                if (!busy || !(notDone || repeatable(method, path)) || attempt == MAX_ATTEMPTS) {
                    throw problem(path, answer.status(), text);
                }
                pause(answer.header("retry-after"), attempt);
            } catch (IOException broken) {
                throw repeatable(method, path) || broken instanceof Transport.NotSent
                        ? unreachable(broken)
                        : uncertain(broken);
            }
        }
    }

    private Reply reply(Transport.Answer answer) throws IOException {
        byte[] body = bytes(answer);
        List<byte[]> parts =
                Parts.isType(answer.header("content-type")) ? Parts.split(body) : List.of(body);
        Json json = json(new String(parts.getFirst(), StandardCharsets.UTF_8));
        boolean replayed = "true".equals(answer.header("idempotency-replayed"));
        return new Reply(answer.status(), json, replayed, parts.subList(1, parts.size()));
    }

    private static OptionalLong waitedMillis(Transport.Answer answer) {
        String millis = answer.header(WaitHeaders.WAITED);
        return !millis.isEmpty() && millis.matches("\\d{1,18}")
                ? OptionalLong.of(Long.parseLong(millis))
                : OptionalLong.empty();
    }

    static boolean repeatable(String method, String path) {
        return method.equals("GET") || method.equals("PUT") || REPEATABLE.matcher(path).matches();
    }

    /// Once, not for each page of a list.
    private void warnOfAge(Transport.Answer answer, boolean old) {
        if (old && !warned) {
            String millis = answer.header("stoker-age-millis");
            warnings.accept(
                    "warning: no leader answered; this data is from %s and %s"
                            .formatted(
                                    server(),
                                    millis.matches("\\d{1,18}")
                                            ? "is at least %d s old"
                                                    .formatted(Long.parseLong(millis) / 1_000)
                                            : "may be stale"));
        }
        warned = old;
    }

    /// Opens the stream of events at `path`; the caller closes it.
    public EventStream stream(String path) {
        try {
            var headers = new LinkedHashMap<>(Map.of("Accept", "text/event-stream"));
            Transport.Answer answer = open("GET", path, headers, "", READ_MILLIS * 2);
            if (answer.status() >= 400) {
                String text = text(answer);
                answer.close();
                throw problem(path, answer.status(), text);
            }
            return new EventStream(answer);
        } catch (IOException broken) {
            throw unreachable(broken);
        }
    }

    /// {@return text as it may stand in a path or a query}
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /// {@return a key nobody else uses}
    public static String newKey() {
        byte[] random = new byte[16];
        if (File.separatorChar != '/' || !readRandomDevice(random)) {
            new SecureRandom().nextBytes(random);
        }
        return HexFormat.of().formatHex(random);
    }

    /// SecureRandom reads the same device, but first sets up Java's security providers.
    private static boolean readRandomDevice(byte[] into) {
        try (var device = new FileInputStream("/dev/urandom")) {
            return device.readNBytes(into, 0, into.length) == into.length;
        } catch (IOException noDevice) {
            return false;
        }
    }

    /// Asks one controller after the other until one answers. A request that may have arrived is
    /// repeated only where that is safe.
    private Transport.Answer open(
            String method, String path, Map<String, String> headers, String body, int readMillis)
            throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        boolean repeatable = repeatable(method, path);
        for (int tried = 1; ; tried++) {
            lastAsked = current;
            boolean last = tried == servers.size();
            headers.remove("Authorization");
            token().ifPresent(secret -> headers.put("Authorization", "Bearer " + secret));
            int silence =
                    last || !repeatable ? readMillis : Math.min(readMillis, READ_MILLIS_OF_ONE);
            try {
                if (!repeatable && !last) {
                    requireAwake();
                }
                // Once it answers, no other one is asked, and a stream may be quiet for long.
                return transport.send(
                        server(),
                        new Transport.Request(method, path, headers, bytes, silence, readMillis));
            } catch (IOException broken) {
                if (!repeatable && !(broken instanceof Transport.NotSent)) {
                    throw broken;
                }
                current = (current + 1) % servers.size();
                if (last) {
                    throw broken;
                }
            }
        }
    }

    /// A frozen controller still takes connections, and would swallow what can be sent only once.
    private void requireAwake() throws Transport.NotSent {
        try {
            transport
                    .send(
                            server(),
                            new Transport.Request(
                                    "GET",
                                    "/healthz",
                                    Map.of(),
                                    new byte[0],
                                    READ_MILLIS_OF_ONE,
                                    READ_MILLIS_OF_ONE))
                    .close();
        } catch (IOException silent) {
            throw new Transport.NotSent(silent);
        }
    }

    private static String text(Transport.Answer answer) throws IOException {
        return new String(bytes(answer), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(Transport.Answer answer) throws IOException {
        byte[] bytes = answer.body().readNBytes(MAX_REPLY_BYTES + 1);
        if (bytes.length > MAX_REPLY_BYTES) {
            throw new IOException("the reply has more than 256 MiB");
        }
        return bytes;
    }

    private Json json(String text) {
        if (text.isBlank()) {
            return Json.NULL;
        }
        try {
            return JsonReader.read(text);
        } catch (JsonReader.JsonException notJson) {
            throw new ClientException(
                    Kind.UNAVAILABLE,
                    "%s does not answer as a Stoker controller: %s"
                            .formatted(server(), notJson.getMessage()));
        }
    }

    private static void pause(String retryAfter, int attempt) throws IOException {
        long millis = 200L << attempt;
        try {
            millis = Math.clamp(Long.parseLong(retryAfter.strip()) * 1_000, 100, 5_000);
        } catch (NumberFormatException unnamed) {
            // keep the growing pause
        }
        try {
            Thread.sleep(millis);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", stopped);
        }
    }

    private ClientException uncertain(IOException broken) {
        return new ClientException(
                Kind.UNAVAILABLE,
                "%s did not answer: %s%n  The request may have succeeded: check before you repeat it.%s"
                        .formatted(
                                server(),
                                broken.getMessage(),
                                maySpeakTls(broken) ? " If it needs TLS, use https://" : ""));
    }

    private boolean maySpeakTls(IOException broken) {
        return server().getScheme().equals("http") && broken instanceof EOFException;
    }

    private ClientException unreachable(IOException broken) {
        if (broken instanceof Transport.NotSent && broken.getCause() instanceof IOException cause) {
            return unreachable(cause);
        }
        String why =
                broken.getMessage() == null
                        ? broken.getClass().getSimpleName()
                        : broken.getMessage();
        if (broken instanceof SocketTimeoutException) {
            why = "timed out";
        } else if (broken instanceof java.net.UnknownHostException) {
            why = "no such host";
        } else if (broken instanceof SSLException) {
            return tlsFailure(broken);
        }
        String message =
                "no controller at %s: %s"
                        .formatted(
                                String.join(", ", servers.stream().map(URI::toString).toList()),
                                why);
        if (broken instanceof HttpProxy.RouteException) {
            return new ClientException(Kind.NO_CONTROLLER, ClientException.PROXY_FAILED, message);
        }
        return maySpeakTls(broken)
                ? new ClientException(
                        Kind.UNAVAILABLE,
                        message
                                + "\n  Controllers that other machines can reach need TLS: use https://")
                : new ClientException(Kind.NO_CONTROLLER, message);
    }

    /// Blames the certificate only when its verification failed.
    private ClientException tlsFailure(IOException broken) {
        Throwable root = broken;
        boolean certificate = false;
        while (root.getCause() != null) {
            root = root.getCause();
            certificate |= root instanceof GeneralSecurityException;
        }
        URI server = servers.get(lastAsked);
        if (certificate) {
            return new ClientException(
                    Kind.UNTRUSTED,
                    "Cannot verify the TLS certificate of %s: %s"
                            .formatted(server, root.getMessage()));
        }
        String format =
                root instanceof EOFException || root instanceof SocketException
                        ? "the connection to %s was dropped: %s%n  Try again; the controller may be restarting."
                        : "the TLS connection to %s failed: %s%n  If the controller does not use TLS, use http://";
        return new ClientException(Kind.UNAVAILABLE, format.formatted(server, root.getMessage()));
    }

    private static ClientException problem(String path, int status, String text) {
        return new ApiProblem(path, status, text).failure();
    }

    /// {@return a tunnel to a worker's agent} It needs the transport [HttpWire].
    public Frames tunnel(String path) {
        try {
            Transport.Answer answer =
                    open(
                            "GET",
                            path,
                            new LinkedHashMap<>(Map.of("Upgrade", Frames.PROTOCOL)),
                            "",
                            READ_MILLIS);
            if (answer.status() == 101 && answer.connection() instanceof Socket socket) {
                socket.setSoTimeout(0);
                return Frames.over(
                        new Duplex(
                                answer.body(),
                                socket.getOutputStream(),
                                () -> {
                                    // Closing TLS would wait for a blocked write.
                                    socket.setSoLinger(true, 0);
                                    socket.close();
                                }));
            }
            try (answer) {
                throw problem(path, answer.status(), text(answer));
            }
        } catch (IOException broken) {
            throw unreachable(broken);
        }
    }
}
