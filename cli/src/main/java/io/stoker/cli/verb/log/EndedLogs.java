package io.stoker.cli.verb.log;

import io.stoker.client.Logs;
import io.stoker.client.wire.ClientException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Reads the short logs of jobs that have ended before a follower reaches them, many with each
/// request.
public final class EndedLogs {
    private final LogSet logs;
    private final List<String> ids;
    private final Set<String> unasked;
    private Map<String, Logs.Page> pages = Map.of();

    /// @param ids in the order in which they will be printed
    public EndedLogs(LogSet logs, List<String> ids) {
        this.logs = logs;
        this.ids = ids;
        this.unasked = new HashSet<>(ids.size() > 1 ? ids : List.of());
    }

    /// {@return whether it has printed this attempt's whole log; otherwise it has printed nothing}
    public boolean print(String id, long attempt, LinePages printer) {
        if (unasked.contains(id)) {
            read(ids.indexOf(id));
        }
        if (pages.get(id) instanceof Logs.Page page
                && page.lines().attempt() instanceof Integer number
                && number == attempt) {
            printer.printPast(page);
            return true;
        }
        return false;
    }

    private void read(int first) {
        List<String> next = ids.subList(first, Math.min(ids.size(), first + LogSet.MAX_JOBS));
        next.forEach(unasked::remove);
        try {
            pages = logs.endedLogs(next);
        } catch (ClientException refused) {
            // Each job's own request then meets the same failure, or outlasts it.
            pages = Map.of();
        }
    }
}
