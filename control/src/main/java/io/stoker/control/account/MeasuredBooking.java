package io.stoker.control.account;

import io.stoker.model.measure.MeasuredUse;
import java.util.Map;

/// What was measured between two times, with who pays for it.
public record MeasuredBooking(
        String user,
        String queue,
        Map<String, String> labels,
        String gpuType,
        long fromAt,
        long untilAt,
        MeasuredUse use) {}
