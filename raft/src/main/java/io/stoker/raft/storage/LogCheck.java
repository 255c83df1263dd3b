package io.stoker.raft.storage;

import io.stoker.protocol.MalformedException;
import io.stoker.raft.api.JournalException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Reads every file of the journal before Ratis does, and is stricter.
///
/// - The end of the newest file may be torn: a crash interrupted a write that nobody was told of.
///   It is cut back to the last whole entry, with a warning.
/// - A damaged file whose content other files hold is moved to [DamagedFiles].
/// - Any other damage would lose commands that somebody was told of: the journal is refused, with
///   the place. (Ratis alone would end the log at some kinds of damage, and refuse some torn
///   tails.)
public final class LogCheck {

    static final String WAY_OUT =
            "Nothing was changed. Where other controllers run, move the data directory away and start this one with --join; otherwise save what is intact with `stoker backup FILE --authority --data-dir DIR`, and restore a backup with `stoker restore`: that one, or a newer one";

    private static final String UPGRADE =
            "Nothing was changed. Start this controller with the version that the others have";

    private static final Pattern CLOSED = Pattern.compile("log_(\\d+)-(\\d+)");
    private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d+)");
    private static final Logger LOG = LoggerFactory.getLogger(LogCheck.class);

    private final Path journal;
    private final Path group;
    private final Optional<Progress> progress;

    /// @param seat its group's directory may be missing
    public LogCheck(Path journal, Seat seat) {
        this.journal = journal;
        this.group = seat.group(journal);
        this.progress = Progress.read(journal, seat);
    }

    /// {@return what to do about bytes that cannot be read}
    public static String wayOut(MalformedException unreadable) {
        return unreadable.newer() ? UPGRADE : WAY_OUT;
    }

    /// Checks, and repairs what costs no command. A crash between two repairs does no harm.
    ///
    /// @return whether a file was damaged
    /// @throws JournalException when commands or a vote are lost
    public boolean run() throws JournalException {
        Survey survey = look();
        Optional<String> loss = loss(survey);
        if (loss.isPresent()) {
            throw refusal(loss.get());
        }
        try {
            List<Damage> found = new ArrayList<>();
            Seat.read(journal).flatMap(seat -> seat.damage(journal)).ifPresent(found::add);
            if (progress.isEmpty() && Files.exists(Progress.file(journal))) {
                found.add(Damage.unneeded(Progress.file(journal), "its checksum is wrong"));
            }
            found.addAll(new MetaCheck(group, progress, survey).run());
            found.addAll(survey.damage());
            for (Damage damage : found) {
                new DamagedFiles(group).keep(damage.file(), damage.problem(), "No change is lost");
                damage.repair().run();
            }
            for (Damage.Repair step : survey.cleanUps()) {
                step.run();
            }
            return !found.isEmpty();
        } catch (IOException broken) {
            throw new JournalException(
                    "journal in %s cannot be repaired: %s".formatted(group, broken), broken);
        }
    }

    /// Checks, and changes nothing.
    ///
    /// @throws JournalException when a file cannot be opened
    public Survey look() throws JournalException {
        try {
            return new Survey(group, progress, Disk.CACHED);
        } catch (IOException unreadable) {
            throw new JournalException(
                    "journal in %s cannot be read: %s".formatted(group, unreadable), unreadable);
        }
    }

    /// {@return which changes are lost, and in which file}
    public Optional<String> loss(Survey survey) {
        return survey.loss().map(loss -> LossText.of(loss, survey, progress));
    }

    /// {@return the refusal of a journal that lacks changes}
    public static JournalException refusal(String loss) {
        return new JournalException(loss + ". " + WAY_OUT);
    }

    static JournalException refusal(Path file, String problem) {
        return refusal("journal file %s: %s".formatted(file, problem));
    }

    static void cut(Path path, SegmentFile file) throws IOException {
        LOG.atLevel(file.lostBytes() == 0 ? Level.INFO : Level.WARN)
                .log(
                        "Journal {} has a torn tail at byte {} ({}): {} bytes after entry {} were dropped, a write that a crash"
                                + " interrupted; everything up to entry {} is kept",
                        path,
                        file.goodBytes(),
                        file.problem(),
                        file.lostBytes(),
                        file.lastIndex(),
                        file.lastIndex());
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.truncate(file.goodBytes());
            channel.force(true);
        }
    }

    static List<Segment> segments(Path current) throws IOException {
        List<Segment> segments = new ArrayList<>();
        if (!Files.isDirectory(current)) {
            return segments;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(current, "log_*")) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                Matcher closed = CLOSED.matcher(name);
                Matcher open = OPEN.matcher(name);
                if (closed.matches()) {
                    long end = Long.parseLong(closed.group(2));
                    segments.add(
                            new Segment(
                                    file, Long.parseLong(closed.group(1)), OptionalLong.of(end)));
                } else if (open.matches()) {
                    segments.add(
                            new Segment(file, Long.parseLong(open.group(1)), OptionalLong.empty()));
                }
            }
        }
        segments.sort(
                Comparator.comparingLong(Segment::start)
                        .thenComparingLong(one -> one.end().orElse(-1)));
        return segments;
    }

    /// A file of the log.
    ///
    /// @param end its last entry, empty for the one that is written to
    public record Segment(Path file, long start, OptionalLong end) {}
}
