package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.chaos.history.Watched;
import io.stoker.client.wire.ServerClient;
import io.stoker.dist.TestWaits;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/// Follows the live stream as a browser does, but leaves after every other message and comes back
/// to the next controller with `Last-Event-ID`. Events count by the numbers that they arrive with,
/// which are the same on controllers that never read a snapshot.
final class RealWatcher implements Runnable {
    private static final int SILENCE_MILLIS = 2_000;

    private final List<ServerClient> controllers;
    private final List<Watched> shown = new CopyOnWriteArrayList<>();
    private volatile long last;
    private volatile int resumed;
    private volatile int resets;
    private String lastId = "";
    private boolean toldOfGap = true;

    RealWatcher(List<ServerClient> controllers) {
        this.controllers = controllers;
    }

    /// Watches until it is interrupted.
    @Override
    public void run() {
        for (int turn = 0; !Thread.currentThread().isInterrupted(); turn++) {
            try (BufferedReader in = open(controllers.get(turn % controllers.size()))) {
                read(in);
            } catch (IOException away) {
                TestWaits.pause(Duration.ofMillis(50));
            }
        }
    }

    private BufferedReader open(ServerClient controller) throws IOException {
        URLConnection stream =
                controller
                        .server()
                        .resolve("/api/v1/stream?topics=events")
                        .toURL()
                        .openConnection();
        stream.setReadTimeout(SILENCE_MILLIS);
        stream.setRequestProperty("Authorization", "Bearer " + controller.token().orElseThrow());
        if (!lastId.isEmpty()) {
            stream.setRequestProperty("Last-Event-ID", lastId);
        }
        return new BufferedReader(
                new InputStreamReader(stream.getInputStream(), StandardCharsets.UTF_8));
    }

    private void read(BufferedReader in) throws IOException {
        String id = lastId;
        String data = "";
        // The first one is the greeting.
        for (int messages = 0; messages < 3; ) {
            String line = in.readLine();
            if (line == null) {
                return;
            }
            if (line.startsWith("id: ")) {
                id = line.substring(4);
            } else if (line.startsWith("data: ")) {
                data = line.substring(6);
            } else if (line.isEmpty() && !data.isEmpty()) {
                take(JsonReader.read(data));
                lastId = id;
                data = "";
                messages++;
            }
        }
    }

    private synchronized void take(Json message) {
        if (message.at("resumed").equals(Json.of(true))) {
            resumed++;
        }
        if (message.at("reason").words().isPresent()) {
            resets++;
            toldOfGap = true;
        }
        long skipped = message.at("skipped").whole();
        if (skipped > 0 && !toldOfGap) {
            shown.add(new Watched.Dropped(last + skipped + 1));
        }
        for (Json event : message.at("items").items()) {
            long sequence = event.at("sequence").whole();
            if (toldOfGap) {
                shown.add(new Watched.Dropped(sequence));
                toldOfGap = false;
            }
            shown.add(new Watched.Entry(sequence, what(event)));
            last = sequence;
        }
    }

    private static int what(Json event) {
        return Stream.of("index", "time", "type", "object.id")
                .map(field -> event.at(field).text())
                .toList()
                .hashCode();
    }

    /// {@return the number of the newest event that it was shown}
    long last() {
        return last;
    }

    /// {@return whether it has come back to a stream and gone on there}
    boolean hasResumed() {
        return resumed > 0;
    }

    /// @param leader what it has is what was committed
    void check(ServerClient leader) {
        List<Integer> committed = new ArrayList<>();
        while (committed.size() < last) {
            List<Json> page =
                    leader.get("/api/v1/events?limit=1000&after=" + committed.size())
                            .at("items")
                            .items();
            assertThat(page).as("events up to %d", last).isNotEmpty();
            page.forEach(event -> committed.add(what(event)));
        }
        assertThat(Watched.fault(shown, committed.subList(0, (int) last))).isEmpty();
        assertThat(resets).as("told of another leader").isPositive();
    }
}
