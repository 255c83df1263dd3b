"""One training in one rank: which state it resumes, when the ranks save, and how a save becomes a checkpoint."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import re
import shutil
import sys
import tempfile
import time
import traceback
import uuid
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any, NoReturn, Protocol

import torch
import torch.distributed as dist

from .. import worker
from .._errors import StokerError
from .._ranks import log
from . import _states, _trackers
from ._protection import Protection

_DEFAULT_SAVE_SECONDS = 600
_POLL_SECONDS = 0.5
_MAX_STEPS_PER_POLL = 64
_BEST = "stoker-best"
_OF_ONE_START = re.compile(r"--local.rank.*|hydra\..*")
_LOADS = re.compile(r"(^|_)(load|restore|resume)(_|$)")
# A script's data may fail to load too, which says nothing about its state.
_LOADERS = re.compile(r"transformers\.(trainer|integrations)|.*\.checkpoint_connector$|stoker\.|torch\.(nn|optim)\.")
_TIME_STAMP = re.compile(r"20\d\d[-_./]?[01]\d[-_./]?[0-3]\d([-_T :./]?\d\d)*|1\d{9}(\.\d+)?|\d\d:\d\d:\d\d")


class Rescue(Protocol):
    """`stoker.warm`, which saves and resumes in place of the framework while it can."""

    round: str
    continues: bool

    def protection(self) -> Protection: ...

    def rescued_run(self) -> dict[str, Any] | None: ...


rescue: Rescue | None = None
current: Training | None = None


def _rank() -> int:
    return int(dist.get_rank()) if dist.is_initialized() else 0


def _size() -> int:
    return int(dist.get_world_size()) if dist.is_initialized() else 1


def _highest(*numbers: int) -> list[int]:
    """Returns each number's maximum over all ranks."""
    if _size() == 1:
        return list(numbers)
    on_gpu = "gloo" not in str(dist.get_backend()) and torch.cuda.is_initialized()
    tensor = torch.tensor(numbers, dtype=torch.int64, device="cuda" if on_gpu else "cpu")
    dist.all_reduce(tensor, dist.ReduceOp.MAX)
    return list(tensor.tolist())


def from_first_rank(value: Any) -> Any:
    values = [value]
    if _size() > 1:
        dist.broadcast_object_list(values)
    return values[0]


def _digest(value: object) -> str:
    return hashlib.sha256(repr(value).encode()).hexdigest()[:10]


def _command() -> list[str]:
    words = [part for word in sys.argv[1:] if not _OF_ONE_START.fullmatch(word) for part in word.split("=")]
    return [Path(sys.argv[0]).name, *(_TIME_STAMP.sub("", _states.portable(word)) for word in words)]


def began_before() -> bool:
    """Returns whether this start of the script may meet the files of an earlier one."""
    return bool(rescue and rescue.continues or _states.newest_step() or _states.beginning(_digest(_command())).exists())


def protection() -> Protection:
    return rescue.protection() if rescue else Protection.FRAMEWORK


def before_save(path: Path) -> None:
    """Every rank calls it before the framework writes there."""
    _states.detach(path)
    _highest(0)


def requeue() -> NoReturn:
    """Skips the script's handlers, which would take the training for finished or failed."""
    sys.stdout.flush()
    sys.stderr.flush()
    os._exit(worker.REQUEUE)


def is_load_error(error: BaseException) -> bool:
    """Returns whether a state is at fault, and not memory, a GPU or another rank."""
    frames = [(f.f_globals.get("__name__", ""), f.f_code.co_name) for f, _ in traceback.walk_tb(error.__traceback__)]
    transient = {"MemoryError", "OutOfMemoryError", "AcceleratorError", "DistError", "SystemExit", "KeyboardInterrupt"}
    if transient & {kind.__name__ for kind in type(error).__mro__} or "distributed_c10d" in frames[-1][0]:
        return False
    return any(_LOADERS.match(module) and _LOADS.search(function) for module, function in frames)


