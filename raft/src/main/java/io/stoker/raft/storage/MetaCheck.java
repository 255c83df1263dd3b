package io.stoker.raft.storage;

import io.stoker.model.edge.AtomicFile;
import io.stoker.raft.api.JournalException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/// Compares Ratis' files without a checksum with the [Progress]: `raft-meta` holds the term and the
/// vote, and `raft-meta.conf` the members.
final class MetaCheck {

    private final Path current;
    private final Optional<Progress> progress;
    private final Survey survey;

    MetaCheck(Path group, Optional<Progress> progress, Survey survey) {
        this.current = group.resolve("current");
        this.progress = progress;
        this.survey = survey;
    }

    /// @throws JournalException when a member of several may have forgotten a vote
    List<Damage> run() throws IOException, JournalException {
        List<Damage> found = new ArrayList<>();
        vote().ifPresent(found::add);
        members().ifPresent(found::add);
        return found;
    }

    private Optional<Damage> vote() throws IOException, JournalException {
        Path file = current.resolve("raft-meta");
        if (survey.lastIndex() < 0 && !Files.exists(file)) {
            return Optional.empty();
        }
        Optional<String> problem =
                Files.exists(file) ? problem(file) : Optional.of("it is missing");
        if (problem.isEmpty()) {
            return Optional.empty();
        }
        Optional<LogEntryProto> members = newestMembers();
        if (members.isEmpty() || !isAlone(members.get())) {
            throw LogCheck.refusal(
                    file, problem.get() + ", so this controller may have forgotten a vote");
        }
        // Nobody else votes. Agents obey the highest term, and each term that led has an entry.
        long term = Math.max(progress.map(Progress::term).orElse(0L), members.get().getTerm());
        return Optional.of(
                new Damage(
                        file,
                        problem.get(),
                        () -> {
                            Files.createDirectories(current);
                            AtomicFile.of(file).writeDurably("term=" + term + "\nvotedFor=\n");
                        }));
    }

    private static boolean isAlone(LogEntryProto members) {
        return members.getConfigurationEntry().getPeersCount() == 1
                && members.getConfigurationEntry().getOldPeersCount() == 0;
    }

    private Optional<String> problem(Path file) throws IOException {
        var stored = new Properties();
        long term;
        try {
            stored.load(new StringReader(Files.readString(file, StandardCharsets.ISO_8859_1)));
            term = Long.parseLong(stored.getProperty("term"));
        } catch (IllegalArgumentException damaged) {
            return Optional.of("it names no term");
        }
        String vote = stored.getProperty("votedFor");
        if (vote == null) {
            return Optional.of("it names no vote");
        }
        return progress.filter(known ->
                        term < known.term()
                                || term == known.term()
                                        && !known.vote().isEmpty()
                                        && !known.vote().equals(vote))
                .map(known ->
                        "expected term %d with the vote '%s' or a later term, found term %d with '%s'"
                                .formatted(known.term(), known.vote(), term, vote));
    }

    private Optional<Damage> members() throws IOException {
        // A record from before the log's first entry may have missed a change.
        long logStart =
                survey.log().isEmpty() ? survey.lastIndex() + 1 : survey.log().getFirst().first();
        Optional<Progress> known =
                progress.filter(one ->
                        one.members().hasConfigurationEntry() && one.entry() >= logStart - 1);
        if (known.isEmpty()) {
            return Optional.empty();
        }
        Path file = current.resolve("raft-meta.conf");
        LogEntryProto expected = known.get().members();
        LogEntryProto found = parse(file);
        // A replay stores older entries again, and a leader's snapshot brings a newer one.
        if (same(found, expected)
                || membersInLog().stream().anyMatch(entry -> same(found, entry))
                || found.getIndex() > known.get().entry()
                        && !found.getConfigurationEntry()
                                .equals(expected.getConfigurationEntry())) {
            return Optional.empty();
        }
        return Optional.of(
                new Damage(
                        file,
                        Files.exists(file) ? "it does not name the members" : "it is missing",
                        () ->
                                AtomicFile.of(file)
                                        .writeDurably(next ->
                                                Files.write(next, expected.toByteArray()))));
    }

    private static boolean same(LogEntryProto one, LogEntryProto other) {
        return one.getIndex() == other.getIndex()
                && one.getTerm() == other.getTerm()
                && one.getConfigurationEntry().equals(other.getConfigurationEntry());
    }

    private static LogEntryProto parse(Path file) throws IOException {
        try {
            return LogEntryProto.parseFrom(
                    Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        } catch (InvalidProtocolBufferException damaged) {
            return LogEntryProto.getDefaultInstance();
        }
    }

    private Optional<LogEntryProto> newestMembers() throws IOException {
        List<LogEntryProto> all = new ArrayList<>(membersInLog());
        progress.map(Progress::members).ifPresent(all::add);
        all.add(parse(current.resolve("raft-meta.conf")));
        return all.stream()
                .filter(LogEntryProto::hasConfigurationEntry)
                .max(Comparator.comparingLong(LogEntryProto::getIndex));
    }

    private List<LogEntryProto> membersInLog() throws IOException {
        List<LogEntryProto> found = new ArrayList<>();
        for (Survey.Piece piece : survey.log()) {
            for (ByteBuffer bytes : piece.read().entries()) {
                LogEntryProto entry = LogEntryProto.parseFrom(bytes);
                if (entry.hasConfigurationEntry()) {
                    found.add(entry);
                }
            }
        }
        return found;
    }
}
