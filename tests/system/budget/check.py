"""Compares the counts of measure.py with their budgets, or records them.

usage: tests/system/budget.sh [record] [GROUP...]
"""

import os
import sys
import tempfile
import traceback
from pathlib import Path

from measure import GROUPS, Unavailable, install

FILE = Path("tests/system/budget/counts.txt")
HEADER = "# The cost budget: docs/develop/testing.md. `tests/system/budget.sh record` rewrites this file.\n"
# By a count's name, else by its unit. A live controller allocates more for an operation that takes longer.
TOLERANCES = {
    "command.run.classes": 0.05,  # They depend on the states in which it finds its job.
    "controller.heartbeat.bytes": 0.15,
    "controller.scrape.bytes": 0.05,
    "controller.submission.bytes": 0.20,
    "bytes": 0.02,
    "classes": 0.02,
    "steps": 0.02,
}


def tolerance(name: str) -> float:
    """The share by which a count may exceed its budget. It may be twice as far below."""
    return TOLERANCES.get(name, TOLERANCES.get(name.rpartition(".")[2], 0))


def group_of(name: str) -> str:
    return name.partition(".")[0]


def fault(name: str, budget: int | None, found: int | None) -> str | None:
    record = f"`tests/system/budget.sh record {group_of(name)}`"
    if budget is None:
        return f"{name}: no budget, found {found}; add it with {record}"
    if found is None:
        return f"{name}: budget {budget}, but nothing measures it; remove it with {record}"
    if found > budget * (1 + tolerance(name)):
        remedy = f"remove the new cost, or run {record} and say in the commit what it bought"
    elif found < budget * (1 - 2 * tolerance(name)):
        remedy = f"keep the gain: lower the budget with {record}"
    else:
        return None
    return f"{name}: budget {budget}, found {found}; {remedy}"


def recorded(name: str, budget: int | None, found: int) -> int:
    """Noise changes no line, and small increases add up until they fail."""
    return budget if budget is not None and abs(found - budget) <= budget * tolerance(name) else found


def measure(groups: list[str], budgets: dict[str, int]) -> tuple[dict[str, int], list[str]]:
    """Returns the counts, and a failure for each group that could not be measured."""
    found: dict[str, int] = {}
    failures = []
    with tempfile.TemporaryDirectory(dir=os.environ.get("TEST_HOST")) as folder:
        work = Path(folder)
        install(work)
        for group in groups:
            try:
                found |= {f"{group}.{name}": count for name, count in GROUPS[group](work).items()}
            except Unavailable as reason:
                names = ", ".join(name for name in budgets if group_of(name) == group)
                print(f"skipped: {names}: {reason}", flush=True)
            except Exception:
                traceback.print_exc()
                failures.append(f"{group}: not measured; see the error above, or run `tests/system/budget.sh {group}`")
    return found, failures


def main(words: list[str]) -> int:
    record = words[:1] == ["record"]
    groups = words[record:] or list(GROUPS)
    if unknown := [group for group in groups if group not in GROUPS]:
        print(f"budget: expected [record] and any of {', '.join(GROUPS)}; found {unknown[0]}", file=sys.stderr)
        return 2
    rows = [line.split() for line in FILE.read_text().splitlines() if line and not line.startswith("#")]
    budgets = {name: int(count) for name, count in rows}
    found, failures = measure(groups, budgets)
    measured = {group_of(name) for name in found}
    others = {name: count for name, count in budgets.items() if group_of(name) not in measured}
    for name in sorted((budgets.keys() - others.keys()) | found.keys()):
        print(f"{name:40} budget {budgets.get(name, '-'):>9}   found {found.get(name, '-'):>9}")
        if not record and (text := fault(name, budgets.get(name), found.get(name))):
            failures.append(text)
    if record:
        counts = others | {name: recorded(name, budgets.get(name), count) for name, count in found.items()}
        FILE.write_text(HEADER + "".join(f"{name} {count}\n" for name, count in sorted(counts.items())))
    for text in failures:
        print(f"failure: {text}")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
