package io.stoker.protocol.search;

import io.stoker.model.command.ReportTrial;
import io.stoker.model.search.Rung;
import io.stoker.model.search.SearchProgress;
import io.stoker.model.search.SearchRules;
import io.stoker.model.search.TrialReport;
import io.stoker.protocol.proto.ReportTrialRecord;
import io.stoker.protocol.proto.SearchProgressRecord;
import io.stoker.protocol.proto.SearchRulesRecord;
import io.stoker.protocol.proto.TrialReportRecord;
import java.util.OptionalDouble;

/// A sweep's search and the reports of its trials, both ways.
public final class SearchCodec {

    private SearchCodec() {}

    public static SearchRulesRecord encode(SearchRules rules) {
        return SearchRulesRecord.newBuilder()
                .setMetric(rules.metric())
                .setMaximizes(rules.maximizes())
                .setStops(rules.stops())
                .setTrials(rules.trials())
                .setSeed(rules.seed())
                .build();
    }

    public static SearchRules decode(SearchRulesRecord record) {
        return new SearchRules(
                record.getMetric(),
                record.getMaximizes(),
                record.getStops(),
                record.getTrials(),
                record.getSeed());
    }

    public static TrialReportRecord encode(TrialReport report) {
        TrialReportRecord.Builder record = TrialReportRecord.newBuilder();
        report.rungs()
                .forEach(rung ->
                        record.addRungsBuilder().setNumber(rung.number()).setValue(rung.value()));
        report.last().ifPresent(record::setLast);
        return record.build();
    }

    public static TrialReport decode(TrialReportRecord record) {
        return new TrialReport(
                record.getRungsList().stream()
                        .map(rung -> new Rung(rung.getNumber(), rung.getValue()))
                        .toList(),
                record.hasLast() ? OptionalDouble.of(record.getLast()) : OptionalDouble.empty());
    }

    public static ReportTrialRecord encode(ReportTrial command) {
        return ReportTrialRecord.newBuilder()
                .setJobId(command.jobId())
                .setEpoch(command.epoch())
                .setReport(encode(command.report()))
                .build();
    }

    public static ReportTrial decode(long at, ReportTrialRecord record) {
        return new ReportTrial(
                at, record.getJobId(), record.getEpoch(), decode(record.getReport()));
    }

    public static SearchProgressRecord encode(SearchProgress progress) {
        SearchProgressRecord.Builder record = SearchProgressRecord.newBuilder();
        if (progress.best() >= 0) {
            record.setBest(progress.best());
        }
        for (SearchProgress.Trial trial : progress.trials()) {
            record.addTrialsBuilder()
                    .setPlace(trial.place())
                    .setReport(encode(trial.report()))
                    .setStopped(trial.stopped());
        }
        return record.build();
    }

    public static SearchProgress decode(SearchProgressRecord record) {
        return new SearchProgress(
                record.getTrialsList().stream()
                        .map(one ->
                                new SearchProgress.Trial(
                                        one.getPlace(), decode(one.getReport()), one.getStopped()))
                        .toList(),
                record.hasBest() ? record.getBest() : -1);
    }
}
