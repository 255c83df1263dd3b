"""The job's saved states: one folder each below `STOKER_CHECKPOINT_DIR`.

A folder has the framework's files, `stoker-rank-R.pt` of each rank, and `stoker-part-P.json` of each file system
that wrote to it. Those indexes come last and list every file with its size, so half a state never counts.
A state counts only if this account owns it and this run of the job wrote it, because loading it runs code.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .. import worker
from .._ranks import log

FORMAT = 1
_REPORTED = "STOKER_FRAMEWORK_STATE"
_KEPT = 3
_CLOCK_ERROR_SECONDS = 60
_LOCAL_FILE_SYSTEMS = {"ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "overlay", "tmpfs"}


def is_state(path: Path) -> bool:
    return os.path.isfile(path / "stoker-part-0.json")


def hide_own_checkpoint() -> None:
    """A script that reads `STOKER_RESUME_FROM` expects what it has reported itself."""
    if (path := worker.resume_from()) and is_state(path):
        os.environ.update({_REPORTED: str(path), "STOKER_RESUME_FROM": ""})


def attempt() -> str:
    return os.environ.get("STOKER_EPOCH", "")


def run_id() -> str:
    """Returns the time of the submission and the last discarded attempt. Agents before 0.5.0 set neither."""
    return os.environ.get("STOKER_RUN_ID", "")


def is_of_this_run(index: dict[str, Any]) -> bool:
    if not run_id() or index.get("run_id"):
        return run_id() in ("", index.get("run_id"))
    submitted_millis, discarded = map(int, run_id().split("."))
    older = float(index.get("time", "inf")) < submitted_millis / 1000 - _CLOCK_ERROR_SECONDS
    return not older and (not discarded or int(index.get("attempt") or 0) > discarded)


def owns(path: Path) -> bool:
    """Returns whether no other account has made a file or folder, or anything in it."""
    try:
        everything = [path, *path.rglob("*")] if path.is_dir() else [path]
        others = {info.st_uid for one in everything for info in (one.lstat(), one.stat())} - {0, os.geteuid()}
        if not others:
            return True
        # A file server may give this account's files another owner.
        with tempfile.TemporaryFile(dir=path.parent) as own:
            return others == {os.fstat(own.fileno()).st_uid}
    except OSError:
        return False


def _prefix() -> str:
    return f"job-{os.environ.get('STOKER_JOB_ID', 0)}-"


def _marker(name: str) -> Path:
    return worker.checkpoint_dir() / f".{_prefix()}{name}"


def _of_run() -> str:
    return f"-of-{run_id()}" if run_id() else ""


def folder_for(key: str, step: int, repeat: int) -> Path:
    """Jobs may share the directory, and a name is never written twice while a node may be reading it."""
    return worker.checkpoint_dir().absolute() / f"{_prefix()}{key}-{attempt()}-{repeat}-step-{step}"


def rejection(name: str) -> Path:
    """Returns the file that marks a state which did not load."""
    return _marker(f"rejected-{name}{_of_run()}")


def rejections() -> int:
    return len(list(worker.checkpoint_dir().glob(rejection("*").name)))


def beginning(command: str) -> Path:
    """Returns the file that marks a command whose training has begun."""
    return _marker(f"began-{command}{_of_run()}")


def record(fields: dict[str, Any]) -> None:
    """Notes a training before it has a state, so that a later start does not take it for a similar one."""
    file = _marker(f"training-{fields['key']}.json")
    with contextlib.suppress(OSError):
        with tempfile.NamedTemporaryFile("w", dir=file.parent, prefix=".", delete=False) as new:
            json.dump(fields | {"run_id": run_id(), "attempt": attempt()}, new)
        os.replace(new.name, file)


def records() -> list[dict[str, Any]]:
    """Returns this run's trainings. A node that has only a restored state knows its training from that."""
    found = {one["key"]: one for state in reversed(_all()) if (one := state.parts[0]["run"].get("training"))}
    for file in worker.checkpoint_dir().glob(_marker("training-*.json").name):
        with contextlib.suppress(OSError, ValueError):
            if owns(file) and is_of_this_run(fields := json.loads(file.read_bytes())):
                found[fields["key"]] = fields
    return list(found.values())


@dataclass
class State:
    folder: Path
    parts: list[dict[str, Any]]

    @property
    def step(self) -> int:
        return int(self.parts[0]["step"])

    @property
    def finished(self) -> bool:
        return bool(self.parts[0]["run"].get("training", {}).get("finished"))

    @property
    def path(self) -> Path:
        """What the framework loads."""
        return self.folder / str(self.parts[0]["path"])

    def problem(self) -> str:
        if rejection(self.folder.name).exists():
            return "it did not load"
        if not owns(self.folder) or self.path.exists() and not owns(self.path):
            return "another account owns a part of it"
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
        parts = [json.loads(file.read_bytes()) for file in sorted(folder.glob("stoker-part-*.json")) if owns(file)]
        fits = parts and parts[0]["format"] == FORMAT and is_of_this_run(parts[0])
        return State(folder, parts) if fits else None
    except (OSError, ValueError, LookupError, TypeError):
        return None


def _all() -> list[State]:
    """Returns the states of this run of the job, the newest first."""
    folders = {folder.name: folder for folder in worker.checkpoint_dir().absolute().glob(_prefix() + "*")}
    if reported := os.environ.get(_REPORTED) or worker.resume_from():  # A supervisor does not hide it.
        folders[Path(reported).name] = Path(reported)
    states = [state for folder in folders.values() if (state := _read(folder))]
    return sorted(states, key=lambda state: (state.step, state.parts[0]["time"]), reverse=True)


def of_training(key: str) -> list[State]:
    return [state for state in _all() if state.parts[0]["key"] == key]


def of_only_unrecorded_training() -> list[State]:
    """Returns the states of release 0.4.0, if they are all of one training."""
    states = [state for state in _all() if "training" not in state.parts[0]["run"]]
    return states if len({state.parts[0]["key"] for state in states}) == 1 else []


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
    if aloud and any(one.parts[0]["key"] == key for one in states):
        log("this training starts anew: none of its states can be used")
    return None


def was_reported() -> bool:
    return bool(os.environ.get(_REPORTED))


def saved_keys() -> set[str]:
    return {state.parts[0]["key"] for state in _all()}


def unrecorded(key: str) -> State | None:
    """Returns a state of release 0.4.0, unless a training has continued it since."""
    if any(one["key"] == key for one in records()):
        return None
    return next(iter(of_training(key)), None)


def newest_step() -> int:
    return next((state.step for state in _all() if not state.problem()), 0)


def remove_old(key: str, keep: int = _KEPT) -> None:
    kept = [state.folder for state in of_training(key) if not rejection(state.folder.name).exists()][:keep]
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
