package io.stoker.control.replica;

import io.stoker.control.state.ClusterState;
import io.stoker.model.identity.Timeline;
import io.stoker.model.identity.Timeline.Fork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The timelines in which a folder on a node was used, oldest first. The agent stores the text and
/// sends it back; only the controller reads it.
public record Lineage(List<Timeline> timelines) {
    private static final int MAX_TIMELINES = 32;
    private static final Pattern ENTRY =
            Pattern.compile("(\\d{1,18}):([0-9a-f]{1,16}):(\\d{1,18}):(\\d{1,18})\n");

    /// What an agent says about its files.
    ///
    /// @param otherCluster whether it last registered with a cluster of another id
    /// @param outputs the lineage of an output folder that other nodes may use too
    /// @param highestJob the highest job number that the node has run
    /// @param runs the newest epoch of each job that it has run; empty until it is asked for them
    public record Claim(
            boolean otherCluster,
            Lineage own,
            Lineage outputs,
            long highestJob,
            Optional<SortedMap<Long, Long>> runs) {}

    /// What the agent must do before it takes orders.
    ///
    /// @param newTimeline whether the folder was last used in another timeline, whose terms may
    ///   have been higher
    /// @param diverged whether the journal lacks that timeline
    /// @param fork files beyond it are set aside
    /// @param lineage the text to store afterwards
    /// @param nextJobId the node forgets that it has run higher numbers, which were another
    ///   cluster's
    public record Verdict(
            boolean newTimeline, boolean diverged, Fork fork, String lineage, long nextJobId) {}

    /// Skips damaged entries, so that a damaged file counts as an older or a missing one.
    public static Lineage parse(String text) {
        List<Timeline> found = new ArrayList<>();
        for (Matcher entry = ENTRY.matcher(text); found.size() < MAX_TIMELINES && entry.find(); ) {
            found.add(
                    new Timeline(
                            Long.parseLong(entry.group(1)),
                            Long.parseUnsignedLong(entry.group(2), 16),
                            new Fork(
                                    Long.parseLong(entry.group(3)),
                                    Long.parseLong(entry.group(4)))));
        }
        return new Lineage(found);
    }

    /// {@return where this folder's numbers stop meaning what they mean in the state}
    ///
    /// @param member whether the state knows the agent's directory
    Fork fork(ClusterState state, boolean otherCluster, boolean member) {
        var next = new Fork(state.nextJobId(), state.nextEpoch());
        for (int i = timelines.size() - 1; i >= 0; i--) {
            if (known(timelines.get(i), state)) {
                Fork there =
                        state.timelines().get(timelines.get(i).number() + 1)
                                        instanceof Timeline successor
                                ? successor.start()
                                : next;
                return i + 1 < timelines.size()
                        ? there.earliest(timelines.get(i + 1).start())
                        : there;
            }
        }
        if (timelines.isEmpty() && !otherCluster) {
            return next;
        }
        // A member shares the part of the journal that lies before the oldest timeline.
        return member
                ? state.timelines().values().stream().findFirst().map(Timeline::start).orElse(next)
                : Fork.ALL;
    }

    /// {@return the fork of a folder in which other nodes may already write for new jobs}
    Fork sharedFork(ClusterState state, boolean member) {
        return outdated(state) ? fork(state, false, member) : Fork.NONE;
    }

    /// {@return whether the folder was ever used in this journal}
    boolean meets(ClusterState state) {
        return timelines.stream().anyMatch(one -> known(one, state));
    }

    /// {@return whether the folder was last used in another timeline than the current one}
    boolean outdated(ClusterState state) {
        return !timelines.isEmpty() && timelines.getLast().id() != state.timelines().currentId();
    }

    /// {@return the verdict for this folder, whose lineage then ends with the current timeline}
    Verdict verdict(ClusterState state, Fork fork) {
        List<Timeline> kept = new ArrayList<>(timelines);
        kept.removeIf(one -> !known(one, state));
        state.timelines().current().filter(one -> !kept.contains(one)).ifPresent(kept::add);
        String text =
                kept.stream()
                        .skip(Math.max(0, kept.size() - MAX_TIMELINES))
                        .map(Lineage::text)
                        .collect(Collectors.joining());
        boolean diverged = !timelines.isEmpty() && !known(timelines.getLast(), state);
        return new Verdict(outdated(state), diverged, fork, text, state.nextJobId());
    }

    private static String text(Timeline one) {
        return one.number()
                + ":"
                + Long.toHexString(one.id())
                + ":"
                + one.start().jobId()
                + ":"
                + one.start().epoch()
                + "\n";
    }

    private static boolean known(Timeline timeline, ClusterState state) {
        return timeline.equals(state.timelines().get(timeline.number()));
    }
}
