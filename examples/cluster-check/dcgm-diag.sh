#!/bin/sh
# A node test with NVIDIA's DCGM. usage: dcgm-diag.sh [LEVEL]
# Level 1 takes seconds, 2 about two minutes, 3 about fifteen.
report=$(dcgmi diag -r "${1:-2}" 2>&1)
code=$?
printf '%s\n' "$report"

# The report begins with "Successfully ran" even if a test failed. The failed rows are
# printed last, because the end of the output becomes the node's drain reason.
if printf '%s\n' "$report" | grep -E '[|:] +Fail( |$)'; then
  exit 1
fi
[ "$code" -eq 0 ] || exit "$code"
if ! printf '%s\n' "$report" | grep -Eq '[|:] +Pass( |$)'; then
  echo "dcgmi reported no passed test"
  exit 1
fi
