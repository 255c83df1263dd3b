# shellcheck shell=bash
# `stoker pam-adopt`, for the launcher, which sources this file. It reads only the workers' directories
# (WorkerDirectory) and /proc, so it needs neither Java nor a running agent.

adopt_refuse() {
    echo "stoker: access denied: $*"
    exit 1
}

# Whether the worker in $worker runs its program and has not been told to stop. Sets $shim and $started.
adopt_runs() {
    local recorded now boot child
    # A job could forge the files of an agent that is not root.
    [[ -O $worker && ! -L $worker && ! -e $worker/exit && ! -e $worker/stopped && ! -e $worker/timed-out ]] || return
    read -r _ boot <"$worker/spec" && [ "$boot" = "$(</proc/sys/kernel/random/boot_id)" ] || return
    read -r recorded <"$worker/pid" && shim=${recorded%% *} && read -r now <"/proc/$shim/stat" || return
    read -ra recorded <<<"${recorded##*) }"
    read -ra now <<<"${now##*) }"
    started=${recorded[19]}
    [[ ${now[19]} = "$started" && ${now[0]} != Z ]] || return
    # The shim has joined all its control groups once it has a child.
    [ -e "/proc/$shim/task/$shim/children" ] || return 0
    read -r child _ <"/proc/$shim/task/$shim/children"
    [ -n "$child" ]
}

# Sets $worker to the one of $PAM_USER that started last.
adopt_find() {
    local newest="" latest=-1 owner record
    for worker in "$data"/agent/workers/*.*.*; do
        # Not a warm spare (WarmSpares.FIRST_NUMBER), whose GPUs its job does not hold.
        [[ ${worker##*/} =~ ^[0-9]+\.[0-9]+\.[0-9]{1,6}$ ]] || continue
        record=$worker/user
        [ -e "$record" ] || record=$worker/account
        owner=""
        read -r owner <"$record"
        [ "$owner" = "$PAM_USER" ] && adopt_runs && ((started > latest)) && newest=$worker latest=$started
    done
    worker=$newest
    [ -n "$worker" ] && adopt_runs
}

# Sets $groups to the shim's control groups. The first is replaced by its subgroup `login`, by which the agent
# tells a session from the job's program (Cell.logins).
adopt_groups() {
    local controllers path tree unified=/sys/fs/cgroup first own
    local -A of_worker=()
    [ -e $unified/cgroup.controllers ] || unified+=/unified
    groups=()
    while IFS=: read -r _ controllers path; do
        tree=/sys/fs/cgroup/${controllers#name=}
        [ -n "$controllers" ] || tree=$unified
        own=${path%/engine}
        if [ "${own##*/}" = "${worker##*/}" ]; then
            case ",$controllers," in
                *,memory,*) of_worker[memory]=$tree$own ;;
                *,cpu,*) of_worker[cpu]=$tree$own ;;
                ,,) of_worker[unified]=$tree$own ;;
            esac
        elif [ ! -w "$tree$path/cgroup.procs" ]; then
            continue
        fi
        groups+=("$tree$path")
    done <"/proc/$shim/cgroup"
    first=${of_worker[memory]:-${of_worker[cpu]:-${of_worker[unified]:-}}}
    [ -n "$first" ] || return
    own=("$first/login")
    for path in "${groups[@]}"; do
        [ "${path%/engine}" = "$first" ] || own+=("$path")
    done
    groups=("${own[@]}")
}

# Moves the process that called PAM, which then starts the user's shell.
adopt_join() {
    local group
    [ -d "${groups[0]}" ] || mkdir "${groups[0]}" || [ -d "${groups[0]}" ] || return
    for group in "${groups[@]}"; do
        echo "$PPID" >"$group/cgroup.procs" || return
    done
    # When the job's memory runs out, the kernel should kill in the session first.
    echo 1000 >"/proc/$PPID/oom_score_adj"
    # The agent may have looked for sessions already, if the job has just ended.
    adopt_runs
}

# pam_exec passes PAM's variables on, so LD_PRELOAD in ~/.pam_environment would run the user's code as root.
# A refusal in the account stage prevents that.
adopt_check_order() {
    local file=/etc/pam.d/${PAM_SERVICE:-sshd} line reads=""
    [ -r "$file" ] || return 0
    while read -r line; do
        line=${line%%#*}
        [[ $line = *pam_env.so*user_readenv=1* ]] && reads=yes
        [[ $line = *session*pam-adopt* && ($reads || $line != *type=open_session*) ]] &&
            adopt_refuse "$file is unsafe: the session line of pam-adopt needs type=open_session," \
                "and must come before pam_env.so user_readenv=1. Tell an administrator."
    done <"$file"
}

# Prints one line, and exits.
adopt_decide() {
    local worker shim started groups job
    adopt_check_order
    if [[ -z $data && -r /etc/stoker/agent.yaml ]]; then
        data=$(sed -nE "s/^dataDir: *[\"']?([^\"'#]*[^\"'#[:space:]]).*/\1/p" /etc/stoker/agent.yaml)
    fi
    : "${data:=/var/lib/stoker-agent}"
    [[ -d $data && -x $data ]] ||
        adopt_refuse "cannot read the agent's directory $data on $HOSTNAME. An administrator can name it with --data-dir."
    adopt_find ||
        adopt_refuse "$PAM_USER has no running job on $HOSTNAME. \`stoker jobs --user $PAM_USER\` lists your jobs."
    job=${worker##*/}
    job=${job%%.*}
    adopt_groups || adopt_refuse "job $job has no control groups on $HOSTNAME. Use \`stoker exec $job\`."
    if [ "${PAM_TYPE:-}" = open_session ]; then
        adopt_join || adopt_refuse "could not join job $job, which may have just ended."
    fi
    echo "stoker: this session is part of job $job, and ends with it."
}

# usage: pam_adopt [--data-dir DIRECTORY]
pam_adopt() {
    local data=${STOKER_DATA_DIR:-} answer=""
    PATH=/usr/sbin:/usr/bin:/sbin:/bin
    [[ ${PAM_USER:-} != root && ${PAM_TYPE:-} != close_session ]] || exit 0
    case $#:${1:-} in
        0:) ;;
        1:--data-dir=*) data=${1#*=} ;;
        2:--data-dir) data=$2 ;;
        *) echo "stoker: pam-adopt: expected no option or --data-dir DIRECTORY, found '$*'" && exit 2 ;;
    esac
    [ -n "${PAM_USER:-}" ] || { echo "stoker: pam-adopt: expected PAM_USER; run it from pam_exec" && exit 2; }
    # A stalled disk blocks only this child, which holds none of the pipes that pam_exec waits for.
    if ! read -r -t 5 answer < <(exec 2>/dev/null </dev/null && adopt_decide); then
        kill -KILL $! 2>/dev/null
        adopt_refuse "the agent's directory on $HOSTNAME did not answer within 5 s."
    fi
    wait $! || { echo "$answer" && exit 1; }
    [ "${PAM_TYPE:-}" = account ] || echo "$answer"
    exit 0
}
