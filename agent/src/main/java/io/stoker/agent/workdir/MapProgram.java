package io.stoker.agent.workdir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The program `stoker-map` on every worker's `PATH`: it runs a command for each line of a list,
/// and the workers of a job share the list.
///
/// A file beside the outputs says which attempt is at work and which line is next; whoever takes a
/// line holds a lock on it. An output gets its name by `link`, which fails where there is one
/// already, and only after its command succeeded. So an output is there once or not at all,
/// whatever dies when; the next attempt takes the lines that have none. A worker of an older
/// attempt that still lives, cut off from the controller, finds a newer one at work and ends.
///
/// Another file records the list. A result whose line differs from that record ends the job.
public final class MapProgram {

    static final String NAME = "stoker-map";

    static final String TEXT =
            """
            #!/bin/sh
            # Runs a command for each line of a list, once over all workers of this job:
            # stoker-map --inputs FILE --output 'results/{number}.json' -- COMMAND [ARGUMENT...]
            say() { echo "stoker-map: $*" >&2; }
            wrong() { say "$*"; exit 93; }
            newer() { say "a newer attempt of this job is at work"; exit 1; }
            inputs= items= output=
            while [ $# -gt 0 ]; do
              case $1 in
                --inputs) inputs=$2; shift 2 ;;
                --items) items=$2; shift 2 ;;
                --output) output=$2; shift 2 ;;
                --) shift; break ;;
                *) wrong "expected --inputs, --items, --output or -- COMMAND, found '$1'" ;;
              esac
            done
            [ -n "$STOKER_EPOCH" ] || wrong "expected STOKER_EPOCH; run it inside a worker"
            [ -n "$output" ] && [ $# -gt 0 ] || wrong "expected --output PATH and -- COMMAND"
            command -v flock >/dev/null || wrong "expected the program flock on this node"
            if [ -z "$inputs" ]; then
              inputs=$STOKER_TMPDIR/items.$$
              printf '%s\\n' "$items" > "$inputs"
            fi
            [ -f "$inputs" ] && [ -r "$inputs" ] || wrong "inputs: expected a file, found none at '$inputs'"
            cr=$(printf '\\r') mark=$(printf '\\357\\273\\277')
            case $(od -An -N2 -tx1 "$inputs" 2>/dev/null) in *"ff fe"* | *"fe ff"*)
              iconv -f UTF-16 -t UTF-8 "$inputs" > "$STOKER_TMPDIR/inputs.$$" ||
                wrong "inputs: expected UTF-8, found UTF-16 in '$inputs'; save it as UTF-8"
              inputs=$STOKER_TMPDIR/inputs.$$ ;;
            esac
            case $output in *"{number}"*) ;; *) output=${output%/}/{number} ;; esac
            before=${output%%"{number}"*}
            after=${output#*"{number}"}
            directory=$(dirname "${before}x")
            mkdir -p "$directory" || wrong "output: expected a place for files, found '$directory'"
            state=$directory/.stoker-map-$STOKER_JOB_ID

            # The record has the input of each result. A worker reads a copy of the list that agrees with it.
            record=$directory/.stoker-map-$(basename "$before{number}$after").inputs
            list=${STOKER_TMPDIR:-${TMPDIR:-/tmp}}/map-list.$$
            LC_ALL=C sed -e "s/$cr\\$//" -e "s/^$mark//" "$inputs" > "$list" || exit 1
            [ -z "$(tail -c 1 "$list")" ] || echo >> "$list"
            inputs=$list
            exec 6<>"$record.lock" 7<>"$record.use" || exit 1
            flock 6
            # An attempt under a release before 0.6.0 has left no record.
            [ -e "$record" ] || [ ! -s "$state" ] || cp "$list" "$record"
            if [ ! -e "$record" ] || [ "$(md5sum < "$list")" != "$(md5sum < "$record")" ]; then
              : >> "$record"
              number=0 changed=
              while IFS= read -r item; do
                number=$((number + 1))
                if IFS= read -r old <&5; then
                  [ "$item" != "$old" ] || continue
                  changed=yes
                fi
                [ ! -e "$before$number$after" ] ||
                  wrong "output: '$before$number$after' was not made for line $number of this list; give another output, or delete the old results"
              done < "$list" 5< "$record"
              [ -z "$changed" ] || flock -n 7 ||
                wrong "output: another list is being processed into '$directory'; give another output, and do not change a list while its job runs"
              { cat "$list" && tail -n "+$((number + 1))" "$record"; } > "$record.new" &&
                { sync "$record.new" 2>/dev/null; mv "$record.new" "$record"; } || exit 1
            fi
            flock -s 7
            exec 6>&-
            last=$(sed -n '$=' "$inputs")
            last=${last:-0}
            count=$(grep -c '[^[:space:]]' "$inputs")

            # The first worker begins the attempt; the others wait until they see that.
            exec 8>>"$state" 9<"$inputs" || exit 1
            waited=0
            while :; do
              flock 8
              read -r epoch next finished < "$state"
              epoch=${epoch:-0}
              [ "$epoch" -le "$STOKER_EPOCH" ] || newer
              if [ "$epoch" -lt "$STOKER_EPOCH" ] && [ "$STOKER_RANK" = 0 ]; then
                rm -rf "$directory"/.*."$STOKER_JOB_ID".part
                epoch=$STOKER_EPOCH
                echo "$epoch 1 0" > "$state"
              fi
              flock -u 8
              [ "$epoch" = "$STOKER_EPOCH" ] && break
              waited=$((waited + 1))
              if [ "$waited" -gt "${STOKER_MAP_PATIENCE:-300}" ]; then
                say "the first worker is not seen in '$directory'; give an output that all nodes share"
                exit 1
              fi
              sleep 0.2
            done

            gained=0
            take() {
              flock 8
              read -r epoch next finished < "$state"
              [ "$epoch" = "$STOKER_EPOCH" ] || newer
              finished=$((finished + gained))
              gained=0
              while [ "$next" -le "$last" ] && [ -e "$before$next$after" ]; do
                next=$((next + 1))
                finished=$((finished + 1))
              done
              number=$next
              echo "$epoch $((next + 1)) $finished" > "$state"
              flock -u 8
              echo "progress --step $finished --of $count" >> "$STOKER_NOTIFY"
            }

            # For stoker.worker.inputs(), which takes further lines and notes its current one.
            current=$directory/.current.$STOKER_NODE.$STOKER_RANK.$$.$STOKER_JOB_ID.part
            export STOKER_MAP_DIR="$PWD" STOKER_MAP_INPUTS="$inputs" STOKER_MAP_OUTPUT="$output"
            export STOKER_MAP_STATE="$state" STOKER_MAP_CURRENT="$current" STOKER_MAP_COUNT="$count"

            in_file=
            case $* in *STOKER_ITEM_FILE*) in_file=${current%.part}.item.$STOKER_JOB_ID.part ;; esac
            at=0 failed=0 code=0
            while take; [ "$number" -le "$last" ]; do
              while [ "$at" -lt "$number" ]; do
                IFS= read -r item <&9
                at=$((at + 1))
              done
              case $item in *[![:space:]]*) ;; *) continue ;; esac
              part=$directory/.$number.$STOKER_NODE.$$.$STOKER_JOB_ID.part
              final=$before$number$after
              [ -z "$in_file" ] || printf '%s\\n' "$item" > "$in_file" || exit 1
              # Linux takes no variable above 128 KiB. Some shells count characters, of up to 4 bytes.
              long=
              if [ "${#item}" -gt 32000 ] && [ "$(printf %s "$item" | wc -c)" -gt 131059 ]; then
                long=yes item=
              fi
              STOKER_ITEM=$item STOKER_ITEM_FILE=$in_file STOKER_ITEM_NUMBER=$number STOKER_OUTPUT=$part \\
                env ${long:+-u STOKER_ITEM} -- "$@" 7>&- 8>&- 9<&-
              result=$?
              if [ -e "$current" ]; then
                read -r number item < "$current"
                rm -f "$current"
                say "line $number ($item): its command left the loop over inputs(), with exit code $result"
                [ "$result" -ne 0 ] || result=1
              elif [ -e "$final" ] && [ ! -e "$part" ]; then
                [ "$result" -eq 0 ] || say "the command failed with exit code $result"
              elif [ -n "$long" ] && [ -z "$in_file" ]; then
                say "line $number: expected less than 128 KiB for STOKER_ITEM; name STOKER_ITEM_FILE in the command, and read that file"
                result=1
              elif [ "$result" -ne 0 ]; then
                say "line $number ($item) failed with exit code $result"
              elif [ ! -e "$part" ]; then
                say "line $number ($item): its command succeeded and wrote nothing to STOKER_OUTPUT"
                result=1
              else
                sync "$part" 2>/dev/null
                if ln "$part" "$final" 2>/dev/null; then
                  gained=1
                elif [ ! -e "$final" ]; then
                  # A directory, or a file system without links.
                  if mv "$part" "$final"; then gained=1; else result=1; fi
                fi
              fi
              rm -rf "$part" ${in_file:+"$in_file"}
              if [ "$result" -ne 0 ]; then
                failed=$((failed + 1))
                [ "$code" -ne 0 ] || code=$result
              fi
            done
            [ "$failed" -eq 0 ] || say "$failed lines failed here; the next attempt takes them again"
            exit "$code"
            """;

    private MapProgram() {}

    /// {@return the same program, with a list that stands in its arguments put into a file: Linux
    /// takes no argument that is longer than 128 KiB}
    ///
    /// @param file where the list goes; made only when there is one
    public static List<String> withListIn(Path file, List<String> argv) throws IOException {
        int behind = argv.indexOf("--");
        int at = argv.indexOf("--items");
        if (!argv.getFirst().equals(NAME) || at < 0 || at > behind) {
            return argv;
        }
        Files.writeString(file, argv.get(at + 1) + "\n");
        List<String> shorter = new ArrayList<>(argv);
        shorter.set(at, "--inputs");
        shorter.set(at + 1, file.toString());
        return shorter;
    }
}
