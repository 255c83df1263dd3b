package io.stoker.agent.mpi;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Answers one rank's requests: PMI-1 as in Flux RFC 13, and PMI-2 as Slurm's library speaks it.
final class PmiSession {
    private final PmiService service;
    private final MpiStep step;
    private final PmiWire wire;
    private final Consumer<Message> coordinator;
    private final int rank;
    private final Map<String, String> added = new TreeMap<>();
    private Map<String, String> request = Map.of();
    private int rings;

    PmiSession(PmiService service, MpiStep step, PmiWire wire, Consumer<Message> coordinator)
            throws IOException {
        this.service = service;
        this.step = step;
        this.wire = wire;
        this.coordinator = coordinator;
        String line = wire.line();
        this.rank = line.matches("\\d{1,9}") ? Integer.parseInt(line) : -1;
        if (!step.hasRank(rank)) {
            throw new IOException(
                    "expected a rank below %d, found %.20s".formatted(step.size(), line));
        }
    }

    void serve() throws IOException {
        try {
            while (true) {
                boolean framed = wire.nextIsFramed();
                request = framed ? wire.readFrame() : wire.readLine();
                String command = request.getOrDefault("cmd", field("mcmd"));
                if (command.equals("abort")) {
                    int code = Integer.parseInt(request.getOrDefault("exitcode", "1"));
                    coordinator.accept(
                            Message.of(
                                    Message.Kind.ABORTED,
                                    rank,
                                    code,
                                    field("msg") + field("message")));
                } else if (framed) {
                    String thread =
                            request.containsKey("thrid")
                                    ? PmiWire.field("thrid", field("thrid"))
                                    : "";
                    wire.writeFrame(
                            "cmd=%s-response;%src=0;%s"
                                    .formatted(command, thread, version2(command)));
                } else {
                    wire.writeLine("cmd=" + version1(command));
                }
            }
        } catch (IllegalArgumentException refused) {
            coordinator.accept(
                    Message.of(
                            Message.Kind.END,
                            rank,
                            1,
                            "PMI request of %s: %s"
                                    .formatted(step.describe(rank), refused.getMessage())));
        }
    }

    private String version1(String command) {
        return switch (command) {
            case "init" -> {
                report(Message.Kind.INITIALIZED);
                yield "response_to_init rc=0 "
                        + (field("pmi_version").equals("2")
                                ? "pmi_version=2 pmi_subversion=0"
                                : "pmi_version=1 pmi_subversion=1");
            }
            case "get_maxes" ->
                    "maxes rc=0 kvsname_max=256 keylen_max=64 vallen_max="
                            + PmiService.MAX_VALUE_BYTES;
            case "get_appnum" -> "appnum rc=0 appnum=0";
            case "get_universe_size" -> "universe_size rc=0 size=" + step.size();
            case "get_my_kvsname" -> "my_kvsname rc=0 kvsname=" + step.name();
            case "put" -> {
                put(field("key"), field("value"));
                yield "put_result rc=0";
            }
            case "get" -> {
                String value = service.values().get(field("key"));
                yield value == null
                        ? "get_result rc=-1 msg=key_not_found"
                        : "get_result rc=0 value=" + value;
            }
            case "barrier_in" -> {
                fence();
                yield "barrier_out rc=0";
            }
            case "finalize" -> {
                report(Message.Kind.FINALIZED);
                yield "finalize_ack rc=0";
            }
            default -> throw unsupported(command);
        };
    }

    private String version2(String command) {
        return switch (command) {
            case "fullinit" ->
                    "pmi-version=2;pmi-subversion=0;rank=%d;size=%d;appnum=0;debugged=FALSE;pmiverbose=FALSE;"
                            .formatted(rank, step.size());
            case "job-getid" -> PmiWire.field("jobid", step.name());
            case "kvs-get", "info-getjobattr" -> found(service.values().get(field("key")));
            case "info-getnodeattr" -> {
                CompletableFuture<String> value = service.nodeValue(field("key"));
                yield found(
                        value.isDone() || field("wait").equalsIgnoreCase("true")
                                ? value.join()
                                : null);
            }
            case "ring" -> ring();
            default -> {
                perform(command);
                yield "";
            }
        };
    }

    private void perform(String command) {
        switch (command) {
            case "kvs-put" -> put(field("key"), field("value"));
            case "kvs-fence" -> fence();
            case "info-putnodeattr" -> service.nodeValue(field("key")).obtrudeValue(field("value"));
            case "finalize" -> report(Message.Kind.FINALIZED);
            default -> throw unsupported(command);
        }
    }

    /// Slurm's `PMIX_Ring`: each rank learns the values of its two neighbours.
    private String ring() {
        String prefix = "stoker-ring-" + rings++ + "-";
        put(prefix + rank, field("ring-left"));
        fence();
        Map<String, String> values = service.values();
        return PmiWire.field("ring-count", rank)
                + PmiWire.field(
                        "ring-left",
                        values.getOrDefault(prefix + Math.floorMod(rank - 1, step.size()), ""))
                + PmiWire.field(
                        "ring-right", values.getOrDefault(prefix + (rank + 1) % step.size(), ""));
    }

    private static String found(@Nullable String value) {
        return value == null ? "found=FALSE;" : "found=TRUE;" + PmiWire.field("value", value);
    }

    private static IllegalArgumentException unsupported(String command) {
        return new IllegalArgumentException(
                "'%s' is not supported; start the program with mpirun".formatted(command));
    }

    private String field(String name) {
        return request.getOrDefault(name, "");
    }

    private void put(String name, String value) {
        service.values().put(name, value);
        added.put(name, value);
    }

    private void fence() {
        service.fence(rank, step.allRanks(), added);
        added.clear();
    }

    private void report(Message.Kind kind) {
        coordinator.accept(Message.of(kind, rank, 0, ""));
    }
}
