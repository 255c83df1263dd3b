#!/bin/sh
# Saves when it gets TERM, and ends, as Megatron does with --exit-signal-handler. Each rank has a file of its own.
state=saved$RANK
if [ -e "$state" ]; then
  echo "rank $RANK goes on from step $(cat "$state")"
  exit 0
fi
trap 'echo 1$RANK > "$state"; exit 0' TERM
: > "ready$RANK"
while :; do sleep 0.05; done
