package io.stoker.control.scale;

import io.stoker.control.loop.Actions;
import io.stoker.control.service.GatewayReport;
import io.stoker.model.ScalingRules;
import io.stoker.model.Service;
import io.stoker.model.ServiceCommand;

/// Scales one service for as long as its rules stay the same and reports keep coming.
final class ServiceScaler {
    private static final long DECISION_MILLIS = 900;
    private static final long MAX_REPORT_MILLIS = 60_000;
    private final ScalingRules rules;
    private final MeasuredLoad measured;
    private final ReactiveRule reactive;
    private long nextDecisionAt = Long.MIN_VALUE;
    private long nextProposalAt = Long.MIN_VALUE;

    ServiceScaler(long now, Service service, GatewayReport.Load first) {
        rules = service.spec().scaling();
        measured = new MeasuredLoad(rules, startAt(now, first));
        reactive = new ReactiveRule(rules, measured);
    }

    private static long startAt(long now, GatewayReport.Load load) {
        return now - Math.clamp(load.millis(), 1, MAX_REPORT_MILLIS);
    }

    boolean continues(long now, Service service, GatewayReport.Load load) {
        return rules.equals(service.spec().scaling())
                && startAt(now, load) - measured.heardAt() <= MeasuredLoad.LATE_MILLIS;
    }

    void reported(
            long now, String gateway, GatewayReport.Load load, Service service, Actions actions) {
        measured.add(now, gateway, load);
        boolean used = MeasuredLoad.used(load);
        boolean urgent = used && service.desired() == 0 && now >= nextProposalAt;
        if (rules.min() == rules.max() || now < nextDecisionAt && !urgent) {
            return;
        }
        nextDecisionAt = now + DECISION_MILLIS;
        reactive.decide(now, service, used)
                .ifPresent(change -> {
                    nextProposalAt = change.replicas() == 0 ? now : nextDecisionAt;
                    actions.propose(
                            new ServiceCommand.SetDesiredReplicas(
                                    now,
                                    service.name(),
                                    change.replicas(),
                                    change.trigger(),
                                    change.reason()));
                });
    }
}
