package io.stoker.cli.verb.log;

import io.stoker.api.job.JobStatus;
import io.stoker.api.job.LogLines;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.LocalZone;
import io.stoker.client.Logs;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.spec.document.Redraws;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the lines of one attempt page by page, and prints them. Lines of several ranks carry their
/// rank; those of one are printed as they are.
public final class LinePages {
    /// How many ranks a controller reads at once.
    private static final int GROUP_RANKS = 64;

    /// How long the first group waits for lines before the others are read again.
    private static final long GROUP_MILLIS = 1_000;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("MM-dd HH:mm:ss.SSS", Locale.ROOT);

    /// What could change a terminal for good; colours, and what progress bars do, may pass.
    private static final Pattern UNFIT_FOR_TERMINALS =
            Pattern.compile(
                    "\\x1b(?!\\[[0-9;]{0,20}[A-HJKm])|[\\x00-\\x07\\x0b\\x0c\\x0e-\\x1a\\x1c-\\x1f\\x7f\\x80-\\x9f]");

    private final StokerClient client;
    private final Logs logs;
    private final Session session;
    private final String jobId;
    private final long attempt;
    private final LineChoice choice;
    private final Set<String> notes = new HashSet<>();
    private final Set<Integer> members = new HashSet<>();
    private final ProgressBars bars;
    private String sourceKind = "";
    private String cursor = "";
    private boolean open;
    private boolean known;
    private boolean more;
    private boolean watched;
    private boolean complete;
    private Optional<JobStatus> end = Optional.empty();
    private String missing = "";
    private Loss loss = new Loss(false);

    /// The first rank of these pages, if they follow another group's.
    private int firstRank;

    /// Whether the job has none of this group's ranks.
    private boolean absent;

    /// The next group of ranks.
    private Optional<LinePages> rest = Optional.empty();

    /// Why the printed text is not what the workers wrote.
    public static final class Loss {
        private final boolean exact;
        private String why = "";

        /// The attempt that has printed last.
        private @Nullable LinePages printer;

        /// @param exact whether every byte counts, and not only whole lines
        public Loss(boolean exact) {
            this.exact = exact;
        }

        private void notePrinted(byte[] text, LinePages attempt) {
            if (exact && new String(text, StandardCharsets.UTF_8).indexOf('\ufffd') >= 0) {
                why = "its node has only its log, which holds no other text than UTF-8";
            }
            if (exact && printer != null && !attempt.equals(printer)) {
                why = "it started again, and an earlier attempt's output is printed too";
            }
            printer = attempt;
        }

        /// {@return empty if nothing is lost}
        public String why() {
            return why;
        }
    }

    /// @param attempt its number, 0 for the newest
    /// @param choice `tailLines` of the past are printed first
    public LinePages(
            StokerClient client, Session session, String jobId, long attempt, LineChoice choice) {
        this.client = client;
        this.logs = client.logs(choice.isJoined());
        this.session = session;
        this.choice = choice;
        this.jobId = jobId;
        this.bars = new ProgressBars(session.rawOut());
        this.attempt = attempt;
    }

    /// {@return these pages, whose lines now carry the id of their task or replica}
    public LinePages labelled(String kind) {
        sourceKind = kind;
        return this;
    }

    /// {@return these pages, which now note there what they lose}
    public LinePages noting(Loss shared) {
        loss = shared;
        return this;
    }

    boolean isUnread() {
        return cursor.isEmpty();
    }

    /// {@return where reading goes on, as an entry of a set's `jobs`}
    String place() {
        return jobId + "." + attempt + "." + cursor;
    }

    private boolean isLabelled() {
        return !sourceKind.isEmpty();
    }

    /// Waits until there is something new or the log is complete, and prints it.
    ///
    /// @return whether there was anything, or there is more
    public boolean await() {
        return follow(rest.isPresent() ? GROUP_MILLIS : Long.MAX_VALUE);
    }

    /// Prints what is new, and has the log's node report what follows.
    ///
    /// @return whether there was anything, or there is more
    public boolean watch() {
        return follow(1);
    }

