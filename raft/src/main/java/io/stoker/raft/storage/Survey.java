package io.stoker.raft.storage;

import io.stoker.model.edge.AtomicFile;
import io.stoker.raft.storage.LogCheck.Segment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// What a journal's snapshots and log still prove. Making a survey changes nothing.
///
/// The state is the newest intact snapshot and an unbroken run of entries after it. Damage before
/// that snapshot costs nothing, also within a file whose later entries are needed. Damage after it,
/// or a log that ends before an entry that is known to be committed, is a [Loss].
public final class Survey {

    /// A file's entries that belong to the run.
    ///
    /// @param salvaged those entries, when they are not simply the beginning of the file
    public record Piece(Path file, long first, long last, Optional<SegmentFile> salvaged) {
        public SegmentFile read() throws IOException {
            return salvaged.isPresent() ? salvaged.get() : SegmentFile.read(file, first);
        }
    }

    /// Committed entries that no file holds.
    ///
    /// @param problem names the files
    /// @param lastKnown the newest entry that is known to have existed
    /// @param atEnd whether the log just ends too early
    public record Loss(Path file, String problem, long lastKnown, boolean atEnd) {}

    private final Path current;
    private final Optional<Progress> progress;
    private final Disk disk;
    private final SnapshotCheck snapshots;
    private final long covered;
    private final List<Piece> log = new ArrayList<>();
    private final List<Damage> damage = new ArrayList<>();
    private final List<Damage.Repair> cleanUps = new ArrayList<>();
    private Optional<Loss> loss = Optional.empty();
    private long lastKnown;

    /// @param progress read before the other files, where a controller is running
    Survey(Path group, Optional<Progress> progress, Disk disk) throws IOException {
        this.current = group.resolve("current");
        this.progress = progress;
        this.disk = disk;
        snapshots = new SnapshotCheck(group.resolve("sm"), disk);
        covered = snapshots.newestIndex();
        damage.addAll(snapshots.damage);
        cleanUps.addAll(snapshots.unfinished);
        List<Segment> segments = LogCheck.segments(current);
        lastKnown = Math.max(covered, progress.map(Progress::entry).orElse(-1L));
        snapshots.lost.forEach(lost -> lastKnown = Math.max(lastKnown, lost.index()));
        segments.forEach(one -> lastKnown = Math.max(lastKnown, one.end().orElse(one.start() - 1)));
        for (int i = 0; i < segments.size() && loss.isEmpty(); i++) {
            Segment segment = segments.get(i);
            // Only the newest file may be open. Another ends where its successor begins.
            boolean superseded = segment.end().isEmpty() && i + 1 < segments.size();
            add(
                    segment,
                    superseded ? OptionalLong.of(segments.get(i + 1).start() - 1) : segment.end());
        }
        checkEnd();
    }

    /// {@return the intact snapshots, oldest first}
    public List<SnapshotFiles.Saved> snapshots() {
        return List.copyOf(snapshots.intact);
    }

    /// {@return the run of entries, which ends at the loss if there is one}
    public List<Piece> log() {
        return List.copyOf(log);
    }

    public List<Damage> damage() {
        return List.copyOf(damage);
    }

    public Optional<Loss> loss() {
        return loss;
    }

    /// {@return the last entry that the intact files give}
    public long lastIndex() {
        return log.isEmpty() ? covered : Math.max(covered, log.getLast().last());
    }

    /// {@return steps that follow the repairs, and that a crash alone can make necessary}
    List<Damage.Repair> cleanUps() {
        return List.copyOf(cleanUps);
    }

    private void add(Segment segment, OptionalLong end) throws IOException {
        Path path = segment.file();
        if (end.isPresent() && end.getAsLong() < segment.start()) {
            damage.add(
                    Damage.unneeded(path, "it is an older copy of a file that was closed since"));
            return;
        }
        if (!follows(segment)) {
            return;
        }
        SegmentFile file = disk.segment(path, segment.start());
        boolean named = end.equals(segment.end());
        if (named && reaches(file, end)) {
            log.add(
                    new Piece(
                            path, segment.start(), end.orElse(file.lastIndex()), Optional.empty()));
            if (end.isEmpty() && !file.whole()) {
                cleanUps.add(() -> LogCheck.cut(path, file));
            }
            return;
        }
        String problem = named ? problem(file, end) : "it was never closed, but files follow it";
        SegmentFile rest = file.withHeader();
        if (rest.lastIndex() < covered && !reaches(rest, end)) {
            dropLog(path);
            Optional<SegmentFile> needed = rest.from(covered + 1);
            if (needed.isEmpty() && endsBeforeSnapshot(rest, end)) {
                damage.add(Damage.unneeded(path, problem));
                return;
            }
            rest = needed.orElse(rest);
        }
        salvage(path, rest, end, problem);
    }

