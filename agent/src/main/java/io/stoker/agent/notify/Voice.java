package io.stoker.agent.notify;

import io.stoker.agent.core.WorkerKey;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.CheckpointReport.Outcome;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// One worker's voice: reads what its files say beyond what was read before. Used by one thread at
/// a time.
final class Voice {

    /// Most bytes read at once.
    static final int MOST_BYTES = 1 << 16;

    /// Of more unread bytes than these, only the newest have their metrics read.
    private static final int MAX_METRIC_BYTES = 4 * MOST_BYTES;

    /// Pieces of one turn, so that a flood does not delay other workers.
    private static final int MAX_PIECES = 1_024;

    private static final byte[] SCALAR = "scalar ".getBytes(StandardCharsets.UTF_8);
    private static final byte[] PROGRESS = "progress ".getBytes(StandardCharsets.UTF_8);

    /// Most reports of checkpoints from one turn: two from each GPU of the largest node.
    private static final int MOST_REPORTS = 2 * GpuRequest.MAX_PER_NODE;

    private static final int MOST_EXPLAINED = 10;
    private static final long HALF_WRITTEN_MILLIS = 2_000;
    private static final FileTime NEVER = FileTime.fromMillis(0);

    /// What a turn brought.
    ///
    /// @param readTo offset behind the last line that was read
    /// @param moved whether that is further than before
    /// @param checkpoints what became of checkpoints, in the order in which they were told
    /// @param more whether there is more to read at once
    record Turn(long readTo, boolean moved, List<CheckpointReport> checkpoints, boolean more) {}

    private final WorkerKey key;
    private final Places places;
    private final ProgressBoard progress;
    private final List<Marker> markers;
    private final PrintedProgress printed;
    private long readTo;
    private FileTime progressChanged = NEVER;
    private long checkpointStep = -1;
    private long savedAt;
    private int badLines;
    private boolean reports;

    /// @param readTo offset behind the last line that was read before
    /// @param savedAt when its last checkpoint was told, or it began, epoch milliseconds
    Voice(WorkerKey key, Places places, ProgressBoard progress, long readTo, long savedAt) {
        this.key = key;
        this.places = places;
        this.progress = progress;
        this.readTo = readTo;
        this.savedAt = savedAt;
        this.printed = new PrintedProgress(places.printed(), places.progressPattern());
        if (!places.searchMetric().isEmpty()) {
            progress.follow(key, places.searchMetric());
        }
        if (places.replaceableRank().isPresent() && Files.exists(places.joined())) {
            progress.join(key);
        }
        // Frameworks let the first rank name what all have saved.
        this.markers =
                places.replaceableRank().orElse(key.rank()) != 0
                        ? List.of()
                        : Stream.of("latest", "latest_checkpointed_iteration.txt")
                                .map(places.checkpoints()::resolve)
                                .map(file -> new Marker(file, places.startedAt(), places.files()))
                                .toList();
    }

    /// {@return what is new}
    ///
    /// @param now epoch milliseconds
    Turn listen(long now) {
        List<CheckpointReport> checkpoints = new ArrayList<>();
        boolean more = false;
        long before = readTo;
        long size = size(places.notifications());
        if (size < readTo) {
            explain("its file of notifications was cut short; reading from its start again");
            readTo = 0;
        }
        if (size > readTo) {
            ByteBuffer buffer = ByteBuffer.allocate(MOST_BYTES);
            List<CheckpointReport> told = new ArrayList<>();
            more = true;
            for (int piece = 0; more && size > readTo && piece < MAX_PIECES; piece++) {
                more = readLines(buffer.clear(), size - readTo > MAX_METRIC_BYTES, now, told);
            }
            checkpoints.addAll(thinned(told));
        }
        readProgress(now, checkpoints);
        if (!reports) {
            readPrinted(now);
        }
        for (Marker marker : writtenMarkers()) {
            marker.changed().ifPresent(saved -> take(saved, marker.changedAt(), now, checkpoints));
        }
        return new Turn(readTo, readTo != before, checkpoints, more);
    }