    /// Prints a page that [LogSet#nextPages] has read.
    ///
    /// @return whether there was anything, or there is more
    public boolean printNext(Logs.Page page) {
        return print(page, true);
    }

    /// Does as [#watch] for the ranks beyond those of [#printNext].
    public boolean watchOtherRanks() {
        return rest.isPresent() && rest.get().watch();
    }

    /// Only the first group that has not ended waits.
    private boolean follow(long millis) {
        boolean moved = false;
        long left = millis;
        for (LinePages group = this; group != null; group = group.rest.orElse(null)) {
            if (!group.complete) {
                long held = left;
                moved |= group.read(place -> logs.await(jobId, place, held), true);
                left = 1;
            }
        }
        return moved;
    }

    private List<LinePages> groups() {
        var present = new ArrayList<LinePages>();
        for (LinePages group = this; group != null; group = group.rest.orElse(null)) {
            if (!group.absent) {
                present.add(group);
            }
        }
        return present;
    }

    /// {@return whether all is printed, and the controller will tell when there is more}
    public boolean isWatched() {
        return groups().stream().allMatch(one -> one.watched && !one.more);
    }

    /// {@return the job's status at the log's end, once [#await] has printed the last line}
    public Optional<JobStatus> end() {
        return end.filter(_ -> isComplete());
    }

    /// {@return whether a follower has printed the last line}
    public boolean isComplete() {
        return groups().stream().allMatch(one -> one.complete);
    }

    private boolean read(Function<Query, Logs.Page> request, boolean follow) {
        try {
            return !absent && print(request.apply(place(follow)), follow);
        } catch (ClientException refused) {
            if (firstRank == 0 || refused.kind() != ClientException.Kind.INVALID) {
                throw refused;
            }
            absent = true;
            return false;
        }
    }

    private void addGroup(int rank, LogLines page) {
        if (rest.isEmpty()) {
            var group =
                    new LinePages(
                            client,
                            session,
                            jobId,
                            Objects.requireNonNullElse(page.attempt(), 0),
                            choice.ofRanks(rank + "-" + (rank + GROUP_RANKS - 1)));
            group.firstRank = rank;
            rest = Optional.of(group.labelled(sourceKind).noting(loss));
        }
    }

    private Query place(boolean follow) {
        Query place =
                cursor.isEmpty()
                        ? choice.firstQuery(attempt)
                        : choice.query(attempt).with("cursor", cursor);
        return follow ? place.flag("follow") : place;
    }

    private boolean print(Logs.Page reply, boolean follow) {
        LogLines page = reply.lines();
        end = Optional.ofNullable(page.status());
        complete = follow && Boolean.TRUE.equals(page.complete());
        boolean several = page.ranks() > 1 || firstRank > 0;
        if (firstRank > 0) {
            addGroup(firstRank + GROUP_RANKS, page);
        }
        if (choice.form() == LineChoice.Form.JSON) {
            reply.json()
                    .at("items")
                    .items()
                    .forEach(line -> session.out().println(JsonWriter.line(named(line))));
        } else {
            for (int at = 0; at < page.items().size(); at++) {
                print(page.items().get(at), reply.texts().get(at), several, follow);
            }
        }
        if (complete || !follow && !page.more()) {
            bars.flush();
        }
        int silent = noteMissing(page, several || isLabelled() && !follow);
        known |= !page.items().isEmpty() || silent < page.ranks();
        cursor = page.cursor();
        more = page.more();
        watched = Boolean.TRUE.equals(page.watched());
        return more || !page.items().isEmpty();
    }

    /// {@return how many ranks did not answer}
    private int noteMissing(LogLines page, boolean always) {
        int silent = 0;
        for (LogLines.MissingRank one : page.missing()) {
            if ("too_many_ranks".equals(one.code())) {
                addGroup(one.rank(), page);
                continue;
            }
            missing = one.message();
            silent++;
            String note =
                    "note: %srank %s on %s: %s"
                            .formatted(
                                    isLabelled() ? sourceKind + " " + jobId + ", " : "",
                                    one.rank(),
                                    one.node(),
                                    missing);
            boolean lost = complete && "unavailable".equals(one.code());
            if (lost || "dropped".equals(one.code())) {
                loss.why = "rank %d: %s".formatted(one.rank(), missing);
            }
            if (!page.items().isEmpty() || always || lost) {
                say(note);
            }
        }
        return silent;
    }

