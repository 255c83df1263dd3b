package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.TestWaits;
import io.stoker.model.generator.Draws;
import io.stoker.testing.SeededRange;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A consumer reads exactly what an undisturbed producer gives, or it does not complete.
@Timeout(300)
class ResultTrialIT {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    /// A later attempt writes only the second half, as a program that resumes does.
    private static final String PRODUCER =
            """
            me=${STOKER_ARRAY_TASK_ID:-$STOKER_RANK}
            if [ $STOKER_ATTEMPT = 0 ]; then
              echo a$me > beside$me
              echo a$me > $STOKER_OUTPUT_DIR/first$me
              until [ -e %s/go -o ! -d %<s ]; do sleep 0.1; done
            fi
            echo b$me > $STOKER_OUTPUT_DIR/second$me
            """;

    private enum Shape {
        SINGLE,
        GANG,
        ARRAY
    }

    private enum During {
        NOTHING,
        MOVE,
        LOSS
    }

    private enum After {
        RESUME,
        LOSS,
        DECOMMISSION,
        FLIPPED_BIT,
        /// A pool suspends the node, whose result has to move first.
        SCALE_DOWN,
        /// A pool whose disks survive suspends it with the result.
        SUSPEND
    }

    @TempDir private Path folder;
    private SeparateNodes cluster;
    private Shape shape;
    private String job;

    @Slow
    @SeededRange(last = 6)
    void aConsumerReadsAllOrNothing(long seed) throws IOException {
        Draws draws = Draws.stream(seed, "results");
        // Each round through the disturbances gives each of them another shape.
        int kinds = After.values().length;
        After after = After.values()[Math.floorMod(seed, kinds)];
        shape = Shape.values()[Math.floorMod(seed + Math.floorDiv(seed, kinds), 3)];
        During during = During.values()[draws.below(3)];
        cluster = new SeparateNodes(folder, UnaryOperator.identity(), NODES.toArray(String[]::new));
        produce(during);
        String holder = holders("second", 0).getFirst();
        disturb(after, holder);

        cluster.start("reader");
        String reader =
                cluster.submit(
                        "retries: 0; nodeSelector: hostname=reader; dependencies: afterok:" + job,
                        "cd $STOKER_INPUT_DIR; grep -r . .");
        if (after == After.LOSS) {
            cluster.awaitText("accept-partial", "why", reader);
            cluster.start(holder);
        } else if (after == After.SUSPEND) {
            cluster.resume(holder);
        }
        String state = cluster.end(reader);

        String story = "%s, %s, %s: %s".formatted(shape, during, after, cluster.run("job", reader));
        if (after == After.FLIPPED_BIT) {
            assertThat(state).as(story).isEqualTo("FAILED");
            assertThat(story).contains("second0");
        } else {
            assertThat(state).as(story).isEqualTo("COMPLETED");
            assertThat(cluster.run("logs", reader).lines())
                    .as(story)
                    .containsExactlyInAnyOrderElementsOf(undisturbed());
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void produce(During during) throws IOException {
        String keys =
                switch (shape) {
                    case SINGLE -> "workers: 1";
                    case GANG -> "workers: 2; gpus: 2";
                    case ARRAY -> "array: 0-1";
                };
        job =
                cluster.submit(
                        keys + "; checkpoint: {resumes: true, signal: none, grace: 1s}",
                        PRODUCER.formatted(folder));
        writers().forEach(me -> TestWaits.await().until(() -> !holders("first", me).isEmpty()));
        writers()
                .forEach(me ->
                        TestWaits.await()
                                .untilAsserted(() ->
                                        assertThat(cluster.run("job", task(me)))
                                                .containsPattern(
                                                        "open, on .*"
                                                                + holders("first", me)
                                                                        .getFirst())));
        String node = holders("first", 0).getFirst();
        if (during == During.MOVE) {
            cluster.run("drain", node);
            cluster.run("requeue", job);
        } else {
            if (during == During.LOSS) {
                cluster.lose(node);
            }
            Files.createFile(folder.resolve("go"));
        }
        assertThat(cluster.end(job)).isEqualTo("COMPLETED");
        if (during == During.LOSS) {
            cluster.start(node);
        }
    }

    private void disturb(After after, String holder) throws IOException {
        switch (after) {
            case RESUME -> cluster.run("requeue", "--resume", task(0));
            case LOSS -> cluster.lose(holder);
            case DECOMMISSION -> cluster.run("decommission", holder);
            case SCALE_DOWN, SUSPEND -> {
                cluster.pool(holder, after == After.SUSPEND);
                cluster.suspend(holder);
            }
            case FLIPPED_BIT -> {
                cluster.awaitText("sealed", "job", task(0));
                for (String node : holders("second", 0)) {
                    Path file = file(node, "second", 0);
                    FileTime time = Files.getLastModifiedTime(file);
                    Files.setLastModifiedTime(Files.writeString(file, "c0\n"), time);
                }
            }
        }
        cluster.end(job);
    }

    private IntStream writers() {
        return IntStream.range(0, shape == Shape.SINGLE ? 1 : 2);
    }

    private String task(int writer) {
        return shape == Shape.ARRAY ? job + "_" + writer : job;
    }

    private String path(String name, int writer) {
        return (shape == Shape.ARRAY ? writer + "/" : "") + name + writer;
    }

    private Path file(String node, String name, int writer) {
        return cluster.outputs(node).resolve(job).resolve(path(name, writer));
    }

    private List<String> holders(String name, int writer) {
        return NODES.stream().filter(node -> Files.exists(file(node, name, writer))).toList();
    }

    private List<String> undisturbed() {
        return writers()
                .boxed()
                .flatMap(me ->
                        Stream.of(
                                "./%s:a%d".formatted(path("beside", me), me),
                                "./%s:a%d".formatted(path("first", me), me),
                                "./%s:b%d".formatted(path("second", me), me)))
                .toList();
    }
}