    /// Few jobs write one, so one look with the worker's rights serves all.
    private List<Marker> writtenMarkers() {
        try {
            return markers.isEmpty()
                    ? markers
                    : places.files().access(() -> markers.stream().filter(Marker::exists).toList());
        } catch (IOException noRights) {
            return List.of();
        }
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException absent) {
            return 0;
        }
    }

    /// {@return whether there may be more}
    ///
    /// @param behind whether metrics are left out, and all steps but the last
    private boolean readLines(
            ByteBuffer bytes, boolean behind, long now, List<CheckpointReport> checkpoints) {
        long toldAt;
        try (FileChannel file = FileChannel.open(places.notifications(), StandardOpenOption.READ)) {
            while (bytes.hasRemaining() && file.read(bytes, readTo + bytes.position()) > 0) {
                // Until the buffer is full or the file read.
            }
            // Behind the reading: nothing that was read is younger.
            toldAt = Files.getLastModifiedTime(places.notifications()).toMillis();
        } catch (IOException unreadable) {
            return false;
        }
        int end = bytes.position();
        while (end > 0 && bytes.get(end - 1) != '\n') {
            end--;
        }
        if (end == 0) {
            if (!bytes.hasRemaining()) {
                wrong("a line longer than %d bytes".formatted(MOST_BYTES));
                readTo += bytes.position();
            }
            return !bytes.hasRemaining();
        }
        checkpoints.addAll(thinned(takeLines(bytes.array(), end, behind, toldAt, now)));
        readTo += end;
        return !bytes.hasRemaining();
    }

    /// @param writtenAt when the file was last written
    private List<CheckpointReport> takeLines(
            byte[] bytes, int end, boolean behind, long writtenAt, long now) {
        List<CheckpointReport> told = new ArrayList<>();
        SeenLines seen = null;
        int from = 0;
        int stepFrom = 0;
        int stepTo = 0;
        for (int to = 0; to < end; to++) {
            if (bytes[to] != '\n') {
                continue;
            }
            boolean step = behind && begins(bytes, from, to, PROGRESS);
            if (step || behind && begins(bytes, from, to, SCALAR)) {
                stepFrom = step ? from : stepFrom;
                stepTo = step ? to : stepTo;
                from = to + 1;
                continue;
            }
            String text = new String(bytes, from, to - from, StandardCharsets.UTF_8);
            List<CheckpointReport> ofLine = new ArrayList<>();
            text.lines().filter(line -> !line.isBlank()).forEach(line -> take(line, now, ofLine));
            for (CheckpointReport one : ofLine) {
                seen = seen == null ? new SeenLines(places.notifications()) : seen;
                long at = seen.at(readTo + from, text).orElse(writtenAt);
                if (at < writtenAt && one.saved()) {
                    // A save after the lease may have overwritten these files.
                    at = Math.max(at, SavedFiles.changedAt(one, places));
                }
                told.add(one.withAgoMillis(Math.max(0, now - Math.min(at, writtenAt))));
            }
            from = to + 1;
        }
        if (stepTo > 0) {
            take(new String(bytes, stepFrom, stepTo - stepFrom, StandardCharsets.UTF_8), now, told);
        }
        return told;
    }

    private static boolean begins(byte[] bytes, int from, int to, byte[] verb) {
        return to - from >= verb.length
                && Arrays.equals(bytes, from, from + verb.length, verb, 0, verb.length);
    }

    /// Each report becomes an entry of the cluster's journal. Of a flood, the newest for each part
    /// and outcome are enough: they replace the others.
    private static List<CheckpointReport> thinned(List<CheckpointReport> told) {
        if (told.size() <= MOST_REPORTS) {
            return told;
        }
        Map<Map.Entry<Outcome, Integer>, CheckpointReport> newest = new LinkedHashMap<>();
        told.reversed()
                .forEach(one -> newest.putIfAbsent(Map.entry(one.outcome(), one.part()), one));
        return newest.values().stream().limit(MOST_REPORTS).toList().reversed();
    }

    private void take(String line, long now, List<CheckpointReport> checkpoints) {
        try {
            for (Said said : SaidLine.read(line)) {
                take(said, now, checkpoints);
            }
        } catch (IllegalArgumentException misuse) {
            wrong(String.valueOf(misuse.getMessage()));
        }
    }

    private void take(Said said, FileTime toldAt, long now, List<CheckpointReport> checkpoints) {
        List<CheckpointReport> told = new ArrayList<>();
        take(said, now, told);
        long ago = Math.max(0, now - toldAt.toMillis());
        told.forEach(one -> checkpoints.add(one.withAgoMillis(ago)));
    }

    private void take(Said said, long now, List<CheckpointReport> checkpoints) {
        switch (said) {
            case Said.Checkpoint saved -> {
                CheckpointReport report = SavedFiles.check(saved, places, savedAt);
                if (report.saved()) {
                    savedAt = now;
                } else {
                    explain("the checkpoint does not count: " + report.message());
                }
                checkpoints.add(report);
            }
            case Said.Joined() -> joined();
            case Said.Refusal refusal ->
                    checkpoints.add(CheckpointReport.without(Outcome.REFUSED, refusal.reason()));
            case Said.Progress _, Said.Scalar _ -> {
                reports = true;
                note(said);
            }
        }
    }

    private void joined() {
        if (places.replaceableRank().isPresent()) {
            progress.join(key);
            try {
                Files.createFile(places.joined());
            } catch (IOException repeatedOrDiskFull) {
                // This agent repeats it from memory.
            }
        }
    }

    private void note(Said said) {
        switch (said) {
            case Said.Progress step -> progress.add(key, step);
            case Said.Scalar scalar -> progress.add(key, scalar);
            case Said.Checkpoint _, Said.Refusal _, Said.Joined _ -> {}
        }
    }

    /// What a worker reports is better than what can be guessed from its output.
    private void readPrinted(long now) {
        try {
            printed.news(now).forEach(this::note);
        } catch (IllegalArgumentException noPattern) {
            explain("progressPattern: " + noPattern.getMessage());
        }
    }

    /// The file is replaced or written over, so only its newest state is ever seen.
    private void readProgress(long now, List<CheckpointReport> checkpoints) {
        FileTime changed;
        List<Said> all;
        try {
            BasicFileAttributes file =
                    Files.readAttributes(places.progress(), BasicFileAttributes.class);
            changed = file.lastModifiedTime();
            if (changed.equals(progressChanged) || file.size() == 0) {
                return;
            }
            if (file.size() > MOST_BYTES) {
                throw new IOException("expected at most %d bytes".formatted(MOST_BYTES));
            }
            all = ProgressFile.read(SmallFile.bytes(places.progress(), MOST_BYTES));
        } catch (NoSuchFileException usual) {
            return;
        } catch (IOException malformed) {
            malformedProgress(now, malformed);
            return;
        }
        progressChanged = changed;
        for (Said said : all) {
            if (!(said instanceof Said.Checkpoint saved)) {
                take(said, now, checkpoints);
            } else if (saved.step() != checkpointStep) {
                checkpointStep = saved.step();
                take(inDirectory(saved), changed, now, checkpoints);
            }
        }
    }

    /// A file that is being written is whole a moment later.
    private void malformedProgress(long now, IOException malformed) {
        try {
            FileTime changed = Files.getLastModifiedTime(places.progress());
            if (now - changed.toMillis() > HALF_WRITTEN_MILLIS) {
                progressChanged = changed;
                wrong("the progress file: " + malformed.getMessage());
            }
        } catch (IOException goneMeanwhile) {
            // Nothing to say about it.
        }
    }

    private Said inDirectory(Said.Checkpoint saved) {
        Path path =
                saved.path().isEmpty()
                        ? places.checkpoints()
                        : places.checkpoints().resolve(saved.path());
        return new Said.Checkpoint(saved.step(), path.toString(), -1, -1, 0, 1);
    }

    private void wrong(String what) {
        badLines++;
        if (badLines <= MOST_EXPLAINED) {
            explain("a notification was not understood: " + what);
        } else if (badLines == MOST_EXPLAINED + 1) {
            explain("more notifications were not understood; their number is logged at the end");
        }
    }

    /// The worker is gone.
    void end() {
        if (!reports) {
            printed.end();
            readPrinted(0);
        }
        if (badLines > MOST_EXPLAINED) {
            explain("%d notifications were not understood".formatted(badLines));
        }
    }

    private void explain(String text) {
        places.log().accept(text);
    }
}
