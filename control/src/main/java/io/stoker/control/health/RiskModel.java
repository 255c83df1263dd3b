package io.stoker.control.health;

import io.stoker.model.health.Finding;
import io.stoker.model.health.NodeFaults;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/// A node's expected number of failures in the next 48 hours: a background, the count of its recent
/// incidents, and its findings.
///
/// The background and the weight of an incident are of the size seen in StepFun's InfiniteHBD
/// trace. The weights of findings are assumed: no public data links them to later failures.
public final class RiskModel {
    static final long DAY_MILLIS = 86_400_000;

    /// How far a forecast looks ahead.
    public static final long HORIZON_MILLIS = 2 * DAY_MILLIS;

    /// A node with this risk or more is at risk: about ten times the background.
    public static final double AT_RISK = 0.05;

    static final double BACKGROUND = 0.0054;

    private static final double MAX_RISK = 0.999;

    /// The risk of a node without evidence.
    static final double BACKGROUND_RISK = chance(BACKGROUND);

    private static final double INCIDENT_WEIGHT = 0.02;
    private static final long HALF_LIFE_MILLIS = 14 * DAY_MILLIS;
    private static final long RECENT_MILLIS = 7 * DAY_MILLIS;
    private static final int REPEAT_INCIDENTS = 3;
    private static final long REPEAT_MILLIS = 28 * DAY_MILLIS;

    /// Findings that have lasted this long are scored apart from new ones.
    static final long PERSISTENT_MILLIS = DAY_MILLIS;

    /// The start of the basis of such findings.
    public static final String PERSISTENT = "persistent-";

    private RiskModel() {}

    /// {@return the expected number of failures within the horizon}
    public static double expected(
            long now, List<NodeFaults.Entry> history, List<Finding> findings) {
        return BACKGROUND + ofHistory(now, history) + ofFindings(findings);
    }

    /// {@return the chance of at least one failure, from their expected number}
    public static double chance(double expected) {
        return Math.min(MAX_RISK, -StrictMath.expm1(-expected));
    }

    /// {@return whether a node had three incidents in the last 28 days}
    public static boolean repeatOffender(long now, List<NodeFaults.Entry> history) {
        int count = history.size();
        return count >= REPEAT_INCIDENTS
                && now - history.get(count - REPEAT_INCIDENTS).at() <= REPEAT_MILLIS;
    }

    /// {@return the strongest kind of evidence; forecasts are scored for each kind}
    ///
    /// @param foundAt since when the node has had findings without a break
    static String basis(
            long now, List<NodeFaults.Entry> history, List<Finding> findings, long foundAt) {
        if (ofFindings(findings) > ofHistory(now, history)) {
            Finding strongest =
                    Collections.max(
                            findings, Comparator.comparingDouble(one -> weight(one.kind())));
            return (now - foundAt >= PERSISTENT_MILLIS ? PERSISTENT : "")
                    + strongest.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
        if (history.isEmpty()) {
            return NodeRisk.NO_EVIDENCE;
        }
        if (repeatOffender(now, history)) {
            return "repeated-faults";
        }
        return age(now, history.getLast()) < RECENT_MILLIS ? "recent-fault" : "older-fault";
    }

    static double ofHistory(long now, List<NodeFaults.Entry> history) {
        double count = 0;
        for (NodeFaults.Entry one : history) {
            count += StrictMath.pow(0.5, (double) Math.max(0, now - one.at()) / HALF_LIFE_MILLIS);
        }
        return INCIDENT_WEIGHT * count;
    }

    /// Each kind counts once: one cause often shows on all GPUs of a node.
    static double ofFindings(List<Finding> findings) {
        return findings.isEmpty()
                ? 0
                : findings.stream()
                        .map(Finding::kind)
                        .distinct()
                        .mapToDouble(RiskModel::weight)
                        .sum();
    }

    private static long age(long now, NodeFaults.Entry incident) {
        return Math.max(0, now - Math.max(incident.at(), incident.repairedAt()));
    }

    private static double weight(Finding.Kind kind) {
        return switch (kind) {
            case MISSING_READINGS -> 0.2;
            case ANOMALY, TREND, NVLINK -> 0.06;
            case CORRECTED_ERRORS, THROTTLE, XID, NETWORK -> 0.03;
            case REMAPPED_ROWS -> 0.01;
            case FOREIGN_PROCESS, NOT_READY, CONFIGURATION -> 0;
        };
    }
}
