package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.model.StopRules;
import java.util.List;

/// A kubelet sends only TERM. This `preStop` hook sends USR1 before that, as an agent does: to the
/// ranks that handle it, never to a launcher or to a rank's children.
final class SaveHook {
    private static final long TERM_MILLIS = 5_000;

    /// Only processes with the container's mounts count, because a template can show it others. Bit
    /// 9 of `SigCgt` is USR1.
    private static final String SCRIPT =
            """
            left=$1 proc=$2 all= ranks=
            for dir in "$proc"/[0-9]*; do
              [ "$dir/ns/mnt" -ef /proc/self/ns/mnt ] || continue
              p=${dir##*/} up=0 mask=0
              while read -r key value; do
                case $key in PPid:) up=$value ;; SigCgt:) mask=${value#"${value%???}"} ;; esac
              done < "$dir/status"
              id=$(tr '\\0' '\\n' < "$dir/environ" |
                grep -E '^((LOCAL_|PMI_|OMPI_COMM_WORLD_)?RANK|TORCHELASTIC_USE_AGENT_STORE)=' | sort)
              eval "up_$p=$up id_$p=\\$id handles_$p=$((0x$mask >> 9 & 1))"
              all="$all $p"
            done
            for p in $all; do
              eval "up=\\$up_$p id=\\$id_$p"
              eval "other=\\$id_$up"
              [ -n "$id" ] && [ "$id" != "$other" ] || continue
              while [ -n "$up" ]; do eval "handles_$up=0 up=\\$up_$up"; done
            done
            for p in $all; do
              eval "up=\\$up_$p rank=\\$handles_$p"
              while [ -n "$up" ]; do eval "[ \\"\\$handles_$up\\" = 1 ] && rank=0; up=\\$up_$up"; done
              [ "$rank" = 1 ] && kill -s USR1 "$p" && ranks="$ranks $p"
            done
            for p in $ranks; do
              while [ "$left" -gt 0 ] && [ -e "$proc/$p/ns/mnt" ]; do sleep 1; left=$((left - 1)); done
            done
            """;

    private SaveHook() {}

    /// A container has one such hook, and that of the queue's template stays.
    static void add(ObjectNode container, StopRules stop) {
        if (stop.checkpointSignal().equals("USR1")
                && container.at("/lifecycle/preStop").isMissingNode()) {
            ArrayNode words = container.withArray("/lifecycle/preStop/exec/command");
            command(stop.graceMillis(), "/proc").forEach(words::add);
        }
    }

    /// {@return a command that ends when the ranks have, or when it is time for TERM}
    static List<String> command(long graceMillis, String processes) {
        long seconds = Math.max(graceMillis - TERM_MILLIS, graceMillis / 2) / 1_000;
        return List.of("/bin/sh", "-c", SCRIPT, "stoker-save", "" + seconds, processes);
    }
}
