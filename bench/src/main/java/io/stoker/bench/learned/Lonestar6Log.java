package io.stoker.bench.learned;

import io.stoker.simulator.workload.PlainArrivals;
import io.stoker.simulator.workload.PlainRow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.zip.GZIPInputStream;

/// The jobs that ran on the A100 nodes of TACC's Lonestar6. Each declares its time limit as its run
/// time.
final class Lonestar6Log {
    static final String FILE = "lonestar6/ls6-a100.log.gz";
    static final int NODE_GPUS = 3;

    /// From this day on, the site had about 76 nodes.
    private static final LocalDateTime FIRST_DAY = LocalDateTime.of(2022, 12, 4, 0, 0);

    private static final int HEADER_LINES = 3;
    private static final long JITTER_MILLIS = 600_000;

    private Lonestar6Log() {}

    static PlainArrivals read(Path file, long seed) {
        var random = new SplittableRandom(seed);
        try (var in = new GZIPInputStream(Files.newInputStream(file))) {
            return new PlainArrivals(
                    new String(in.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .skip(HEADER_LINES)
                            .flatMap(line -> job(line, random.nextLong(JITTER_MILLIS)).stream())
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /// Columns are counted from the end, because a job's name may have spaces.
    private static Optional<PlainRow> job(String line, long delayMillis) {
        List<String> cells = List.of(line.strip().split("\\s+")).reversed();
        String start = cells.get(6);
        String end = cells.get(4);
        if (!Character.isDigit(start.charAt(0)) || !Character.isDigit(end.charAt(0))) {
            return Optional.empty();
        }
        int nodes = Integer.parseInt(cells.getFirst());
        long limitMillis = 60_000 * Long.parseLong(cells.get(2));
        long submitMillis = millis(cells.get(5));
        long ranMillis = millis(end) - millis(start);
        String user = cells.get(7);
        return submitMillis < 0 || ranMillis <= 0
                ? Optional.empty()
                : Optional.of(
                        new PlainRow(
                                submitMillis + delayMillis,
                                "job-" + cells.getLast(),
                                nodes,
                                NODE_GPUS,
                                1_000,
                                List.of(),
                                ranMillis,
                                0,
                                0,
                                user,
                                limitMillis));
    }

    private static long millis(String time) {
        return Duration.between(FIRST_DAY, LocalDateTime.parse(time)).toMillis();
    }
}
