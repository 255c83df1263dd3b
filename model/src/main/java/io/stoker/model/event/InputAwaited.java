package io.stoker.model.event;

/// A job begins or ceases to wait for a missing part of an input.
///
/// @param input the job whose part is missing; negative for a named result; 0 once none is
public record InputAwaited(long jobId, long input) implements Event.JobEvent {}