    private Json named(Json line) {
        if (!isLabelled()) {
            return line;
        }
        var fields = new LinkedHashMap<>(line.fields());
        fields.putFirst(sourceKind, Json.of(jobId));
        return new Json.Obj(fields);
    }

    /// Prints what there is, and not what a running job goes on to print meanwhile.
    public void printPast() {
        printPast(logs.page(jobId, place(false)));
    }

    /// Does the same where the first page is read already.
    void printPast(Logs.Page first) {
        print(first, false);
        for (LinePages group = this; group != null; group = group.rest.orElse(null)) {
            boolean unread = group.firstRank > 0;
            while ((unread || group.more) && !session.out().checkError()) {
                group.read(place -> logs.page(jobId, place), false);
                unread = false;
            }
        }
    }

    private void say(String note) {
        if (notes.add(note)) {
            session.say(note);
        }
    }

    /// {@return whether any rank has a log}
    public boolean known() {
        return groups().stream().anyMatch(one -> one.known);
    }

    /// {@return why a rank has none, empty when nobody said}
    public String missing() {
        return missing;
    }

    /// Ends a line that has not ended.
    public void finishLine() {
        bars.flush();
        if (open && !loss.exact) {
            session.out().println();
            open = false;
        }
    }

    private void noteMember(LogLines.Line line) {
        if (line.memberNumber() instanceof Integer member
                && member != line.rank()
                && members.add(member)) {
            finishLine();
            session.rawOut().flush();
            session.say("-- rank %d is now member %d --".formatted(line.rank(), member));
        }
    }

    private void print(LogLines.Line line, byte[] bytes, boolean several, boolean follow) {
        noteMember(line);
        loss.notePrinted(bytes, this);
        boolean timed = choice.form() == LineChoice.Form.TIMED;
        if (several || isLabelled()) {
            String origin =
                    (timed ? time(line) : "")
                            + (isLabelled() ? session.ink().dim("[" + jobId + "] ") : "")
                            + (several ? rank(line.rank(), line.role()) : "");
            bars.print(line, origin, text(bytes), follow);
            return;
        }
        byte[] shown = bytes;
        if (timed || session.terminal().outInteractive()) {
            String text = timed ? timed(time(line), text(bytes)) : text(bytes);
            shown = text.getBytes(StandardCharsets.UTF_8);
        }
        open = line.open();
        // One write, because each may be a system call.
        byte[] ended = Arrays.copyOf(shown, shown.length + 1);
        ended[shown.length] = '\n';
        session.rawOut().write(ended, 0, open ? shown.length : ended.length);
    }

    private String text(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return session.terminal().outInteractive()
                ? UNFIT_FOR_TERMINALS.matcher(text).replaceAll("\ufffd")
                : text;
    }

    private String timed(String time, String joined) {
        var shown = new StringJoiner("\n");
        boolean continued = open;
        for (String text : joined.split("\n", -1)) {
            if (Redraws.in(text)) {
                // The bar would draw over its time.
                shown.add((continued ? "\r" : "") + time + Redraws.newest(text));
            } else {
                shown.add(continued ? text : time + text);
            }
            continued = false;
        }
        return shown.toString();
    }

    private String time(LogLines.Line line) {
        Instant at = Instant.parse(line.at());
        return session.ink().dim(TIME.format(LocalZone.at(at))) + " ";
    }

    private String rank(int rank, @Nullable String role) {
        String text = "[" + rank + (role == null ? "" : " " + role) + "] ";
        return switch (rank % 3) {
            case 0 -> session.ink().cyan(text);
            case 1 -> session.ink().yellow(text);
            default -> session.ink().green(text);
        };
    }
}
