"""The job's saved states: one folder each below `STOKER_CHECKPOINT_DIR`.

A folder has the framework's files, `stoker-rank-R.pt` of each rank, and `stoker-part-P.json` of each file system
that wrote to it. Those indexes come last and list every file with its size, so half a state never counts.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .. import worker
from .._ranks import log

FORMAT = 1
_REPORTED = "STOKER_FRAMEWORK_STATE"
_KEPT = 3
_LOCAL_FILE_SYSTEMS = {"ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "overlay", "tmpfs"}


def hide_own_checkpoint() -> None:
    """A script that reads `STOKER_RESUME_FROM` expects what it has reported itself."""
    if (path := worker.resume_from()) and os.path.isfile(path / "stoker-part-0.json"):
        os.environ.update({_REPORTED: str(path), "STOKER_RESUME_FROM": ""})


def attempt() -> str:
    return os.environ.get("STOKER_EPOCH", "")


def _prefix() -> str:
    return f"job-{os.environ.get('STOKER_JOB_ID', 0)}-"


def folder_for(key: str, step: int, repeat: int) -> Path:
    """Jobs may share the directory, and a name is never written twice while a node may be reading it."""
    return worker.checkpoint_dir().absolute() / f"{_prefix()}{key}-{attempt()}-{repeat}-step-{step}"


def rejection(name: str) -> Path:
    """Returns the file that marks a state which did not load."""
    return worker.checkpoint_dir() / f".{_prefix()}rejected-{name}"


def beginning(command: str) -> Path:
    """Returns the file that marks a command whose training has begun."""
    return worker.checkpoint_dir() / f".{_prefix()}began-{command}"


@dataclass
class State:
    folder: Path
    parts: list[dict[str, Any]]

    @property
    def step(self) -> int:
        return int(self.parts[0]["step"])

    @property
    def path(self) -> Path:
        """What the framework loads."""
        return self.folder / str(self.parts[0]["path"])

    def problem(self) -> str:
        if rejection(self.folder.name).exists():
            return "it did not load"
        if len(self.parts) != self.parts[0]["parts"]:
            return f"only {len(self.parts)} of its {self.parts[0]['parts']} parts are on this node"
        for name, size in (one for part in self.parts for one in part["files"].items()):
            # A file that several parts have is restored from the first.
            sizes = {part["files"].get(name, size) for part in self.parts}
            if not (self.folder / name).is_file() or (self.folder / name).stat().st_size not in sizes:
                return f"{name} is missing or has another size"
        return ""


def _read(folder: Path) -> State | None:
    try:
        parts = [json.loads(file.read_bytes()) for file in sorted(folder.glob("stoker-part-*.json"))]
    except (OSError, ValueError):
        return None
    return State(folder, parts) if parts and parts[0]["format"] == FORMAT else None


def _all() -> list[State]:
    """Returns this job's states, the newest first."""
    folders = {folder.name: folder for folder in worker.checkpoint_dir().absolute().glob(_prefix() + "*")}
    if reported := os.environ.get(_REPORTED):
        folders[Path(reported).name] = Path(reported)
    states = [state for folder in folders.values() if (state := _read(folder))]
    return sorted(states, key=lambda state: (state.step, state.parts[0]["time"]), reverse=True)


def newest(key: str, aloud: bool) -> State | None:
    """Returns the newest complete state of one training."""
    states = _all()
    reported = next((one for one in states if str(one.folder) == os.environ.get(_REPORTED)), None)
    for state in (one for one in states if one.parts[0]["key"] == key):
        # Other workers may lack what an earlier attempt wrote to this node and could not report any more.
        unreported = reported and state.parts[0]["attempt"] != attempt() and state.step > reported.step
        if unreported and reported and reported.parts[0]["key"] == key and worker.gang().world_size > 1:
            continue
        if not (problem := state.problem()):
            return state
        if aloud:
            log(f"the state of step {state.step} is not used: {problem}")
    if aloud and reported:
        log("this training starts anew: no usable state has its command, model and settings")
    return None


def newest_step() -> int:
    return next((state.step for state in _all() if not state.problem()), 0)


def remove_old(key: str) -> None:
    own = [state for state in _all() if state.parts[0]["key"] == key]
    kept = [state.folder for state in own if not rejection(state.folder.name).exists()][:_KEPT]
    for folder in worker.checkpoint_dir().absolute().glob(f"{_prefix()}{key}-*"):
        if folder not in kept:
            shutil.rmtree(folder, ignore_errors=True)


def files(path: Path) -> list[Path]:
    return [one for one in path.rglob("*") if one.is_file()] if path.is_dir() else [path] * path.is_file()


def link(source: Path, target: Path) -> None:
    """Hard links cost no time, and outlast the framework's removal of old checkpoints."""
    for file in files(source):
        copy = target / file.relative_to(source)
        copy.parent.mkdir(parents=True, exist_ok=True)
        try:
            os.link(file, copy)
        except FileExistsError:
            pass
        except OSError:
            new = copy.with_name(f"{copy.name}.{os.getpid()}.new")
            shutil.copyfile(file, new)
            new.replace(copy)


def detach(path: Path) -> None:
    """A framework that writes to the same name again would change the states that link to it."""
    with contextlib.suppress(OSError):
        for file in files(path):
            with contextlib.suppress(FileNotFoundError):
                if file.stat().st_nlink > 1:
                    file.unlink()


def stays_in_place(path: Path) -> bool:
    """Returns whether a save is on shared storage of its own, where a copy would add only cost."""
    with contextlib.suppress(OSError):
        device = path.stat().st_dev
        if device != worker.checkpoint_dir().stat().st_dev:
            for line in Path("/proc/self/mountinfo").read_text().splitlines():
                if line.split()[2] == f"{os.major(device)}:{os.minor(device)}":
                    return line.split(" - ")[1].split()[0] not in _LOCAL_FILE_SYSTEMS
    return False


def _places() -> list[tuple[str, str]]:
    names = ("STOKER_OUTPUT_DIR", "STOKER_CHECKPOINT_DIR", "STOKER_TMPDIR")
    return [*((f"${name}", os.environ[name]) for name in names if os.environ.get(name)), ("$PWD", os.getcwd())]


def portable(path: object) -> str:
    """Names the directories that differ between attempts."""
    for name, folder in _places():
        if f"{path}/".startswith(folder + "/"):
            return name + str(path)[len(folder) :]
    return str(path)


def local(path: str) -> str:
    return next((folder + path[len(name) :] for name, folder in _places() if path.startswith(name)), path)
