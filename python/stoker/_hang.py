"""Publishes how many collectives this rank has entered, so that Stoker can tell a hung rank from those that wait."""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import sys
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

_PERIOD_SECONDS = 0.5
_phases: list[str] = []
step = 0
"""The last finished one. A hang that returns at the same step restarts the job."""


def publish(index: int, collectives: Callable[[], dict[str, int]]) -> None:
    """Starts the thread. A key of `collectives` names one process group, alike in all of its ranks."""

    def run(path: Path) -> None:
        for beat in itertools.count():
            # An exception would end the thread, and a silent rank is taken for the hung one.
            counts = {}
            with contextlib.suppress(Exception):
                counts = collectives()
            with contextlib.suppress(OSError):
                state = {"beat": beat, "step": step, "collectives": counts, "phase": "".join(_phases[-1:])}
                path.parent.mkdir(exist_ok=True)
                path.with_suffix(".new").write_text(json.dumps(state))
                path.with_suffix(".new").replace(path)
            time.sleep(_PERIOD_SECONDS)

    if path := _path(index):
        threading.Thread(target=run, args=(path,), daemon=True).start()


def withdraw(index: int) -> None:
    """Removes the file of a process that has ended."""
    if path := _path(index):
        path.unlink(missing_ok=True)


@contextlib.contextmanager
def phase(name: str) -> Iterator[None]:
    """Marks work of one rank for which the others rightly wait, such as a save."""
    _phases.append(name)
    try:
        yield
    finally:
        _phases.remove(name)


def process_groups(prefix: str) -> dict[str, int]:
    """Returns the counts of the groups of `torch.distributed`."""
    if not (c10d := sys.modules.get("torch.distributed.distributed_c10d")):
        return {}
    return {
        f"{prefix}/{group.group_name}/{min(ranks)}": group._get_sequence_number_for_group()
        for group, ranks in dict(c10d._world.pg_group_ranks).items()
        if isinstance(group, c10d.ProcessGroup)
    }


def _path(index: int) -> Path | None:
    folder = os.environ.get("STOKER_RANK_STATE_DIR")
    return Path(folder, f"{index}.json") if folder else None
