#!/bin/sh
# Succeeds if this worker can open exactly the GPUs of its job, which has one for each worker.
opened=0 refused=0
for device in /dev/nvidia[0-9]*; do
  [ -e "$device" ] || continue
  if (: <"$device") 2>/dev/null; then opened=$((opened + 1)); else refused=$((refused + 1)); fi
done
echo "rank $STOKER_RANK can open $opened GPUs, expected $STOKER_WORLD_SIZE; $refused are refused"
if [ "$((opened + refused))" -le "$STOKER_WORLD_SIZE" ]; then
  echo "this check needs a node with more than $STOKER_WORLD_SIZE NVIDIA GPUs"
  exit 2
fi
[ "$opened" -eq "$STOKER_WORLD_SIZE" ]
