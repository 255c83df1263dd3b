"""The training processes of one worker: their number, their folder and their common progress report."""

from __future__ import annotations

import contextlib
import math
import os
import sys
import tempfile
import time
from pathlib import Path

from . import worker
from ._errors import StokerError


def ranks_of_worker(in_job: bool = True) -> tuple[int, int]:
    """Returns their number and this one's index. LOCAL_RANK would count all workers of a node without real GPUs."""
    size = int(os.environ.get("WORLD_SIZE", 1))
    if "TORCHELASTIC_USE_AGENT_STORE" in os.environ and (in_job or size > 1):
        raise StokerError("torchrun restarts all ranks at each change; run the script itself, with `launcher: ranks`")
    # The ranks of a role with its own program span only the workers in its gang file.
    workers = worker.gang().world_size if "STOKER_ROLE" in os.environ else os.environ.get("STOKER_WORLD_SIZE", size)
    ranks = max(1, size // int(workers))
    return ranks, int(os.environ.get("RANK", 0)) % ranks


def worker_folder() -> Path:
    folder = Path(os.environ.get("STOKER_TMPDIR") or tempfile.gettempdir(), f"stoker-member-{worker.gang().member}")
    folder.mkdir(mode=0o700, exist_ok=True)
    return folder


def log(text: str) -> None:
    sys.stderr.write(f"pid {os.getpid()} {text}\n")


class Progress:
    """Reports about once a second. A worker's step time is that of its slowest rank, without waits for others."""

    def __init__(self, ranks: int, index: int) -> None:
        self._index = index
        self._files = [worker_folder() / f"step-seconds-{one}" for one in range(ranks)] if ranks > 1 else []
        self._times: list[float] = []
        self._reported_at = -math.inf

    def add(self, seconds: float) -> None:
        self._times.append(seconds)

    def due(self) -> bool:
        return time.monotonic() - self._reported_at >= 1

    def report(self, step: int, total: int | None, metrics: dict[str, float]) -> None:
        seconds = sorted(self._times)[len(self._times) // 2] if self._times else 0.0
        self._times, self._reported_at = [], time.monotonic()
        if self._index > 0:
            with contextlib.suppress(OSError):
                self._files[self._index].write_text(str(seconds))
            return
        for file in self._files[1:]:
            with contextlib.suppress(OSError, ValueError):
                seconds = max(seconds, float(file.read_text()))
        worker.progress(step, total, **({"step_seconds": seconds} if seconds else {}) | metrics)
