package io.stoker.agent.kernel;

import io.stoker.agent.gpu.Xids;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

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

    /// Reads a whole log. An incident is handed over at its first line, and grows afterwards.
    public static void scan(InputStream log, Consumer<Incident> found) throws IOException {
        Incidents incidents =
                new Incidents((_, incident) -> {
                    if (incident.lines() == 1) {
                        found.accept(incident);
                    }
                });
        Lines lines = new Lines(incidents::add);
        byte[] bytes = new byte[1 << 16];
        for (int count = log.read(bytes); count >= 0; count = log.read(bytes)) {
            lines.add(bytes, count);
        }
        lines.end();
    }

    /// Takes the next line of the log.
    public void add(String line) {
        parser.parse(line)
                .ifPresent(event -> {
                    Optional<Incident> earlier =
                            open.stream().filter(one -> joins(event, one)).findFirst();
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
