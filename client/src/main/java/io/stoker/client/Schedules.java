package io.stoker.client;

import io.stoker.api.job.Schedule;

/// Recurring jobs. [Jobs#submit] creates one from a job file with `schedule`.
public final class Schedules extends Resources<Schedule> {
    Schedules(Endpoint collection) {
        super(collection, Schedule.class);
    }

    public Reply<Schedule> pause(String name) {
        return action(name, "pause");
    }

    public Reply<Schedule> resume(String name) {
        return action(name, "resume");
    }

    public Reply<Schedule> delete(String name) {
        return remove(name);
    }
}
