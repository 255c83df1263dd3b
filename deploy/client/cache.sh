# shellcheck shell=sh disable=SC2154,SC3067 # bin/stoker sets java, release and lib. Every shell has `test -O`.
# The portable client's start-up cache (JEP 514), for bin/stoker. No fault here may fail a command.

# Prints the real path of the user's folder for caches. A cache is code, so it fails if another user
# could change that folder or replace one above it.
cache_folder() (
    umask 077
    case ${XDG_CACHE_HOME:-} in
        /*) base=$XDG_CACHE_HOME ;;
        *) base=${HOME:-/dev/null}/.cache ;;
    esac
    # Under sudo, the home may be another user's.
    [ -d "$base" ] || { [ -O "${base%/*}" ] && mkdir -p -- "$base"; }
    [ -d "$base/stoker-client" ] || { [ -O "$base" ] && mkdir -p -- "$base/stoker-client"; }
    CDPATH='' cd -P -- "$base/stoker-client" && [ -O . ] || exit 1
    above=$PWD
    set -- . /
    while above=${above%/*} && [ -n "$above" ]; do
        set -- "$@" "$above"
    done
    # In a sticky folder such as /tmp, others can add entries but cannot replace ours.
    unsafe=$(find "$@" -prune \( ! -user "$(id -u)" ! -user 0 \
        -o \( -perm -020 -o -perm -002 \) \( -name . -o ! -perm -1000 \) \) -print) || exit 1
    [ -z "$unsafe" ] && printf '%s\n' "$PWD"
)

# Runs the command as bin/stoker does, at the lowest priority. usage: cache_java WHAT [OPTION...]
cache_java() {
    what=$1
    shift
    # shellcheck disable=SC2086 # $what may hold two words.
    set -- "$java" "@$lib/java.options" "@$lib/cache.options" "$@" -cp "$lib/*" io.stoker.cli.Main $what
    # BusyBox may lack nice.
    if command -v nice >/dev/null; then nice -n 19 "$@"; else "$@"; fi
}

# Makes $cache unless Java accepts it, and removes all but the three that were used last. Options: those of this system.
renew_cache() {
    trap '' HUP
    umask 077
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    cd "${cache%/*}" || return
    if [ -f "$cache" ] && cache_java --version "$@" -XX:AOTMode=on "-XX:AOTCache=$cache"; then
        touch "$cache"
    else
        rm -f "$cache"
        # Running commands have mapped the old file, and none may see half of the new one.
        next=${cache##*/}.$$.new
        cache_java 'train answers' "$@" -XX:TieredStopAtLevel=1 |
            cache_java 'train verbs' "$@" -XX:TieredStopAtLevel=1 "-XX:AOTCacheOutput=$next" && mv -f "$next" "$cache"
        rm -f "$next" "$next.config"
    fi
    # shellcheck disable=SC2012 # Only ls sorts by time, and these names are ours.
    ls -t ./*.aot | tail -n +4 | while read -r old; do rm -f "$old"; done
    find . -type f -name '*.aot.*' -mtime +1 -exec rm -f {} \;
}

# Sets $cache, and succeeds if that file is ready. Options: those of this system.
find_cache() {
    # Java refuses to start with a cache and such options.
    case "${STOKER_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
        *-Xshare* | *Shared* | *Archive* | *AOT* | *LoadedClassList*) return 1 ;;
    esac
    read -r build <"$lib/build" && cache=$(cache_folder) && java=$(command -v "$java") || return 1
    case $java in /*) ;; *) java=$PWD/$java ;; esac
    # Java takes a colon in the path for a list of caches.
    case $cache in *:*) return 1 ;; esac
    # The inodes tell apart two copies of this build, and two Javas of one release.
    # shellcheck disable=SC2012
    inodes=$(ls -diL "$java" "$lib" | while read -r inode _; do printf '%s' "-$inode"; done)
    cache=$cache/$build-${release%%[!0-9A-Za-z.+-]*}$inodes.aot
    # Only the first command of a day can create this file, so a renewal that fails is not repeated at once.
    today=$cache.$(date +%Y%m%d)
    if [ ! -e "$today" ] && [ "${STOKER_TRAIN:-yes}" = yes ] && (set -C && : >"$today"); then
        (
            exec </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-
            renew_cache "$@" &
        )
    fi
    [ -f "$cache" ] && [ -O "$cache" ]
}
