package io.stoker.bench.gateway;

import io.stoker.bench.gateway.GatewayRig.Target;
import io.stoker.bench.rig.HttpLink;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The load on a proxy.
final class Callers {
    private static final int CONNECTIONS = 8;
    private static final Pattern ERROR_CODE = Pattern.compile("\"code\":\"(\\w+)\"");
    static final String PATH = "/v1/chat/completions";
    private static final String BODY = body("fast", false);

    record Sample(long sentNanos, long tookNanos, boolean ok) {}

    private Callers() {}

    /// {@return a request of about 1 KiB}
    static String body(String model, boolean stream) {
        return "{\"messages\":[{\"role\":\"user\",\"content\":\"%s\"}],\"model\":\"%s\",\"stream\":%s}"
                .formatted("word ".repeat(190), model, stream);
    }

    /// Posts 1 KiB over kept connections.
    ///
    /// @param perSecond 0 for as fast as the answers come
    static List<Sample> post(Target target, int perSecond, long millis)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        long end = start + millis * 1_000_000;
        long gapNanos = perSecond == 0 ? 0 : 1_000_000_000L / perSecond;
        List<Callable<List<Sample>>> callers = new ArrayList<>();
        for (int i = 0; i < CONNECTIONS; i++) {
            long first = start + i * gapNanos;
            callers.add(() -> {
                List<Sample> samples = new ArrayList<>();
                try (HttpLink link = new HttpLink(target.port(), target.key())) {
                    for (long due = first; System.nanoTime() < end; due += CONNECTIONS * gapNanos) {
                        LockSupport.parkNanos(due - System.nanoTime());
                        long sent = System.nanoTime();
                        boolean ok = link.post(PATH, BODY).status() == 200;
                        samples.add(new Sample(sent, System.nanoTime() - sent, ok));
                    }
                }
                return samples;
            });
        }
        return all(Executors.newFixedThreadPool(CONNECTIONS), callers).stream()
                .flatMap(List::stream)
                .toList();
    }

    /// {@return a connection on which a request for a stream has been sent}
    ///
    /// @param behaviour of the [StandInReplica]
    static Socket open(Target target, String model, String behaviour) throws IOException {
        String body = body(model, true);
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), target.port());
        socket.setSoTimeout(60_000);
        socket.getOutputStream()
                .write(
                        "POST %s?%s HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
                                .formatted(PATH, behaviour, target.key(), body.length(), body)
                                .getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    /// @param peak streams that flowed at the same time
    /// @param failure the answers that were not whole, counted by error code; empty for none
    record Streams(long whole, int peak, String failure) {}

    static Streams stream(Target target, int count) throws IOException, InterruptedException {
        AtomicInteger flowing = new AtomicInteger();
        AtomicInteger peak = new AtomicInteger();
        Map<String, Integer> failures = new ConcurrentSkipListMap<>();
        List<Callable<Boolean>> callers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long delayMillis = 2_000L * i / count;
            callers.add(() -> {
                Thread.sleep(delayMillis);
                try (Socket socket = open(target, "fast", "stream")) {
                    socket.getInputStream().skipNBytes(1);
                    peak.accumulateAndGet(flowing.incrementAndGet(), Math::max);
                    String text =
                            new String(
                                    socket.getInputStream().readAllBytes(),
                                    StandardCharsets.US_ASCII);
                    flowing.decrementAndGet();
                    boolean ok = isWhole(text);
                    if (!ok) {
                        Matcher code = ERROR_CODE.matcher(text);
                        failures.merge(code.find() ? code.group(1) : "cut", 1, Integer::sum);
                    }
                    return ok;
                }
            });
        }
        long whole =
                all(Executors.newVirtualThreadPerTaskExecutor(), callers).stream()
                        .filter(ok -> ok)
                        .count();
        return new Streams(whole, peak.get(), failures.isEmpty() ? "" : failures.toString());
    }

    /// Chunks may end anywhere within a token. Every second line is the size of one.
    private static boolean isWhole(String answer) {
        String[] lines = answer.substring(answer.indexOf("\r\n\r\n") + 4).split("\r\n");
        StringBuilder body = new StringBuilder();
        for (int i = 1; i < lines.length; i += 2) {
            body.append(lines[i]);
        }
        return answer.endsWith("\r\n0\r\n\r\n")
                && StandInReplica.TOKEN.repeat(StandInReplica.TOKENS).contentEquals(body);
    }

    static <T> List<T> all(ExecutorService threads, List<Callable<T>> tasks)
            throws IOException, InterruptedException {
        List<T> results = new ArrayList<>();
        try (threads) {
            for (Future<T> one : threads.invokeAll(tasks)) {
                results.add(one.get());
            }
        } catch (ExecutionException failed) {
            throw new IOException("a caller failed: " + failed.getCause(), failed);
        }
        return results;
    }
}
