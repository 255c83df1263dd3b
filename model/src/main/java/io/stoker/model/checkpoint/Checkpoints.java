package io.stoker.model.checkpoint;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.array.Places;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/// What a job has saved, by what its nodes reported. A value: [#with] makes the next one.
///
/// @param newest the newest whole checkpoint: what a next attempt goes on from
/// @param partial a newer one that lacks parts yet
/// @param heard the newest reports, oldest first, whatever they said; a part that leaves a
///   checkpoint partial is not among them
/// @param asked what it was asked for and has not answered yet
/// @param discardedEpoch nothing that attempts up to this one saved is loaded; 0 if all counts
@RecordBuilder
public record Checkpoints(
        Optional<Saved> newest,
        Optional<Partial> partial,
        List<Heard> heard,
        Optional<Asked> asked,
        long discardedEpoch) {

    /// Reports that are kept.
    public static final int MOST_HEARD = 12;

    /// Nothing yet.
    public static final Checkpoints NONE =
            new Checkpoints(Optional.empty(), Optional.empty(), List.of(), Optional.empty(), 0);

    public Checkpoints {
        heard = List.copyOf(heard);
    }

    /// {@return no checkpoints, now or later, of the attempts up to this one}
    public static Checkpoints discardedThrough(long epoch) {
        return CheckpointsBuilder.builder(NONE).discardedEpoch(epoch).build();
    }

    /// A whole checkpoint.
    ///
    /// @param epoch the attempt that saved it
    /// @param nodeId the node that reported it, or its last part
    /// @param at when it was reported, epoch milliseconds
    /// @param step the training step it holds, -1 when nobody said
    /// @param path where it is
    /// @param bytes its size
    /// @param tookMillis how long saving it took, 0 when nobody could tell
    public record Saved(
            long epoch, int nodeId, long at, long step, String path, long bytes, long tookMillis) {

        /// {@return when saving it began, epoch milliseconds: it holds what was done by then}
        public long begunAt() {
            return at - tookMillis;
        }

        private Saved shifted(long millis) {
            return new Saved(epoch, nodeId, at + millis, step, path, bytes, tookMillis);
        }
    }

    /// A checkpoint of which some parts are there.
    ///
    /// @param parts how many make it whole
    /// @param there those that are there
    public record Partial(
            long epoch,
            long step,
            String path,
            int parts,
            Places there,
            long bytes,
            long tookMillis) {}

    /// A request to save.
    ///
    /// @param epoch the attempt that was asked
    /// @param at when, epoch milliseconds
    /// @param untilAt until when it is waited for, epoch milliseconds
    /// @param by who asked, empty where the cluster's own course did
    public record Asked(long epoch, long at, long untilAt, SaveReason why, String by) {

        private Asked shifted(long millis) {
            return new Asked(epoch, at + millis, untilAt + millis, why, by);
        }
    }

    /// Rank of a report that is about a whole gang.
    public static final int GANG = -1;

    /// One report.
    ///
    /// @param epoch the attempt
    /// @param rank the worker, or [#GANG]
    /// @param number its node's number for the report, which tells a repeated one
    /// @param at when it was journalled, epoch milliseconds
    /// @param why what was to be saved for
    public record Heard(
            long epoch, int rank, long number, long at, SaveReason why, CheckpointReport report) {

        /// The record of a missed request has that request's time as its number.
        private Heard shifted(long millis) {
            return new Heard(
                    epoch, rank, rank == GANG ? number + millis : number, at + millis, why, report);
        }
    }

    /// {@return whether this very report was taken before}
    public boolean knows(long epoch, int rank, long number) {
        return heard.stream()
                .anyMatch(one ->
                        one.epoch() == epoch && one.rank() == rank && one.number() == number);
    }

    /// {@return whether the newest checkpoint is the reported one, and nobody asked for it again:
    /// an agent that was restarted reads a worker's files anew}
    public boolean has(long epoch, CheckpointReport report) {
        return asked.isEmpty()
                && report.saved()
                && report.parts() == 1
                && report.step() >= 0
                && newest.filter(one ->
                                one.epoch() == epoch
                                        && one.step() == report.step()
                                        && one.path().equals(report.path()))
                        .isPresent();
    }

    /// {@return whether a report makes a checkpoint whole}
    public boolean completes(long epoch, CheckpointReport report) {
        return report.saved() && merged(epoch, report).there().size() == report.parts();
    }

    /// {@return the same and one more report}
    ///
    /// @param nodeId the worker's node
    public Checkpoints with(Heard one, int nodeId) {
        CheckpointReport report = one.report();
        if (!report.saved()) {
            return CheckpointsBuilder.builder(this)
                    .heard(andOneMore(one))
                    .asked(stillAsked(one))
                    .build();
        }
        Partial merged = merged(one.epoch(), report);
        if (merged.there().size() < report.parts()) {
            return isBehind(merged)
                    ? this
                    : CheckpointsBuilder.builder(this).partial(Optional.of(merged)).build();
        }
        Saved whole =
                new Saved(
                        one.epoch(),
                        nodeId,
                        one.at(),
                        merged.step(),
                        merged.path(),
                        merged.bytes(),
                        merged.tookMillis());
        return new Checkpoints(
                Optional.of(whole),
                Optional.empty(),
                andOneMore(one),
                stillAsked(one),
                discardedEpoch);
    }

    /// After an outage each node tells of several checkpoints at once: older ones of one node must
    /// not take the place of the newest, of which others have told already.
    private boolean isBehind(Partial part) {
        return partial.filter(one -> one.epoch() == part.epoch() && one.step() > part.step())
                .isPresent();
    }

    /// A report of an attempt answers what that attempt was asked.
    private Optional<Asked> stillAsked(Heard answer) {
        return asked.filter(one -> one.epoch() != answer.epoch());
    }

    /// {@return the same with another request, or none}
    public Checkpoints withAsked(Optional<Asked> value) {
        return value.equals(asked) ? this : CheckpointsBuilder.builder(this).asked(value).build();
    }

    /// {@return the same after a step of the clock, which is no time for this attempt}
    public Checkpoints shifted(long epoch, long millis) {
        return new Checkpoints(
                newest.map(one -> one.epoch() == epoch ? one.shifted(millis) : one),
                partial,
                heard.stream()
                        .map(one -> one.epoch() == epoch ? one.shifted(millis) : one)
                        .toList(),
                asked.map(one -> one.epoch() == epoch ? one.shifted(millis) : one),
                discardedEpoch);
    }

    /// {@return how long saving takes, ms: the median of what the newest reports say; 0 when none
    /// says}
    public long saveMillis() {
        long[] took =
                heard.stream()
                        .mapToLong(one -> one.report().tookMillis())
                        .filter(millis -> millis > 0)
                        .sorted()
                        .toArray();
        return took.length == 0 ? 0 : took[took.length / 2];
    }

    private List<Heard> andOneMore(Heard one) {
        List<Heard> all = new ArrayList<>(heard);
        all.add(one);
        return all.size() > MOST_HEARD ? all.subList(1, all.size()) : all;
    }

    /// The parts of one checkpoint share its step and the number of parts; they are saved at the
    /// same time, so the slowest says how long it took.
    private Partial merged(long epoch, CheckpointReport report) {
        Optional<Partial> same =
                partial.filter(one ->
                        one.epoch() == epoch
                                && one.step() == report.step()
                                && one.parts() == report.parts());
        BitSet there = same.map(one -> one.there().toBits()).orElseGet(BitSet::new);
        boolean fresh = !there.get(report.part());
        there.set(report.part());
        return new Partial(
                epoch,
                report.step(),
                same.map(Partial::path).orElse(report.path()),
                report.parts(),
                Places.of(there),
                same.map(Partial::bytes).orElse(0L) + (fresh ? report.bytes() : 0),
                Math.max(same.map(Partial::tookMillis).orElse(0L), report.tookMillis()));
    }
}
