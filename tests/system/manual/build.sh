#!/bin/bash
# Builds the manual into a searchable site in target/manual, and fails on a broken link or anchor.
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"

# Debian 12's MkDocs checks no anchors.
tools=$STOKER_CACHE/mkdocs
conda_environment "$tools" mkdocs=1.6 mkdocs-material=9
"$tools/bin/mkdocs" build
"$tools/bin/python" tests/system/manual/check.py
