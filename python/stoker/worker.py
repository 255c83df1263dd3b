"""Reports and requests inside a job. Outside a job, reports do nothing and nothing is requested."""

from __future__ import annotations

import json
import os
import re
import signal
import threading
import warnings
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, SupportsFloat, SupportsInt

REQUEUE = 75
"""The exit code that asks for another attempt without using a retry."""

_seen: dict[str, Any] = {}
_answered: dict[str, Any] = {}


@dataclass(frozen=True)
class Peer:
    """A worker under `retries.scope: worker`. `rank` is its `STOKER_RANK`, and `replaces` a member or -1."""

    member: int
    rank: int
    address: str
    port: int
    replaces: int = -1


@dataclass(frozen=True)
class Gang:
    """A job's workers. A rank is a position and may change; a member's number is never reused."""

    rank: int = 0
    world_size: int = 1
    member: int = 0
    members: tuple[int, ...] = (0,)
    nodes: tuple[str, ...] = ("localhost",)
    master_address: str = "127.0.0.1"
    master_port: int = 29500
    generation: int = 0
    min_workers: int = 1
    group: int = 1
    finishing: bool = False
    peers: tuple[Peer, ...] = ()
    addresses: dict[str, dict[str, list[str]]] = field(default_factory=dict, hash=False)
    """Each worker's `host:port`, by role and by the name of the port."""


def gang() -> Gang:
    """Returns the current workers; outside a job, a gang of one."""
    now = _read("STOKER_GANG_FILE")
    if not now:
        return Gang()
    return Gang(
        now["rank"],
        now["worldSize"],
        now["member"],
        tuple(now["members"]),
        tuple(now["nodes"]),
        now["masterAddress"],
        now["masterPort"],
        now.get("generation", 0),
        now.get("minWorkers", 1),
        now.get("group", 1),
        now.get("finishing", False),
        tuple(Peer(p["member"], p["rank"], p["address"], p["port"], p["replaces"]) for p in now.get("peers", ())),
        now.get("addresses", {}),
    )


def joined() -> None:
    """Reports that this worker has the training state. Every worker calls it, not only a replacement."""
    if gang().peers:
        _report("joined")


def progress(step: SupportsInt, of: SupportsInt | None = None, **metrics: SupportsFloat) -> None:
    """Reports a finished step, and metrics such as `loss`, `samples_per_second` and `step_seconds`."""
    lines = [f"progress --step {int(step)}" + ("" if of is None else f" --of {int(of)}")]
    for name, value in metrics.items():
        if not re.fullmatch(r"(?!--)[A-Za-z0-9_./:-]{1,100}", name):
            raise ValueError(f"metric: expected a name of up to 100 letters, digits and _./:-, found {name!r}")
        lines.append(f"scalar {name} {float(value)} --step {int(step)}")
    try:
        _report("\n".join(lines))
    except OSError as failed:  # A full disk must not end the training over a metric.
        warnings.warn(f"progress was not reported: {failed}", stacklevel=2)


def inputs() -> Iterator[tuple[str, Path]]:
    """In a `map` job, yields an input and the path for its result, which counts when the loop asks for the next."""
    from ._map import MapInputs  # Windows has no fcntl.

    return iter(MapInputs(progress))


def checkpoint_dir() -> Path:
    """Returns the folder for checkpoints; outside a job, the current one."""
    return Path(os.environ.get("STOKER_CHECKPOINT_DIR", "."))


def output_dir() -> Path:
    """Returns the folder for results; outside a job, the current one."""
    return Path(os.environ.get("STOKER_OUTPUT_DIR", "."))


def resume_from() -> Path | None:
    """Returns the checkpoint to continue from, if there is one."""
    path = os.environ.get("STOKER_RESUME_FROM")
    return Path(path) if path else None


def checkpoint_interval() -> float | None:
    """Returns the advised seconds between two checkpoints, once Stoker can compute them."""
    at_start = os.environ.get("STOKER_CHECKPOINT_INTERVAL_SECONDS")
    seconds = _read("STOKER_NOTICE_FILE").get("checkpointIntervalSeconds", at_start)
    return float(seconds) if seconds else None


def should_save() -> bool:
    """Returns whether Stoker waits for a checkpoint. It stays true until this process calls `saved` or `refuse`."""
    global _seen
    _seen = _notice()
    return _seen.get("action", "continue") != "continue" and _seen != _answered


def should_stop() -> bool:
    """Returns whether this attempt is being stopped: save, then exit with `REQUEUE`."""
    return _notice().get("action") == "checkpoint-and-exit"


def saved(step: SupportsInt, path: str | os.PathLike[str], *, part: tuple[int, int] | None = None) -> None:
    """Reports a complete file or folder. `part=(rank, world_size)` is for ranks that each save a part."""
    name = os.path.abspath(path)
    if re.search(r"[\r\n]| --(step|path|bytes|seconds|part)( |$)|\s$", name):
        raise ValueError(f"path: expected no line break, option or trailing space, found {name!r}; rename it")
    _answer(f"checkpoint --step {int(step)} --path {name}" + (f" --part {part[0]:d}/{part[1]:d}" if part else ""))


def refuse(reason: str) -> None:
    """Answers a request when the job cannot save now."""
    _answer("checkpoint refused --reason " + " ".join(reason.split()).lstrip("- "))


def _answer(line: str) -> None:
    _report(line)
    _mark_answered()


def _mark_answered() -> None:
    global _answered
    _answered = _seen


def _notice() -> dict[str, Any]:
    notice = _read("STOKER_NOTICE_FILE")
    # The agent gives a grace period only to a job that handles the signal.
    if notice and threading.current_thread() is threading.main_thread():
        if signal.getsignal(signal.SIGUSR1) == signal.SIG_DFL:
            signal.signal(signal.SIGUSR1, lambda *_: None)
            signal.siginterrupt(signal.SIGUSR1, False)
    return notice


def _read(variable: str) -> dict[str, Any]:
    try:
        with open(os.environ.get(variable, ""), "rb") as file:
            return dict(json.load(file))
    except FileNotFoundError:
        return {}


def _report(lines: str) -> None:
    if path := os.environ.get("STOKER_NOTIFY"):
        # One write, because the ranks of a worker share the file.
        with open(path, "ab") as file:
            file.write(lines.encode(errors="surrogateescape") + b"\n")
