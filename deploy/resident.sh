# shellcheck shell=bash disable=SC2154 # The launcher sets self, current and properties.
# Passes a command to the user's resident process, for the launcher, which sources this file. The package
# io.stoker.dist.resident has the protocol. A call that finds its process starts no program but `cat`.

# Whether a command line does the same in another process: resident_serves WORD...
resident_serves() {
    local verb=${1:-} word name
    [[ ${STOKER_RESIDENT:-} != off && $OSTYPE = linux* ]] || return
    [[ -z ${STOKER_JOB_ID:-} ]] || return
    [[ -z ${STOKER_HEAP:-}${STOKER_JAVA_OPTS:-}${JAVA_TOOL_OPTIONS:-}${JDK_JAVA_OPTIONS:-}${LD_PRELOAD:-} ]] || return
    [[ $# -gt 3 && "$1 $2 $3" = "compat slurm --" ]] && verb=$4
    case $verb in
        # Only a process of its own can set a terminal's modes, and tell whether it is in the foreground.
        run | srun) [ ! -t 0 ] || return ;;
        submit | jobs | job | tasks | why | estimate | decision | logs | wait | eff | cancel | hold | release) ;;
        requeue | update | checkpoint | schedule | workflows | workflow | services | service | results | result) ;;
        status | events | nodes | node | gpus | topology | drain | undrain | pools | pool | queues | queue) ;;
        users | user | reservation | policy | export | apply | usage | prices | price) ;;
        sbatch | squeue | scancel | sinfo | sacct | scontrol | sacctmgr | sshare | sprio | sstat | seff) ;;
        *) return 1 ;;
    esac
    # These files are different ones for each process.
    for word; do
        [[ $word != @* && $word != */dev/@(fd|std|tty)* && $word != */proc/* ]] || return
    done
    for name in "${!STOKER_@}"; do
        [[ ${!name} != /@(dev|proc)/* ]] || return
    done
    [[ -e /dev/fd/0 && -e /dev/fd/1 && -e /dev/fd/2 ]]
}

# Sets $identity: what Java cannot change for one call. Callers that differ in it get processes of their own.
resident_identity() {
    local status groups stat line
    read -rd '' status </proc/$$/status
    read -rd '' groups </proc/$$/cgroup
    read -r stat </proc/$$/stat
    # A login that a job has adopted lacks the job's variables.
    [[ $status = *Umask:* && ! $groups =~ /stoker-[0-9a-f]+/ ]] || return
    identity="$HOSTNAME|$current|${TZ+TZ=$TZ}|${LC_ALL:-}|${LC_CTYPE:-}|${LANG:-}|$groups"
    [[ ${stat##*) } =~ ^([^\ ]+\ ){16}([^\ ]+) ]] && identity+="|nice=${BASH_REMATCH[2]}"
    for line in Umask Uid Gid Groups CapEff NoNewPrivs Seccomp Cpus_allowed_list; do
        [[ $status =~ $'\n'$line:[^$'\n']* ]] && identity+=${BASH_REMATCH[0]}
    done
    identity=${identity//[[:space:]]/,}
} 2>/dev/null

# Sets $address, $control and $port if a process for this identity has promised to serve the call, and $others to the
# number of the remaining ones.
resident_connect() {
    local pid key proof served answer
    others=0
    for address in "$folder"/*.address; do
        served=""
        { read -r pid port key proof && read -r served; } <"$address"
        [[ -n $served && /proc/$pid/cwd -ef $folder ]] || continue
        if [[ $served != "$identity" || ! /proc/$pid/root -ef / || ! /proc/$pid/ns/mnt -ef /proc/$$/ns/mnt ||
            ! /proc/$pid/ns/net -ef /proc/$$/ns/net || ! /proc/$pid/ns/user -ef /proc/$$/ns/user ]]; then
            others=$((others + 1))
        elif { exec {control}<>"/dev/tcp/127.0.0.1/$port"; }; then
            if echo "$key" >&"$control" && read -rt 10 -u "$control" answer; then
                [ "$answer" = "$proof" ] && return
            elif (($? > 128)); then
                # Later calls must not wait for it too. Without its file, it ends once it runs again.
                rm -f "$address"
            fi
            exec {control}<&-
        fi
    done
    return 1
} 2>/dev/null

# Starts a process if another call came within the last minute. Concurrent calls wait for one start.
resident_start() (
    printf -v now '%(%s)T' -1
    read -r before <"$folder/last-call"
    echo "$now" 1<>"$folder/last-call"
    [[ ${before:-} =~ ^[1-9][0-9]*$ ]] && ((now - before <= 60)) || exit
    exec 9>"$folder/lock" && flock -w 60 9 || exit
    resident_connect && exit
    ((others < 4)) || exit
    read -rt 60 _ < <(
        # An inherited pipe or lock would stay open. The folder as standard input makes a read of it fail.
        cd "$folder" && exec <. 2>errors.log || exit
        for file in "/proc/$BASHPID/fd"/*; do
            descriptor=${file##*/}
            ((descriptor < 3)) || exec {descriptor}>&-
        done
        exec setsid env -i PATH="$PATH" ${TZ+"TZ=$TZ"} LC_ALL="${LC_ALL:-}" LC_CTYPE="${LC_CTYPE:-}" LANG="${LANG:-}" \
            "$BASH" "$self" resident "$identity"
    )
) 2>/dev/null

