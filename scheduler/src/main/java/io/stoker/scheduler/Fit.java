package io.stoker.scheduler;

/// Which node a pool picks among those with room.
enum Fit {
    BEST,
    FIRST,
    SPREAD
}
