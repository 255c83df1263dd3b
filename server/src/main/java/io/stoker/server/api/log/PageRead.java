package io.stoker.server.api.log;

import io.stoker.server.api.log.LineQuestions.Asked;
import io.stoker.server.port.WorkerLines;
import io.stoker.server.port.WorkerLines.Line;
import io.stoker.server.port.WorkerLines.Question;
import io.stoker.server.port.WorkerLinesQuestionBuilder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/// Reads the workers' lines for one page. [MergedLines] drops what is later than the rank that is
/// furthest behind, so this reads on in that rank until the page is full, and leaves ranks alone
/// whose next line is not due.
final class PageRead {
    static final int PAGE_BYTES = 2 << 20;

    /// After this time a page takes no further reads, so that it arrives before its caller gives
    /// up.
    static final long FILL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int MIN_BYTES = 16 << 10;
    private static final int MAX_BYTES = 512 << 10;

    /// What a line takes beside its text.
    private static final int LINE_BYTES = 24;

    /// Ranks that are due within this time are asked together.
    private static final long DUE_MILLIS = 1_000;

    private final LineQuestions nodes;
    private final IntPredicate silent;
    private final long beganNanos = System.nanoTime();
    private final List<Rank> ranks = new ArrayList<>();
    private final Map<Rank, Asked> asked = new LinkedHashMap<>();

    /// What was read of one worker.
    private static final class Rank {
        final Question first;
        final List<Line> lines = new ArrayList<>();
        WorkerLines last;
        boolean unread = true;
        boolean dropped;
        String deleted = "";

        Rank(Question first, long dueAt) {
            this.first = first;
            this.last = new WorkerLines(true, List.of(), first.offset(), dueAt, true, "");
        }

        void add(WorkerLines answer) {
            lines.addAll(answer.lines());
            last = answer;
            unread = false;
            dropped |= answer.dropped();
            deleted = answer.deleted().isEmpty() ? deleted : answer.deleted();
        }

        WorkerLines all() {
            return new WorkerLines(
                    last.known(),
                    lines,
                    last.nextOffset(),
                    last.reachedAt(),
                    last.more(),
                    last.problem(),
                    deleted,
                    last.watched(),
                    dropped);
        }
    }

    /// Sends the first questions, at least one, so that the caller's right to read is checked.
    ///
    /// @param questions the first one for each worker
    /// @param dueAt from the cursor
    /// @param silent the ranks whose answers are not waited for
    PageRead(
            LineQuestions nodes,
            List<Question> questions,
            Map<Integer, Long> dueAt,
            IntPredicate silent) {
        this.nodes = nodes;
        this.silent = silent;
        questions.forEach(
                one -> ranks.add(new Rank(one, dueAt.getOrDefault(one.worker().rank(), 0L))));
        // The earliest rank is asked now, because a silent node can use up the page's time.
        long earliest =
                ranks.stream()
                        .mapToLong(rank -> rank.last.reachedAt())
                        .filter(at -> at > 0)
                        .min()
                        .orElse(0);
        ranks.stream()
                .filter(rank -> rank.last.reachedAt() <= earliest + DUE_MILLIS)
                .forEach(rank -> asked.put(rank, nodes.send(rank.first)));
    }

    /// {@return how much one of so many workers is asked for at once}
    static int share(int workers) {
        return Math.clamp(PAGE_BYTES / workers, MIN_BYTES, MAX_BYTES);
    }

    /// {@return what was read, by rank}
    SortedMap<Integer, WorkerLines> finish() {
        long shown = 0;
        while (!asked.isEmpty()) {
            asked.forEach((rank, one) -> {
                boolean waits = !silent.test(one.question().worker().rank());
                rank.add(nodes.await(one, beganNanos + (waits ? LineQuestions.TIMEOUT_NANOS : 0)));
            });
            asked.clear();
            List<Rank> due = due();
            shown += due.stream().mapToLong(rank -> bytes(rank.last.lines())).sum();
            if (shown < PAGE_BYTES && System.nanoTime() - beganNanos < FILL_NANOS) {
                due.forEach(rank -> asked.put(rank, nodes.send(next(rank))));
            }
        }
        SortedMap<Integer, WorkerLines> read = new TreeMap<>();
        ranks.forEach(rank -> read.put(rank.first.worker().rank(), rank.all()));
        return read;
    }

    /// {@return the ranks that hold back the lines of the others}
    private List<Rank> due() {
        List<Rank> open = ranks.stream().filter(rank -> rank.last.more()).toList();
        long until = open.stream().mapToLong(rank -> rank.last.reachedAt()).min().orElse(0);
        return open.stream()
                .filter(rank -> rank.last.reachedAt() <= until + (rank.unread ? DUE_MILLIS : 0))
                .toList();
    }

    /// All that was read of a due rank is shown. So as much again wastes at most half, and a rank
    /// that prints alone soon gets large answers.
    private Question next(Rank rank) {
        return WorkerLinesQuestionBuilder.builder(rank.first)
                .offset(rank.last.nextOffset())
                .tail(0)
                .mostBytes(Math.clamp(bytes(rank.lines), share(ranks.size()), MAX_BYTES))
                .build();
    }

    static long bytes(List<Line> lines) {
        return lines.stream().mapToLong(line -> line.bytes().length + LINE_BYTES).sum();
    }
}
