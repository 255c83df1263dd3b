package io.stoker.control.forecast;

import io.stoker.model.JobSpec;
import java.util.OptionalLong;

/// A job that is submitted while a forecast runs.
///
/// @param at when, epoch ms
/// @param runMillis how long it runs; drawn when nobody knows
public record LaterJob(long at, JobSpec spec, OptionalLong runMillis) {}
