package io.stoker.control.route;

import io.stoker.control.service.GatewayReport;
import java.util.List;

/// Averages the open and waiting requests over the time since the last reading.
final class LoadMeter {
    private long sinceAt;
    private long countedAt;
    private long requests;
    private long openMillis;
    private long waitingMillis;

    LoadMeter(long now) {
        sinceAt = now;
        countedAt = now;
    }

    void requested() {
        requests++;
    }

    /// Counts the time up to now, in which this many requests were open and waited.
    void advance(long now, int open, int waiting) {
        if (now > countedAt) {
            openMillis += (now - countedAt) * open;
            waitingMillis += (now - countedAt) * waiting;
            countedAt = now;
        }
    }

    GatewayReport.Load read(
            String service,
            int open,
            int waiting,
            List<GatewayReport.Answers> answers,
            double engineMetric,
            int background) {
        long millis = countedAt - sinceAt;
        double meanOpen = millis == 0 ? open : (double) openMillis / millis;
        double queued = millis == 0 ? waiting : (double) waitingMillis / millis;
        var load =
                new GatewayReport.Load(
                        service,
                        millis,
                        requests,
                        meanOpen + queued,
                        queued,
                        waiting,
                        answers,
                        engineMetric,
                        background);
        sinceAt = countedAt;
        requests = 0;
        openMillis = 0;
        waitingMillis = 0;
        return load;
    }
}
