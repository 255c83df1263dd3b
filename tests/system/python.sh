#!/bin/bash
# The Python package, from its wheel, against a controller and an agent under TLS. PYTHON names the interpreter.
# piece: all 70s shared
# needs: python3 python3
# needs: torchrun python3-torch
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
python=${PYTHON:-python3}
require "$python"
isolate "$@"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export STOKER=${STOKER:-$PWD/stoker}
"$python" -m venv --without-pip "$work/venv"
"$python" -m zipfile -e "$(python/wheel.sh 0 "$JAVA_HOME" "$work")" "$work"/venv/lib/*/site-packages
timeout 600 "$work/venv/bin/python" -B -m unittest discover -v -s python/tests "$@"
# The tests of stoker.torch skip themselves above. Debian's PyTorch belongs to Debian's Python.
if (($# == 0)) && [[ -d /usr/lib/python3/dist-packages/torch ]]; then
  PYTHONPATH=$(echo "$work"/*.whl) timeout 600 /usr/bin/python3 -B -m unittest discover -v -s python/tests -p 'test_torch*.py'
fi
