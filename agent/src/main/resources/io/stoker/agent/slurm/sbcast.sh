#!/bin/sh
# Slurm's sbcast: copies a file to every node of the job, as the input of steps of 1 MiB each.
# shellcheck disable=SC2016 # The tasks expand what is in single quotes.
fail() {
    echo "sbcast: error: $1" >&2
    exit 1
}

force=${SBCAST_FORCE:+yes} preserve=${SBCAST_PRESERVE:+yes} source='' target=''
while [ $# -gt 0 ]; do
    case $1 in
        -f | --force) force=yes ;;
        -p | --preserve) preserve=yes ;;
        -fp | -pf) force=yes preserve=yes ;;
        -v | --verbose | -C* | --compress* | -[Fst]?* | --fanout=* | --treewidth=* | --size=* | --timeout=*) ;;
        -[Fst]) shift ;;
        -j | --jobid) [ "${2:-}" = "$SLURM_JOB_ID" ] || fail "$1: expected this job's number, found '${2:-}'" && shift ;;
        --jobid="$SLURM_JOB_ID" | -j"$SLURM_JOB_ID") ;;
        -V | --version) exec srun --version ;;
        -h | --help | --usage) exec echo "Usage: sbcast [--force] [--preserve] SOURCE DEST" ;;
        -*) fail "$1: not supported; expected --force or --preserve" ;;
        *) [ -z "$target" ] || fail "expected two file names, found more"; if [ -z "$source" ]; then source=$1; else target=$1; fi ;;
    esac
    shift
done
[ -n "$target" ] || fail "expected two file names: sbcast SOURCE DEST"
{ [ -f "$source" ] && [ -r "$source" ]; } || fail "Can't open \`$source\`: expected a readable file"
case $target in */) target=$target${source##*/} ;; esac

# Nodes may share the folder, so each writes a file of its own first: on_nodes SCRIPT ARGUMENT...
on_nodes() {
    script=$1
    shift
    srun --overlap --nodes="$SLURM_JOB_NUM_NODES" --ntasks="$SLURM_JOB_NUM_NODES" --distribution=block --gres=none \
        --mpi=none --input=all --output=all --error=all --kill-on-bad-exit \
        /bin/sh -c 'target=$1 part=$1.sbcast.$2.$SLURM_NODEID; shift 2; '"$script" sbcast "$target" "$SLURM_JOB_ID-$$" "$@"
}

on_nodes '[ -n "$1" ] || [ ! -e "$target" ] || { echo "$SLURMD_NODENAME: $target exists; add --force" >&2; exit 1; }
    umask 077; : >"$part"' "$force" </dev/null || fail "cannot create $target on every node"
size=$(stat -L -c %s -- "$source") block=0 status=0
while [ $((block * 1048576)) -lt "$size" ] && [ "$status" = 0 ]; do
    dd if="$source" bs=1048576 skip="$block" count=1 2>/dev/null | on_nodes 'cat >>"$part"' || status=1
    block=$((block + 1))
done
on_nodes '[ "$(cksum <"$part")" = "$1" ] && chmod "$2" -- "$part" && { [ -z "$3" ] || touch -d "@$3" -- "$part"; } &&
    mv -fT -- "$part" "$target" || { rm -f -- "$part"; exit 1; }' \
    "$(cksum <"$source")" "$(stat -L -c %a -- "$source")" "${preserve:+$(stat -L -c %Y -- "$source")}" </dev/null ||
    fail "$target is incomplete on a node, and was not stored there"