    private void salvage(Path path, SegmentFile rest, OptionalLong end, String problem) {
        long last = Math.min(rest.lastIndex(), end.orElse(Long.MAX_VALUE));
        log.add(new Piece(path, rest.start(), last, Optional.of(rest)));
        if (!reaches(rest, end)) {
            lastKnown = Math.max(lastKnown, rest.newestBehindDamage().orElse(last + 1));
            lose(path, problem, false);
            return;
        }
        Path target = current.resolve(name(rest.start(), end));
        Damage.Repair rewrite =
                () -> {
                    // Ratis would take a temporary file NAME.tmp for a part of the log.
                    AtomicFile.secret(target).writeDurably(next -> Files.write(next, rest.good()));
                    if (!target.equals(path)) {
                        Files.delete(path);
                    }
                };
        damage.add(new Damage(path, problem, rewrite));
    }

    /// {@return whether the run can go on with this file, or begin anew with it}
    private boolean follows(Segment segment) {
        long start = segment.start();
        if (!log.isEmpty() && start == log.getLast().last() + 1) {
            return true;
        }
        if (start <= covered + 1) {
            dropLog(missing(start));
            return true;
        }
        long next = lastIndex() + 1;
        lose(
                segment.file(),
                "it begins with entry %d, but entry %d is the next: files are missing, such as %s"
                        .formatted(start, next, missing(start).getFileName()),
                false);
        return false;
    }

    private Path missing(long before) {
        if (log.isEmpty() && covered < 0 && before > 0) {
            return current.resolveSibling("sm").resolve("snapshot.*");
        }
        long first = log.isEmpty() ? covered + 1 : log.getLast().last() + 1;
        return current.resolve(name(first, OptionalLong.of(before - 1)));
    }

    private static String name(long first, OptionalLong last) {
        return last.isPresent()
                ? "log_" + first + "-" + last.getAsLong()
                : "log_inprogress_" + first;
    }

    /// Ratis allows no gap, so the files before one go as well.
    private void dropLog(Path cause) {
        for (Piece piece : log) {
            damage.removeIf(found -> found.file().equals(piece.file()));
            damage.add(
                    Damage.unneeded(
                            piece.file(),
                            "its successor %s is damaged or missing"
                                    .formatted(cause.getFileName())));
        }
        log.clear();
    }

    private static boolean reaches(SegmentFile file, OptionalLong end) {
        return end.isPresent()
                ? file.lastIndex() >= end.getAsLong()
                : file.whole() || file.notTorn().isEmpty();
    }

    /// Damage hides where an open file ends, so that needs the word of the [Progress].
    private boolean endsBeforeSnapshot(SegmentFile file, OptionalLong end) {
        if (end.isPresent()) {
            return end.getAsLong() <= covered;
        }
        return progress.filter(known -> known.entry() <= covered).isPresent()
                && file.newestBehindDamage().orElse(covered) <= covered;
    }

    private static String problem(SegmentFile file, OptionalLong end) {
        return "it is damaged at byte %d, behind entry %d: %s; %s"
                .formatted(
                        file.goodBytes(),
                        file.lastIndex(),
                        file.whole() ? "the entries end there" : file.problem(),
                        end.isPresent()
                                ? "the file should reach to entry " + end.getAsLong()
                                : file.notTorn().orElse(""));
    }

    private void checkEnd() {
        if (loss.isPresent()) {
            return;
        }
        if (lastIndex() < lastKnown) {
            lose(
                    log.isEmpty() ? current.resolve("log_inprogress_*") : log.getLast().file(),
                    log.isEmpty()
                            ? "it is missing, like every file of the log after the snapshot"
                            : "it ends with entry %d, so it was cut or is an older copy, or log_inprogress_%d is missing"
                                    .formatted(log.getLast().last(), lastIndex() + 1),
                    true);
        } else if (!log.isEmpty() && log.getLast().last() < covered) {
            // Ratis would append to this log, across the gap.
            cleanUps.retainAll(snapshots.unfinished);
            dropLog(missing(covered + 1));
        }
    }

    private void lose(Path file, String problem, boolean atEnd) {
        StringBuilder text = new StringBuilder(problem);
        for (SnapshotFiles.Saved lost : snapshots.lost) {
            if (lost.index() > covered) {
                text.append("; snapshot %s is damaged or missing too".formatted(lost.file()));
            }
        }
        loss =
                Optional.of(
                        new Loss(
                                file,
                                text.toString(),
                                Math.max(lastKnown, lastIndex() + 1),
                                atEnd));
    }
}
