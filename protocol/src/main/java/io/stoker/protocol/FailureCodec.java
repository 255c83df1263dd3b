package io.stoker.protocol;

import io.stoker.model.Cause;
import io.stoker.model.FailureRules;
import io.stoker.model.FailureRules.Action;
import io.stoker.model.FailureRules.Rule;
import io.stoker.model.command.Command;
import io.stoker.protocol.proto.CommandRecord;
import io.stoker.protocol.proto.FailureAction;
import io.stoker.protocol.proto.FailureRule;
import java.util.ArrayList;
import java.util.List;

/// Rules about failures, and what was noticed about gangs that run, both ways.
final class FailureCodec {

    private FailureCodec() {}

    static io.stoker.protocol.proto.FailureRules encode(FailureRules rules) {
        var message =
                io.stoker.protocol.proto.FailureRules.newBuilder()
                        .setWindowMillis(rules.windowMillis())
                        .setSettledMillis(rules.settledMillis())
                        .setSameNode(!rules.avoidsNodes())
                        .setGoesOn(!rules.killsOnBadExit())
                        .setHangMillis(rules.hangMillis())
                        .setNoProgressRestarts(rules.noProgressRestarts());
        for (Rule rule : rules.rules()) {
            message.addRules(
                    FailureRule.newBuilder()
                            .addAllCauses(rule.causes().stream().map(Cause::name).toList())
                            .addAllExitCodes(rule.exitCodes())
                            .setAction(encode(rule.action()))
                            .setIgnored(rule.action() == Action.IGNORE));
        }
        return message.build();
    }

    static FailureRules decode(io.stoker.protocol.proto.FailureRules message)
            throws MalformedException {
        List<Rule> rules = new ArrayList<>(message.getRulesCount());
        for (FailureRule rule : message.getRulesList()) {
            List<Cause> causes = new ArrayList<>(rule.getCausesCount());
            for (String name : rule.getCausesList()) {
                causes.add(WordsCodec.cause(name));
            }
            Action action = rule.getIgnored() ? Action.IGNORE : decode(rule.getAction());
            rules.add(new Rule(causes, rule.getExitCodesList(), action));
        }
        return new FailureRules(
                rules,
                message.getWindowMillis(),
                message.getSettledMillis(),
                !message.getSameNode(),
                !message.getGoesOn(),
                message.getHangMillis(),
                message.getNoProgressRestarts());
    }

    private static FailureAction encode(Action action) {
        return switch (action) {
            // An agent of 0.5.0 would refuse a job with an action that it does not know.
            case RETRY, IGNORE -> FailureAction.FAILURE_ACTION_RETRY;
            case AVOID_NODE -> FailureAction.FAILURE_ACTION_AVOID_NODE;
            case HOLD -> FailureAction.FAILURE_ACTION_HOLD;
            case FAIL -> FailureAction.FAILURE_ACTION_FAIL;
        };
    }

    private static Action decode(FailureAction action) throws MalformedException {
        return switch (action) {
            case FAILURE_ACTION_RETRY -> Action.RETRY;
            case FAILURE_ACTION_AVOID_NODE -> Action.AVOID_NODE;
            case FAILURE_ACTION_HOLD -> Action.HOLD;
            case FAILURE_ACTION_FAIL -> Action.FAIL;
            case UNRECOGNIZED -> throw WordsCodec.unknown("failures.action", action);
        };
    }

    static CommandRecord.EndHungAttempt encode(Command.EndHungAttempt c) {
        return CommandRecord.EndHungAttempt.newBuilder()
                .setJobId(c.jobId())
                .setEpoch(c.epoch())
                .setMessage(c.message())
                .build();
    }

    static Command decode(long at, CommandRecord.EndHungAttempt record) {
        return new Command.EndHungAttempt(
                at, record.getJobId(), record.getEpoch(), record.getMessage());
    }

    static CommandRecord.ReportStraggler encode(Command.ReportStraggler c) {
        return CommandRecord.ReportStraggler.newBuilder()
                .setJobId(c.jobId())
                .setEpoch(c.epoch())
                .setRank(c.rank())
                .setStepMicros(c.stepMicros())
                .setMedianMicros(c.medianMicros())
                .build();
    }

    static Command decode(long at, CommandRecord.ReportStraggler record) {
        return new Command.ReportStraggler(
                at,
                record.getJobId(),
                record.getEpoch(),
                record.getRank(),
                record.getStepMicros(),
                record.getMedianMicros());
    }
}
