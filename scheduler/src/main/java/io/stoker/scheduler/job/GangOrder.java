package io.stoker.scheduler.job;

import java.util.Comparator;

/// Orders in which running gangs are kept; of equals the oldest attempt is first.
public enum GangOrder implements Comparator<RunningGang> {
    OLDEST,

    /// Who came first to hold something here.
    FIRST_TO_ENTER,
    FIRST_TO_END,

    /// Who has waited longest for a change of size.
    LONGEST_UNCHANGED,

    /// Who gives way first: the lowest priority, and of those the youngest attempt.
    FIRST_TO_GIVE;

    @Override
    public int compare(RunningGang one, RunningGang other) {
        int order =
                switch (this) {
                    case OLDEST -> 0;
                    case FIRST_TO_ENTER -> Long.compare(one.entered, other.entered);
                    case FIRST_TO_END -> Long.compare(one.expectedEndAt(), other.expectedEndAt());
                    case LONGEST_UNCHANGED -> Long.compare(one.mayResizeAt(), other.mayResizeAt());
                    case FIRST_TO_GIVE ->
                            Integer.compare(one.job().priority(), other.job().priority());
                };
        int age = Long.compare(one.epoch(), other.epoch());
        return order != 0 ? order : this == FIRST_TO_GIVE ? -age : age;
    }
}
