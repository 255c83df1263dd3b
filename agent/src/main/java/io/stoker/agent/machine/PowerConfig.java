package io.stoker.agent.machine;

/// When the agent sets the power limits of GPUs.
///
/// @param caps whether it sets any
/// @param celsius GPU temperature above which the limit is lowered; 0 for never
/// @param carbon g CO2e/kWh above which the limit is lowered; 0 for never
public record PowerConfig(boolean caps, int celsius, int carbon) {
    public static final PowerConfig OFF = new PowerConfig(false, 0, 0);
}
