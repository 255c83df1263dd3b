package io.stoker.control.scale;

import io.stoker.control.service.GatewayReport;

/// What the autoscaler knows about one service now. Soft: only the leader has it.
///
/// @param at when a gateway last reported
/// @param load mean over the window, in the unit of the service's metric
/// @param efficiency replicas needed over desired, or its inverse where that is less; mean of about
///   the last hour
/// @param floor replicas that the forecast asks for, 0 while it is off
/// @param forecastReason why the forecast is on or off
public record ScalingStatus(
        long at,
        double load,
        double efficiency,
        boolean forecastOn,
        int floor,
        String forecastReason) {
    /// {@return whether gateways still report}
    public boolean fresh(long now) {
        return now - at <= GatewayReport.EXPIRY_MILLIS;
    }
}
