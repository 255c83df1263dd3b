package io.stoker.agent.launch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// The small shell program that starts several ranks side by side and waits for them. It needs no
/// agent while it runs.
///
/// Each rank is the same program with variables of its own. When one ends with a code other than 0,
/// the others get TERM, and the starter ends with that code as soon as they are gone, or when their
/// grace is over; whatever is left then is killed by the worker's shim. A starter that is told to
/// let them go on ends with the highest code of all. The program's words arrive as arguments;
/// nothing is pasted into shell text.
///
/// If a rank's `STOKER_OUTPUT` or `STOKER_ERROR` names a regular file, the starter copies into it,
/// and the variable names the pipe instead. `> /dev/stderr` would truncate the file itself.
public final class RankStarter {
    /// A shell function that returns once none of these copiers has waited for its reader or its
    /// disk for 2 s. They can then be killed without a loss, also behind a slow reader.
    public static final String AWAIT_IDLE =
            """
            await_idle() {
              _idle=0
              while [ "$_idle" -lt 4 ]; do
                sleep 0.5 || sleep 1
                _idle=$((_idle + 1))
                for _copier; do
                  _waits=; read -r _waits < "/proc/$_copier/wchan"
                  case $_waits in *write* | *send* | *wait_memory*) _idle=0 ;; esac
                  _waits=; read -r _ _ _waits _ < "/proc/$_copier/stat"
                  [ "$_waits" != D ] || _idle=0
                done
              done
            }
            """;

    private static final String TEXT =
            """
            _pipe=$1; _stopped=$2; _grace=$3; _patient=$4; _lines=$5; _count=$6; shift 6
            [ ! -e "$_pipe" ] || rm -f "$_pipe"
            mkfifo "$_pipe" && exec 7<&0 9<>"$_pipe" && rm -f "$_pipe" || exit 126
            _defaults=
            env --default-signal=INT,QUIT true 2>/dev/null && _defaults=--default-signal=INT,QUIT
            _told=
            trap _told=1 TERM
            _i=0
            while [ "$_i" -lt "$_count" ]; do eval "_set$_i=\\$1"; shift; _i=$((_i + 1)); done
            case $1 in *=*) set -- /bin/sh -c 'exec "$@"' sh "$@" ;; esac
            set -f
            one() {
              trap : TERM
              env $_defaults ${_own#* } "$@" <&7 7<&- 9>&-
              echo "$? ${_own%% *}" >&9
            }
            label() { trap '' TERM; exec sed -u "s/^/${_own%% *}: /" 9>&-; }
            # The rank reports a file that cannot be written.
            copy() {
              case $_own in *" $1="[!' ']*) ;; *) return ;; esac
              _file=${_own#*" $1="}; _file=$(printf %b "${_file%% *}"); _copy=$_pipe.$_i.$2
              [ -f "$_file" ] || [ ! -e "$_file" ] && true 2>/dev/null >>"$_file" || return
              mkfifo "$_copy" || exit 126
              (trap '' HUP TERM USR1 USR2 ALRM; exec cat <"$_copy" >>"$_file" 5>&- 7<&- 9>&-) &
              _printers="$_printers $!"; _own="$_own $1=/dev/fd/$2"
              eval "exec $2>\\"\\$_copy\\""
            }
            _i=0; _printers=
            while [ "$_i" -lt "$_count" ]; do
              eval "_own=\\$_set$_i"
              _copy=; copy STOKER_OUTPUT 5; copy STOKER_ERROR 6
              case $_lines in
                whole) one "$@" | (trap '' TERM; exec sed -u '' 9>&-) & _printers="$_printers $!" ;;
                labelled)
                  # Each printer is a job's last command: `wait` waits for a whole job.
                  _errors=$_pipe.$_i; rm -f "$_errors"; mkfifo "$_errors" || exit 126
                  { trap '' TERM; rm -f "$_errors"; label; } <"$_errors" >&2 & _printers="$_printers $!"
                  one "$@" 2>"$_errors" | label & _printers="$_printers $!" ;;
                *) one "$@" & ;;
              esac
              _i=$((_i + 1))
              exec 7</dev/null
              [ -z "$_copy" ] || exec 5>&- 6>&-
            done
            press() {
              echo "stoker: rank $first ended with code $worst; the other ranks here ($left) end too" >&2
              kill -TERM 0
              (sleep "$_grace"; echo late >&9) &
            }
            left=$_count; worst=0; first=
            while [ "$left" -gt 0 ]; do
              read -r code rank <&9 || continue
              case $code in late) break ;; press) press; continue ;; esac
              left=$((left - 1))
              [ -n "$first" ] && continue
              [ "$code" -gt "$worst" ] && worst=$code
              if [ "$code" -ne 0 ] && [ "$left" -gt 0 ] && [ -n "$_grace" ] && [ -z "$_told" ] && [ ! -e "$_stopped" ]; then
                first=$rank
                case " $_patient " in
                  *" $code "*) (sleep "$_grace"; echo press >&9) & ;;
                  *) press ;;
                esac
              fi
            done
            if [ -n "$_printers" ]; then
              # What ranks left running may keep their output open for ever.
              [ -e "$_stopped" ] || (await_idle $_printers; kill -KILL $_printers) >/dev/null 2>&1 &
              wait $_printers 2>/dev/null
            fi
            exit "$worst"
            """;

