package io.stoker.control.loop;

import io.stoker.model.RunningWorker;

/// A worker that has shown no sign of life for so many milliseconds.
public record SilentWorker(RunningWorker worker, long millis) {}
