package io.stoker.scheduler.capacity;

/// Which node a pool picks among those with room.
public enum Fit {
    BEST,
    FIRST,
    SPREAD
}
