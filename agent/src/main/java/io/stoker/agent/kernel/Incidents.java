package io.stoker.agent.kernel;

import io.stoker.agent.gpu.Xids;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.BiConsumer;

/// Joins the lines of a kernel log into incidents, in bounded memory. One writer.
public final class Incidents {
    private static final int MAX_OPEN = 256;
    private static final double REPEAT_SECONDS = 300;
    private static final double SWITCH_SECONDS = 60;
    private static final int CLEAN_UP = 45;

    private final LineParser parser = new LineParser();
    private final Deque<Incident> open = new ArrayDeque<>();
    private final BiConsumer<KernelEvent, Incident> listener;

    /// @param listener hears of each error, with the incident that it starts or joins
    public Incidents(BiConsumer<KernelEvent, Incident> listener) {
        this.listener = listener;
    }

    /// Takes the next line of the log.
    ///
    /// @return whether it is an error of the driver
    public boolean add(String line) {
        Optional<KernelEvent> parsed = parser.parse(line);
        parsed.ifPresent(event -> {
            Optional<Incident> earlier = open.stream().filter(one -> joins(event, one)).findFirst();
            if (earlier.isPresent()) {
                earlier.get().add(event);
                listener.accept(event, earlier.get());
            } else if (event.kind() != KernelEvent.Kind.SXID_DETAIL) {
                open.addFirst(new Incident(event, parser.uuid(event.pci())));
                if (open.size() > MAX_OPEN) {
                    open.removeLast();
                }
                listener.accept(event, open.getFirst());
            }
        });
        return parsed.isPresent();
    }

    private static boolean joins(KernelEvent event, Incident incident) {
        KernelEvent first = incident.first();
        if (event.ofSwitch() != first.ofSwitch()) {
            return event.ofSwitch()
                    && incident.action().fatal()
                    && incident.secondsTo(event) <= SWITCH_SECONDS;
        }
        if (!event.pci().equals(first.pci()) || incident.secondsTo(event) > REPEAT_SECONDS) {
            return false;
        }
        return event.code() == first.code()
                || (event.cause() != 0
                        ? event.cause() == first.code()
                        : event.code() == Xids.RECOVERY_ACTION || event.code() == CLEAN_UP);
    }
}