    /// What becomes of the ranks' output.
    public enum Lines {
        /// Each rank writes it by itself.
        DIRECT,
        /// Lines stay whole, also where several ranks write at once; errors are written directly.
        WHOLE,
        /// Whole lines, output and errors, each behind its rank's number.
        LABELLED
    }

    /// How ranks are run.
    ///
    /// @param pipe where the starter may make a pipe for itself
    /// @param stopped a file that is there once the worker has been told to stop: then ranks end
    ///   when they are ready, and no other is told because of it
    /// @param graceMillis time that ranks get to end after another one failed; negative lets them
    ///   go on
    /// @param patient codes with which a rank ends in order, and the others may be about to: they
    ///   get the grace before they are told
    /// @param lines what becomes of their output
    public record Manner(
            Path pipe, Path stopped, long graceMillis, List<Integer> patient, Lines lines) {
        public Manner {
            patient = List.copyOf(patient);
        }
    }

    private RankStarter() {}

    /// {@return what runs a program, given as an absolute path, once for each rank}
    ///
    /// @param ranks variables of each rank by its number; their values have no white space
    public static ShellFragment fragment(
            Manner manner, SortedMap<Integer, SortedMap<String, String>> ranks) {
        List<String> command = new ArrayList<>();
        long graceMillis = manner.graceMillis();
        command.add(manner.pipe().toString());
        command.add(manner.stopped().toString());
        command.add(graceMillis < 0 ? "" : Long.toString((graceMillis + 999) / 1_000));
        command.add(
                manner.patient().stream().map(String::valueOf).collect(Collectors.joining(" ")));
        command.add(manner.lines().name().toLowerCase(Locale.ROOT));
        command.add(Integer.toString(ranks.size()));
        ranks.forEach((rank, variables) -> command.add(rank + " " + words(variables)));
        return ShellFragment.supervising("ranks", AWAIT_IDLE + TEXT, command.toArray());
    }

    private static String words(SortedMap<String, String> variables) {
        return variables.entrySet().stream()
                .map(RankStarter::word)
                .collect(Collectors.joining(" "));
    }

    private static String word(Map.Entry<String, String> variable) {
        if (variable.getValue().chars().anyMatch(Character::isWhitespace)) {
            throw new IllegalArgumentException(
                    "%s: expected a value without white space, found '%s'"
                            .formatted(variable.getKey(), variable.getValue()));
        }
        return variable.getKey() + "=" + variable.getValue();
    }
}