class Training:
    def __init__(self, settings: object) -> None:
        """A job may run several trainings. `settings` tells them apart, together with the command and their order."""
        same = _digest([_command(), settings])
        names = ("STOKER_JOB_ID", "STOKER_EPOCH", "TORCHELASTIC_RESTART_COUNT", "RANK", "SLURM_PROCID", "LOCAL_RANK")
        start = _digest([same, rescue and rescue.round, *(os.environ.get(name, "0") for name in names)])
        self._finished = Path(os.environ.get("STOKER_TMPDIR") or tempfile.gettempdir(), f"stoker-finished-{start}")
        self._key = _digest([same, self._finished.stat().st_size if self._finished.exists() else 0])
        rescued = rescue.rescued_run() if rescue else None
        first = os.environ.get("RANK", os.environ.get("LOCAL_RANK", "0")) == "0"
        self.state = None if rescued is not None or worker.resume_from() else _states.newest(self._key, aloud=first)
        # What makes a later start the same run, such as its folders.
        self.run: dict[str, Any] = dict(rescued or (self.state.parts[0]["run"] if self.state else {}))
        self.earlier_seconds = float(self.run.get("seconds", 0))
        self.wanted = self.stopping = self.stepped = False
        self._began_at = self._saved_at = self._polled_at = time.monotonic()
        self._steps_per_poll = self._until_poll = 1
        self._reported: Protection | None = None
        self._progress_at = 0.0
        self._problem = ""

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        global current
        current, offered = self, _trackers.offer(self.run)
        try:
            self._put_best_back()
            yield
        except BaseException as error:  # That of PyTorch's distributed checkpoints is no Exception.
            if self.state and not self.stepped and is_load_error(error):
                traceback.print_exc()
                self._reject(self.state)
            raise
        finally:
            current = None
            _trackers.withdraw(offered)
        with contextlib.suppress(OSError), self._finished.open("a") as count:
            count.write("+")

    def _put_best_back(self) -> None:
        """This attempt may have another node or working directory."""
        for number, path in enumerate(self.state.parts[0]["best"] if self.state else ()):
            assert self.state
            _states.link(self.state.folder / _BEST / str(number), Path(_states.local(path)))

    def _reject(self, state: _states.State) -> NoReturn:
        log(f"the state of step {state.step} did not load; the next attempt takes an older one")
        _states.rejection(state.folder.name).touch()
        if older := _states.newest(self._key, aloud=False):
            worker.saved(older.step, older.folder)
        requeue()

    def begin(self) -> dict[str, Any]:
        """Checks that all ranks resume one step, and returns what this rank saved with it."""
        step = self.state.step if self.state else 0
        highest, negated_lowest = _highest(step, -step)
        if highest != -negated_lowest:
            if self.state and step > -negated_lowest > 0:
                self._reject(self.state)
            raise StokerError(
                f"some ranks have the state of step {highest}, and others that of {-negated_lowest}; the next attempt"
                " gets the job's checkpoint on every node"
            )
        self._began_at = self._saved_at = time.monotonic()
        with contextlib.suppress(OSError):
            _states.beginning(_digest(_command())).touch()
        if not self.state:
            return {}
        if _rank() == 0:
            log(f"the training continues after step {step}, from {self.state.path}")
        return self._load_own(self.state)

    @staticmethod
    def _load_own(state: _states.State) -> dict[str, Any]:
        rank = _rank() % state.parts[0]["ranks"]
        return dict(torch.load(state.folder / f"stoker-rank-{rank}.pt", map_location="cpu", weights_only=False))

    def identity(self) -> dict[str, Any]:
        return self.run | {"seconds": self.earlier_seconds + time.monotonic() - self._began_at}

    def is_rescued(self) -> bool:
        if (now := protection()) != self._reported:
            self._reported = now
            now.report()
        return now is Protection.SURVIVORS

    def poll(self) -> None:
        """Agrees on `wanted` and `stopping`. Every rank calls it in every step, and few calls communicate."""
        self.stepped = True
        self._until_poll -= 1
        if self._until_poll > 0:
            return
        now, answers = time.monotonic(), not self.is_rescued()
        due = now - self._saved_at > (worker.checkpoint_interval() or _DEFAULT_SAVE_SECONDS)
        steps = self._steps_per_poll * min(2, _POLL_SECONDS / max(now - self._polled_at, 1e-6))
        save, stop = answers and (worker.should_save() or due), answers and worker.should_stop()
        wanted, stopping, negated = _highest(save, stop, -max(1, min(int(steps), _MAX_STEPS_PER_POLL)))
        self.wanted, self.stopping = self.wanted or bool(wanted or stopping), bool(stopping)
        self._steps_per_poll = self._until_poll = -negated
        self._polled_at = now

    def progress(self, step: int, total: int | None, **metrics: float) -> None:
        if (metrics or time.monotonic() - self._progress_at >= 1) and self._reported is not Protection.SURVIVORS:
            self._progress_at = time.monotonic()
            worker.progress(step, total, **metrics)

    def new_folder(self, step: int) -> Path:
        """Returns the same name in every rank, once all have come here."""
        return _states.folder_for(self._key, step, _highest(uuid.uuid4().int % 10**6)[0])

    @contextlib.contextmanager
    def requested_save(self) -> Iterator[None]:
        """A save that the script did not ask for must not end it. The next `commit` tells the error."""
        try:
            yield
        except BaseException as error:
            if isinstance(error, (SystemExit, KeyboardInterrupt)):
                raise
            self._problem = self._problem or f"{type(error).__name__}: {error}"

    def commit(self, step: int, folder: Path, save: Path, own: dict[str, Any], best: Iterable[str] = ()) -> None:
        """Reports what the framework has written to `save`. Every rank calls it, and a failure ends no training."""
        problem, self._problem, leads = self._problem, "", False
        in_place = folder in save.parents or bool(_highest(_states.stays_in_place(save))[0])
        best = [path for path in best if not _states.stays_in_place(Path(path))]
        _highest(0)
        try:
            folder.mkdir(parents=True, exist_ok=True)
            torch.save(own, folder / f"stoker-rank-{_rank()}.pt")
            # One of the ranks that see the same files copies them, and one that sees the same folder reports it.
            if not in_place and save.exists() and _is_first(folder / f".{_digest([os.uname()[1], save.resolve()])}"):
                _states.link(save, folder / save.name)
            for number, path in enumerate(best if _rank() == 0 else ()):
                _states.link(Path(path), folder / _BEST / str(number))
            leads = _is_first(folder / ".part")
        except Exception as failed:  # PyTorch reports a full disk as a RuntimeError.
            problem = problem or str(failed)
        *leaders, any_failed = _highest(*(leads and rank == _rank() for rank in range(_size())), bool(problem))
        if leads and not any_failed:
            index = {"step": step, "parts": sum(leaders), "best": [_states.portable(path) for path in best]}
            problem = self._report(folder, save if in_place else folder / save.name, sum(leaders[: _rank()]), index)
        if any_failed:
            shutil.rmtree(folder, ignore_errors=True)
        if problem:
            log(f"cannot keep step {step}: {problem}")
            with contextlib.suppress(OSError):
                worker.refuse(problem)
        worker._mark_answered()
        _highest(0)  # A launcher ends all ranks when the first one exits.
        self.wanted, self._saved_at = False, time.monotonic()

    def _report(self, folder: Path, save: Path, part: int, index: dict[str, Any]) -> str:
        def name(path: Path) -> str:
            return str(path.relative_to(folder) if folder in path.parents else path.absolute())

        try:
            files = [*_states.files(save), *folder.glob("stoker-rank-*.pt")]
            index |= {"format": _states.FORMAT, "key": self._key, "attempt": _states.attempt(), "time": time.time()}
            index |= {"ranks": _size(), "run": self.identity(), "path": name(save)}
            index["files"] = {name(file): file.stat().st_size for file in files}
            (folder / f"stoker-part-{part}.json").write_text(json.dumps(index))
            worker.saved(index["step"], folder, part=(part, index["parts"]) if index["parts"] > 1 else None)
        except OSError as failed:
            return str(failed)
        _states.remove_old(self._key)
        return ""


def _is_first(marker: Path) -> bool:
    try:
        marker.touch(exist_ok=False)
    except FileExistsError:
        return False
    return True