# Connects one of this process's standard streams: resident_copy DESCRIPTOR KEY
resident_copy() {
    local stream
    exec {stream}<>"/dev/tcp/127.0.0.1/$port" && echo "$2" >&"$stream" || return
    case $1 in
        0) command -p cat <&0 >&"$stream" {control}<&- & ;;
        *) command -p cat <&"$stream" >&"$1" {control}<&- & ;;
    esac
    copies[$1]=$!
    exec {stream}<&-
}

resident_signal() {
    [[ -z $signal && -z $code ]] || { kill "${copies[@]}" 2>/dev/null; exit $((128 + ${signal:-$1})); }
    signal=$1
    echo >&"$control"
}

# Exits as the command does. From here on it may have taken effect, so it is never started again.
resident_exchange() {
    local what value code="" signal="" copies=() descriptor timeouts=0 how=ended
    trap 'resident_signal 1' HUP
    trap 'resident_signal 2' INT
    trap 'resident_signal 15' TERM
    printf '%s\0' $$ ${#properties[@]} "${properties[@]}" $# "$@" >&"$control"
    # Two timeouts, because one also expires while this process is stopped itself.
    while ((timeouts < 2)); do
        read -rt 10 -u "$control" what value || {
            (($? > 128 && ++timeouts)) && continue
            break
        }
        timeouts=0
        case $what in
            alive) ;;
            exit) code=$value && break ;;
            stop) break ;;
            *) resident_copy "$what" "$value" || break ;;
        esac
    done
    if [ -z "$code" ]; then
        kill "${copies[@]}" 2>/dev/null
        [ -z "$signal" ] || exit $((128 + signal))
        ((timeouts < 2)) || { how="stopped answering" && rm -f "$address"; }
        fail "the resident process $how during this command, which may or may not have taken effect. Its logs are in $folder."
    fi
    [ -z "${copies[0]:-}" ] || kill "${copies[0]}" 2>/dev/null
    for descriptor in "${!copies[@]}"; do
        # cat has said why it failed. A reader that has gone ends it by a signal, which is no failure.
        wait "${copies[descriptor]}" 2>/dev/null || (($? > 128 || code != 0)) || code=1
    done
    exit $((signal ? 128 + signal : code))
}

# Exits as the command does, or returns for Java to start: resident_call WORD...
resident_call() {
    local folder=/tmp/stoker-resident-$EUID identity address control port others
    [ -O "${XDG_RUNTIME_DIR:-}" ] && folder=$XDG_RUNTIME_DIR/stoker-resident
    resident_serves "$@" && resident_identity || return
    [ -d "$folder" ] || mkdir -m 700 "$folder" 2>/dev/null
    [[ -O $folder && ! -L $folder ]] || return
    resident_connect || { resident_start && resident_connect; } || return
    resident_exchange "$@"
}
