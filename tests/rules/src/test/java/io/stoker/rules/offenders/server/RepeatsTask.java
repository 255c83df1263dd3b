package io.stoker.rules.offenders.server;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

public final class RepeatsTask {
    Future<?> repeat(ScheduledThreadPoolExecutor timer, Runnable task) {
        return timer.scheduleWithFixedDelay(task, 1, 1, TimeUnit.SECONDS);
    }
}
