# shellcheck shell=bash disable=SC2154 # ./stoker sets home and builds.
# Builds a checkout for ./stoker, which sources this file. ./verify sources it for find_jdk.

# Prints the first JDK that is new enough: JAVA_HOME, PATH, then the usual places.
find_jdk() {
    local candidate version path
    path="$(command -v javac 2>/dev/null)" && path="$(dirname "$(dirname "$(readlink -f "$path")")")"
    for candidate in "${JAVA_HOME:-}" "$path" /usr/lib/jvm/* /opt/java/* /opt/jdk* "${HOME:-}"/.sdkman/candidates/java/* \
        "${HOME:-}"/.jdks/* /Library/Java/JavaVirtualMachines/*/Contents/Home; do
        [[ -n $candidate && -x $candidate/bin/javac && -r $candidate/release ]] || continue
        version="$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$candidate/release")"
        if [ "${version:-0}" -ge 25 ]; then
            readlink -f -- "$candidate"
            return 0
        fi
    done
    return 1
}

# Whether something to be built is newer than the last build.
stale() {
    [ -f "$builds/current/lib.list" ] || return 0
    [ -n "$(find "$home"/pom.xml "$home"/*/pom.xml "$home"/*/src/main -newer "$builds/current/started" \
        ! -name '.*' -print -quit 2>/dev/null)" ]
}

maven() {
    JAVA_HOME="$jdk" MAVEN_OPTS="${MAVEN_OPTS:-} --sun-misc-unsafe-memory-access=allow" \
        mvn -B -q "$@" -f "$home/pom.xml" -Dmaven.test.skip=true -Dfast -pl bench -am \
        package dependency:build-classpath -DincludeScope=runtime -Dmdep.outputFile=target/classpath.txt
}

# Offline first, which is faster. STOKER_MAVEN=no takes the jars that Maven has just built, as ./verify does.
compile() {
    [ "${STOKER_MAVEN:-yes}" = no ] && return 0
    maven -o >"$1" 2>&1 && return 0
    grep -qE 'offline mode|has not been downloaded|was not found in|No plugin found' "$1" && maven >"$1" 2>&1
}

# Puts a module's jar and its dependencies into one folder of a build, but not what `lib` holds already.
collect_jars() {
    local module="$1" next="$2" folder="$3" entries entry name
    IFS=: read -r -a entries <<<"$(<"$home/$module/target/classpath.txt")"
    mkdir -p "$next/$folder"
    for entry in "$home/$module/target/stoker-$module"-*.jar "${entries[@]}"; do
        name="${entry##*/}"
        [ -e "$next/lib/$name" ] && continue
        # Maven overwrites the project's own jars; those of libraries never change.
        case "$entry" in
            "$home"/*) cp "$entry" "$next/$folder/$name" ;;
            *) ln "$entry" "$next/$folder/$name" 2>/dev/null || cp "$entry" "$next/$folder/$name" ;;
        esac || fail "cannot copy $entry to $next/$folder"
        printf '%s\n' "$name" >>"$next/$folder.list"
    done
}

# Builds into a new folder, so that a running process keeps the jars it was started with.
build() {
    local log="$builds/build.log" next
    next="$builds/$(date +%Y%m%d-%H%M%S)-$$"
    mkdir -p "$next" || fail "cannot write to $builds"
    : >"$next/started"
    printf 'stoker: building (about a minute)...\n' >&2
    if ! compile "$log"; then
        rm -rf "$next"
        grep -E '^\[ERROR\]' "$log" | head -20 >&2
        fail "the build did not work; the whole log is in $log"
    fi
    collect_jars dist "$next" lib
    collect_jars bench "$next" bench
    ln -s "$jdk" "$next/runtime"
    train "$next"
    ln -sfn "${next##*/}" "$builds/current.new" && mv -Tf "$builds/current.new" "$builds/current"
    prune
}

# Keeps the newest three builds, and those that a process still runs from.
prune() {
    local all=("$builds"/2*) i
    for ((i = 0; i < ${#all[@]} - 3; i++)); do
        grep -qsF "/${all[i]##*/}/" /proc/[0-9]*/cmdline || rm -rf "${all[i]}"
    done
}

# Prints why this user cannot build here, or nothing.
build_obstacle() {
    if ! mkdir -p "$builds" 2>/dev/null || [ ! -w "$builds" ]; then
        printf 'this user cannot write to %s (let its owner run ./stoker once)' "$builds"
    elif ! command -v mvn >/dev/null 2>&1; then
        printf 'building needs Maven 3.8 or newer, and there is no mvn on PATH (Debian: apt-get install maven)'
    fi
}

# Sets $jdk, and makes $builds/current a build of today's sources where that is possible.
update_build() {
    local obstacle
    if [ -x "$builds/current/runtime/bin/java" ]; then
        jdk="$(readlink -f -- "$builds/current/runtime")"
    else
        jdk="$(find_jdk)" ||
            fail "Stoker needs a JDK 25 or newer, and found none in JAVA_HOME, on PATH or in the usual places." \
                "  Install one (https://adoptium.net), or point JAVA_HOME at it."
    fi
    stale || return 0
    obstacle="$(build_obstacle)"
    if [ -n "$obstacle" ]; then
        [ -f "$builds/current/lib.list" ] || fail "there is no build yet, and $obstacle."
        printf 'stoker: running the last build, although sources are newer: %s.\n' "$obstacle" >&2
    elif command -v flock >/dev/null 2>&1; then
        exec 9>"$builds/lock"
        flock 9
        stale && build
        exec 9>&-
    else
        build
    fi
}
