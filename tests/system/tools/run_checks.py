"""Runs the checks of all files `check_*.py` here. Arguments: the archive or a launcher, or `--needs`; then names."""

import importlib
import subprocess
import sys
import time
import traceback
from pathlib import Path

import suite
from cluster import TOP
from fixture import keep_failure, keeping_failure


def select(names: list[str]) -> list[suite.Check]:
    for file in sorted(Path(__file__).parent.glob("check_*.py")):
        importlib.import_module(file.stem)
    known = [one.name for one in suite.CHECKS]
    for name in names:
        if not any(one.startswith(name) for one in known):
            sys.exit(f"tools: expected one of {' '.join(known)}; found {name}")
    return [one for one in suite.CHECKS if not names or one.name.startswith(tuple(names))]


def passes(check: suite.Check) -> bool:
    started = time.monotonic()
    try:
        check.run()
    except (AssertionError, subprocess.TimeoutExpired):
        print(f"FAILED: {check.name}", traceback.format_exc(), sep="\n")
        keep_failure(TOP)
        suite.cancel_jobs()
        return False
    print(f"ok ({time.monotonic() - started:.0f} s): {check.name}")
    return True


def main() -> None:
    checks = select(sys.argv[2:])
    environments = dict.fromkeys(need for one in checks for need in one.needs)
    if sys.argv[1] == "--needs":
        print("\n".join(f"{one.name} {one.packages}" for one in environments))
        return
    for one in environments:
        print(f"{one.name}: {one.versions()}")
    with keeping_failure(TOP):
        suite.start_cluster(sys.argv[1])
        failed = [one.name for one in checks if not passes(one)]
    assert not failed, failed


main()
