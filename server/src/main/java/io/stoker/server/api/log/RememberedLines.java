package io.stoker.server.api.log;

import io.stoker.server.port.WorkerLines;
import io.stoker.server.port.WorkerLines.Line;
import io.stoker.server.port.WorkerLines.Question;
import io.stoker.server.port.WorkerLines.Worker;
import io.stoker.spec.document.BoundedPattern;
import io.stoker.spec.document.Redraws;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// The newest lines of each worker that somebody has read, for when its node is gone. Soft state,
/// bounded: the worker whose lines were read longest ago is forgotten first. Safe for use by
/// several threads.
final class RememberedLines {

    private static final int MOST_EACH = 256 << 10;
    private static final int MOST_IN_ALL = 64 << 20;

    /// What a line takes beside its text, about.
    private static final int LINE_BYTES = 64;

    private static final class Memory {
        final ArrayDeque<Line> lines = new ArrayDeque<>();
        long from;
        long to;
        int bytes;

        void add(Line line) {
            lines.add(line);
            bytes += bytes(line);
            while (bytes > MOST_EACH && lines.size() > 1) {
                bytes -= bytes(lines.remove());
                from = lines.element().offset();
            }
        }
    }

    private final LinkedHashMap<Worker, Memory> workers = new LinkedHashMap<>();
    private long bytes;

    private static int bytes(Line line) {
        return LINE_BYTES + line.bytes().length;
    }

    /// Takes what was read.
    synchronized void keep(Question question, WorkerLines read) {
        if (!question.everything() || read.lines().isEmpty()) {
            return;
        }
        Memory memory =
                Optional.ofNullable(workers.remove(question.worker())).orElseGet(Memory::new);
        bytes -= memory.bytes;
        long from = read.lines().getFirst().offset();
        // Older lines take the place of what is remembered only where they reach its end.
        boolean covers = from < memory.from && read.nextOffset() >= memory.to;
        if (from > memory.to || covers) {
            memory = new Memory();
            memory.from = from;
            memory.to = from;
        }
        for (Line item : read.lines()) {
            // Only an item that begins in what is remembered needs to be split.
            for (Line line : item.offset() < memory.to ? item.split() : List.of(item)) {
                if (line.offset() >= memory.to) {
                    memory.add(line);
                }
            }
        }
        memory.to = Math.max(memory.to, read.nextOffset());
        workers.putLast(question.worker(), memory);
        bytes += memory.bytes;
        while (bytes > MOST_IN_ALL) {
            bytes -= workers.pollFirstEntry().getValue().bytes;
        }
    }

    /// {@return what is remembered of a log, in the manner of its node; empty for none}
    synchronized Optional<WorkerLines> answer(Question question, String problem) {
        Memory memory = workers.get(question.worker());
        if (memory == null) {
            return Optional.empty();
        }
        List<Line> found = new ArrayList<>();
        find(question, memory, found);
        int first = question.tail() > 0 ? Math.max(0, found.size() - question.tail()) : 0;
        return Optional.of(
                new WorkerLines(
                        true,
                        found.subList(first, found.size()),
                        Math.max(question.offset(), memory.to),
                        memory.lines.getLast().at(),
                        false,
                        problem));
    }

    private static void find(Question question, Memory memory, List<Line> found) {
        BoundedPattern pattern = BoundedPattern.of(question.pattern());
        for (Line line : memory.lines.stream().flatMap(item -> item.split().stream()).toList()) {
            if (line.offset() >= question.offset()
                    && line.at() >= question.sinceAt()
                    && (pattern.foundIn(line.text())
                            || Redraws.newestWith(pattern, line.text()).isPresent())) {
                found.add(line);
            }
        }
    }
}
