"""The checkpoints `warm-step-N`: which of them are this job's, and whether the framework has saved a newer state.

Loading one runs code, and jobs may share their folder. So only its index is read until that shows who wrote it.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import time
import uuid
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .. import worker
from .._ranks import log
from ..resume import _states

FORMAT = 1
STATE, RECORDS, INDEX = "state.pt", "generators.zip", "warm.json"


def rejection_name(step: int, training: str) -> str:
    return f"warm-step-{step}" + (f"-{training}" if training else "")


def _job() -> str:
    return os.environ.get("STOKER_JOB_ID", "")


def index(serial: int, step: int, ranks: int, training: str) -> dict[str, Any]:
    """`training` is the key of the framework's states, and empty for a loop of one's own."""
    fields = {"format": FORMAT, "serial": serial, "step": step, "ranks": ranks, "job": _job(), "training": training}
    return fields | {"run_id": _states.run_id(), "time": time.time()}


@dataclass
class Checkpoint:
    folder: Path
    index: dict[str, Any]
    step: int
    training: str
    time: float

    def is_rejected(self) -> bool:
        return _states.rejection(rejection_name(self.step, self.training)).exists()


def _read(folder: Path, reported: bool = False) -> Checkpoint | None:
    """Returns a checkpoint that this run of the job has written."""
    try:
        if not _states.owns(folder):
            return None
        fields = json.loads((folder / INDEX).read_bytes())
        written = float(fields.get("time") or (folder / INDEX).stat().st_mtime)
        # Release 0.4.0 recorded no run, and 0.3.0 no job. There the controller's choice has to suffice.
        of_job = fields.get("job", _job() if reported else None) == _job()
        of_run = reported and not fields.get("run_id") or _states.is_of_this_run(fields | {"time": written})
        found = Checkpoint(folder, fields, int(fields["step"]), str(fields.get("training", "")), written)
        return found if of_job and of_run else None
    except (OSError, ValueError, LookupError, TypeError, AttributeError):
        return None


def _all() -> list[Checkpoint]:
    folders = [one for one in worker.checkpoint_dir().glob("warm-step-*") if one.suffix != ".new"]
    return [one for one in map(_read, folders) if one]


def new_folder(step: int) -> Path:
    """Makes a folder for a step. It never takes that of another job."""
    folder = worker.checkpoint_dir() / f"warm-step-{step}"
    try:
        folder.mkdir(parents=True)
    except FileExistsError:
        if not _read(folder):
            (folder := folder.with_name(f"{folder.name}-{uuid.uuid4().hex[:8]}")).mkdir()
    return folder


def is_checkpoint(path: Path) -> bool:
    with contextlib.suppress(OSError):
        return (path / INDEX).is_file()
    return path.name.startswith("warm-step-")


def is_of_script(reported: Path | None) -> bool:
    """A script that reports checkpoints also loads them."""
    return bool(reported and not is_checkpoint(reported) and not _states.is_state(reported))


def newest(reported: Path) -> Checkpoint | None:
    """Returns the checkpoint to continue from, or None if there is none or the framework's state is as good."""
    if is_of_script(reported):
        return None
    if not (named := _read(reported, reported=True)) and is_checkpoint(reported):
        log(f"{reported} is not used: another job or account wrote it; the training starts anew or from an older state")
    if not (found := [named, *_all()] if named else _all()):
        return None
    # Only the first training of a start is marked, so the latest one is the most likely to come first again.
    training = max(found, key=lambda one: one.time).training
    usable = [one for one in found if one.training == training and not one.is_rejected()]
    best = max(usable, key=lambda one: one.time, default=None)
    return best if best and not _is_outdated(best) else None


def _is_outdated(checkpoint: Checkpoint) -> bool:
    """At the same step a finished training's state wins, because the script may now skip that training."""
    states = _states.of_training(checkpoint.training) if checkpoint.training else _states.of_only_unrecorded_training()
    state = next((one for one in states if not one.problem()), None)
    return bool(state and state.step + state.finished > checkpoint.step)


def remove_outdated() -> None:
    for checkpoint in _all():
        if checkpoint.training and _is_outdated(checkpoint):
            shutil.rmtree(checkpoint.folder, ignore_errors=True)


def saved_after(step: int, training: str) -> _states.State | None:
    """Returns what the framework has saved in this attempt after a step. Its other parts may be on other nodes."""
    states = _states.of_training(training) if training else []
    return next((one for one in states if one.step > step and one.parts[0]["attempt"] == _states.attempt()), None)
