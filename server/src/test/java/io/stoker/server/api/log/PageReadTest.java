package io.stoker.server.api.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.port.WorkerLines;
import io.stoker.server.port.WorkerLines.Line;
import io.stoker.server.port.WorkerLines.Question;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.function.LongBinaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// How many lines of a gang leave their nodes until all are shown.
class PageReadTest {
    private static final int RANKS = 64;
    private static final String TEXT = "x".repeat(976);
    private static final int LINE_BYTES = 1_000;

    /// Logs whose offsets count lines.
    ///
    /// @param time of a rank's line
    private record Gang(IntUnaryOperator count, LongBinaryOperator time) {
        WorkerLines answer(Question asked) {
            int rank = asked.worker().rank();
            int end = count.applyAsInt(rank);
            int next = (int) Math.min(end, asked.offset() + asked.mostBytes() / LINE_BYTES);
            List<Line> lines =
                    IntStream.range((int) asked.offset(), next)
                            .mapToObj(at -> new Line(at, time.applyAsLong(rank, at), TEXT, false))
                            .toList();
            return new WorkerLines(
                    true, lines, next, time.applyAsLong(rank, next - 1), next < end, "");
        }
    }

    private long fetched;
    private long answers;

    private static List<Question> questions(LineCursor cursor) {
        return IntStream.range(0, RANKS)
                .mapToObj(rank ->
                        new Question(
                                1,
                                new WorkerLines.Worker(7, 1, rank),
                                cursor.offsets().getOrDefault(rank, 0L),
                                0,
                                "",
                                0,
                                PageRead.share(RANKS),
                                false))
                .toList();
    }

    /// {@return how often a line was fetched on average}
    private double fetchesPerLine(Gang gang) {
        var nodes =
                new LineQuestions(asked -> {
                    WorkerLines answer = gang.answer(asked);
                    fetched += answer.lines().size();
                    answers++;
                    return CompletableFuture.completedFuture(answer);
                });
        List<Long> times = new ArrayList<>();
        long[] next = new long[RANKS];
        LineCursor cursor = LineCursor.read("");
        MergedLines page;
        do {
            page =
                    MergedLines.of(
                            new PageRead(nodes, questions(cursor), cursor.dueAt(), _ -> false)
                                    .finish());
            for (MergedLines.RankLine one : page.lines()) {
                assertThat(one.line().offset()).isEqualTo(next[one.rank()]++);
                times.add(one.line().at());
            }
            cursor = LineCursor.read(new LineCursor(page.next(), page.dueAt()).text());
        } while (page.more());
        assertThat(times).hasSize(IntStream.range(0, RANKS).map(gang.count()).sum()).isSorted();
        return (double) fetched / times.size();
    }

    @Test
    void lateRanksAreNotReadForEveryPage() {
        var gang =
                new Gang(
                        rank -> rank == 0 ? 30_000 : 20, (rank, at) -> rank == 0 ? 1 + at : 99_000);

        assertThat(fetchesPerLine(gang)).isLessThan(1.1);
        assertThat(answers).as("a rank that prints alone gets large answers").isLessThan(300);
    }

    @Test
    void ranksThatPrintOneAfterTheOtherAreReadOnce() {
        assertThat(fetchesPerLine(new Gang(_ -> 500, (rank, at) -> 1 + rank * 5_000 + at)))
                .isLessThan(1.1);
    }

    @Test
    void ranksThatPrintTogetherAreReadAtMostTwice() {
        assertThat(fetchesPerLine(new Gang(_ -> 500, (rank, at) -> 1 + at * (1 + rank % 7))))
                .isLessThan(2);
    }

    @Test
    void theFirstQuestionsReachTheEarliestRankBesideThoseWithoutATime() {
        List<Integer> asked = new ArrayList<>();
        var nodes =
                new LineQuestions(question -> {
                    asked.add(question.worker().rank());
                    return new CompletableFuture<>();
                });

        var _ =
                new PageRead(
                        nodes,
                        questions(LineCursor.read("")).subList(0, 3),
                        Map.of(1, 90_000L, 2, 50_000L),
                        _ -> false);

        assertThat(asked).containsExactly(0, 2);
    }
}
