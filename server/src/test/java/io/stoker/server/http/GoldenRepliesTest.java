package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.server.http.RecordedCluster.Call;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Replies keep their status, headers, fields, order of fields and values.
class GoldenRepliesTest {
    private static final List<String> HEADERS =
            List.of(
                    "content-type",
                    "location",
                    "allow",
                    "retry-after",
                    "idempotency-replayed",
                    "www-authenticate",
                    "set-cookie",
                    "x-stoker-note");

    private static ApiTour tour;

    @BeforeAll
    static void callEveryRoute(@TempDir Path auditFolder) throws IOException {
        tour = new ApiTour(auditFolder);
    }

    @Test
    void repliesAreThoseOfTheGoldenFile() throws IOException {
        List<String> lines = new ArrayList<>();
        tour.calls.forEach(call -> lines.addAll(transcript(call)));
        tour.streamed.forEach(message -> lines.add("stream " + message));

        GoldenFile.assertMatches(
                "http-replies.txt", lines.stream().map(GoldenRepliesTest::masked).toList());
    }

    @Test
    void everyRouteIsCalled() {
        Call root =
                tour.calls.stream()
                        .filter(call -> call.target().equals("/"))
                        .findAny()
                        .orElseThrow();
        List<String> called =
                tour.calls.stream()
                        .map(call ->
                                call.method().replace("HEAD", "GET")
                                        + " "
                                        + call.target().split("\\?")[0])
                        .toList();

        for (JsonNode route : root.reply().json().get("endpoints")) {
            String name = route.get("method").asText() + " " + route.get("path").asText();
            String pattern = name.replaceAll("\\{[^}]+}", "[^/]+");
            assertThat(called.stream().anyMatch(call -> call.matches(pattern)))
                    .as("ApiTour calls %s", name)
                    .isTrue();
        }
    }

    private static List<String> transcript(Call call) {
        StringBuilder head =
                new StringBuilder(
                        "> %s %s %d"
                                .formatted(call.method(), call.target(), call.reply().status()));
        for (String name : HEADERS) {
            String value = call.reply().header(name);
            if (!value.isEmpty() && !value.equals("application/json")) {
                head.append(" | ").append(name).append(": ").append(value);
            }
        }
        List<String> lines = new ArrayList<>(List.of(head.toString()));
        if (call.shown().isEmpty()) {
            // One line for each item of a list, so that a difference is easy to find.
            call.reply()
                    .body()
                    .replace("},{\"type\"", "},\n{\"type\"")
                    .replace("},{\"apiVersion\"", "},\n{\"apiVersion\"")
                    .lines()
                    .forEach(lines::add);
        }
        call.shown().forEach(pointer -> lines.add(pointer + " " + call.reply().json().at(pointer)));
        return lines;
    }

    private static String masked(String line) {
        // These two come from the controller's monotonic clock.
        String masked =
                line.replaceAll("(\"lostGpuSeconds\":)[0-9.]+", "$1NUMBER")
                        .replaceAll("(\"createdAt\":\"[^\"]{16})[^\"]*", "$1");
        for (String drawn : tour.random) {
            masked = masked.replace(drawn, "RANDOM");
        }
        return masked.replaceAll("(127\\.0\\.0\\.1:|stoker-session-)\\d{4,5}", "$1PORT");
    }
}
