package io.stoker.simulator.report;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/// What was counted in a run: what [Measures] are made of.
abstract class Totals {

    /// Jobs that were refused at submission, and have no line.
    int refused;

    /// Committed facts.
    long eventCount;

    long gangsPlaced;

    /// Gangs that were placed or refused.
    long gangsConsidered;

    long preemptions;
    long jobsReclaimed;

    /// Gangs that were moved so that another found a place.
    long migrations;

    long requeues;
    long nodeLosses;

    /// Thousandths of GPUs held.
    long heldMilli;

    /// {@return whether the run had nodes, which waste GPUs in fragments, draw power and cost
    /// money}
    abstract boolean hasNodes();

    abstract List<JobLine> jobs();

    abstract List<TimelineRow> timeline();

    /// {@return the first few violated invariants, for people}
    abstract List<String> violations();

    abstract long violationCount();

    /// {@return node time in which nodes were lost, of all node time; 0 without nodes}
    double nodeDownRatio() {
        return 0;
    }

    abstract long capacityMilli();

    /// {@return what ratios are made of, over the part of the run that is measured}
    abstract Areas areas();

    /// {@return whether jobs that are submitted then, epoch ms, count in waits and the like}
    boolean measures(long at) {
        return true;
    }

    /// {@return variance of the load over nodes at the end; 0 without nodes}
    double spreadNow() {
        return 0;
    }

    abstract double dollars();

    /// {@return when the run began, epoch milliseconds}
    abstract long startAt();

    /// {@return when the run ended, epoch milliseconds}
    abstract long endAt();

    abstract double fragmentedGpus();

    /// {@return how full the cluster was as work arrived; empty where nobody looked}
    List<ArrivalPoint> arrivalCurve() {
        return List.of();
    }

    /// {@return thousandths of GPUs times milliseconds that jobs asked for and did not hold}
    abstract double unplacedArea();

    /// {@return the share of waiting time by reason code}
    Map<String, Double> waitReasons() {
        return Collections.emptySortedMap();
    }
}
