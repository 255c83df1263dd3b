package io.stoker.control.account;

import io.stoker.model.cost.Holding;
import java.util.Map;

/// GPU time of one worker, with who pays for it.
///
/// @param wastedGpuTime the part that gave no result: start-up, lost work and stopping
/// @param charged false when the time was booked before, and only its waste is new
/// @param firstOfJob true for one booking of each job that ran, by which jobs are counted
public record Booking(
        String user,
        String queue,
        Map<String, String> labels,
        Holding holding,
        long untilAt,
        long wastedGpuTime,
        boolean charged,
        boolean firstOfJob) {}
