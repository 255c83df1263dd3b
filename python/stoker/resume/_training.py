"""One training in one rank: which state it resumes, when the ranks save, and how a save becomes a checkpoint."""

from __future__ import annotations

import contextlib
import json
import os
import re
import shutil
import sys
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
from . import _metrics, _selection, _states, _trackers
from ._identity import Record, digest
from ._protection import Protection
from ._selection import Description, Selection

_DEFAULT_SAVE_SECONDS = 600
_POLL_SECONDS = 0.5
_MAX_STEPS_PER_POLL = 64
_BEST = "stoker-best"
_FREE_REQUEUES = 3
_LOADS = re.compile(r"(^|_)(load|restore|resume)(_|$)")
# A script's data may fail to load too, which says nothing about its state.
_LOADERS = re.compile(r"transformers\.(trainer|integrations)|.*\.checkpoint_connector$|stoker\.|torch\.(nn|optim)\.")


class Rescue(Protocol):
    """`stoker.warm`, which saves and resumes in place of the framework while it can."""

    round: str
    continues: bool

    def protection(self) -> Protection: ...

    def rescued_run(self) -> dict[str, Any] | None: ...

    def reject(self, reason: str) -> NoReturn: ...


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


def _from_all_ranks(value: Any) -> list[Any]:
    values = [value] * _size()
    if _size() > 1:
        dist.all_gather_object(values, value)
    return values


def _beginning() -> Path:
    return _states.beginning(digest(_selection.command()))


def began_before() -> bool:
    """Returns whether this start of the script may meet the files of an earlier one."""
    return bool(rescue and rescue.continues or _states.newest_step() or _beginning().exists())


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


def give_up(name: str) -> NoReturn:
    """Marks a state so that no attempt loads it again, and ends this attempt."""
    _end_attempt(_mark_rejected(name))


def _mark_rejected(name: str) -> bool:
    """Returns whether the next attempt costs no retry, as only the first few do."""
    try:
        _states.rejection(name).touch()
    except OSError:
        return False
    return _states.rejections() <= _FREE_REQUEUES


def _end_attempt(free: bool) -> NoReturn:
    if free:
        requeue()
    log(f"this uses a retry: more than {_FREE_REQUEUES} states were rejected, or the checkpoint folder is not writable")
    sys.stdout.flush()
    os._exit(1)


def is_load_error(error: BaseException) -> bool:
    """Returns whether a state is at fault, and not memory, a GPU or another rank."""
    frames = [(f.f_globals.get("__name__", ""), f.f_code.co_name) for f, _ in traceback.walk_tb(error.__traceback__)]
    transient = {"MemoryError", "OutOfMemoryError", "AcceleratorError", "DistError", "SystemExit", "KeyboardInterrupt"}
    if transient & {kind.__name__ for kind in type(error).__mro__} or "distributed_c10d" in frames[-1][0]:
        return False
    return any(_LOADERS.match(module) and _LOADS.search(function) for module, function in frames)


class Training:
    def __init__(self, description: Description) -> None:
        self._selection = selection = Selection(description, rescue.round if rescue else None)
        first = os.environ.get("RANK", os.environ.get("LOCAL_RANK", "0")) == "0" or description.ranks == 1
        if first and _selection.begun:  # The script has caught an exception of that training, or it has finished.
            _states.remove_old(_selection.begun[-1], keep=1)
        rescued = rescue.rescued_run() if rescue else None
        if rescued is None:
            selection.continue_recorded()
        elif rescue and (differences := selection.continue_rescued(rescued.get("training"))):
            rescue.reject(f"belongs to a training that differs in its {' and '.join(differences)}")
        if first and selection.remark:
            log(selection.remark)
        self.state = None if rescued is not None or worker.resume_from() else _states.newest(self._key, aloud=first)
        # What makes a later start the same run, such as its folders.
        self.run: dict[str, Any] = dict(rescued or (self.state.parts[0]["run"] if self.state else {}))
        self.earlier_seconds = float(self.run.get("seconds", 0))
        self.wanted = self.stopping = self.stepped = self.finished = False
        self._began_at = self._saved_at = self._polled_at = time.monotonic()
        self._steps_per_poll = self._until_poll = 1
        self._reported: Protection | None = None
        self._progress_at = 0.0
        self._problem = ""

    @property
    def _key(self) -> str:
        return self._selection.key

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        global current
        current, offered, returned = self, _trackers.offer(self.run), False
        try:
            self._put_best_back()
            yield
            returned = True
        except BaseException as error:  # That of PyTorch's distributed checkpoints is no Exception.
            if self.state and not self.stepped and is_load_error(error):
                traceback.print_exc()
                _end_attempt(self._reject(self.state, "did not load"))
            raise
        finally:
            current = None
            _trackers.withdraw(offered)
            self._selection.end(returned)
        if self.finished and "training" in self.run:
            self._record()
        _states.remove_old(self._key, keep=1)

    def _record(self) -> None:
        self.run["training"] = self.run["training"] | {"finished": self.finished}
        _states.record(self.run["training"])

    def _put_best_back(self) -> None:
        """This attempt may have another node or working directory."""
        for number, path in enumerate(self.state.parts[0]["best"] if self.state else ()):
            assert self.state
            _states.link(self.state.folder / _BEST / str(number), Path(_states.local(path)))

    def _reject(self, state: _states.State, reason: str) -> bool:
        log(f"the state of step {state.step} {reason}; the next attempt takes an older one")
        free = _mark_rejected(state.folder.name)
        if older := _states.newest(self._key, aloud=False):
            worker.saved(older.step, older.folder)
        return free

    def _require_agreement(self, keys: set[str], steps: list[int]) -> None:
        """Takes the ranks' trainings, and their steps in ascending order."""
        if steps[-1] and len(keys) > 1 or len(steps) > 1 and steps[0]:
            rejects = self.state and (len(keys) > 1 or self.state.step > steps[0])
            free = self._reject(self.state, "is not that of every rank") if self.state and rejects else True
            _end_attempt(not _highest(not free)[0])
        if len(steps) > 1:
            raise StokerError(
                f"some ranks have the state of step {steps[-1]}, and others that of {steps[0]}; the next attempt"
                " gets the job's checkpoint on every node"
            )

    def begin(self) -> dict[str, Any]:
        """Checks that all ranks resume one step, and returns what this rank saved with it."""
        step = self.state.step if self.state else 0
        ranks = _from_all_ranks((self._key, step, self._selection.features))
        self._require_agreement({one[0] for one in ranks}, sorted({one[1] for one in ranks}))
        self._selection.key = ranks[0][0]
        self.finished = bool(self.run.get("training", {}).get("finished"))
        self.run["training"] = vars(Record.of(self._key, (features for _, _, features in ranks)))
        self._record()
        self._began_at = self._saved_at = time.monotonic()
        with contextlib.suppress(OSError):
            _beginning().touch()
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
        own = {"training": self.run["training"] | {"finished": self.finished}} if "training" in self.run else {}
        return self.run | own | {"seconds": self.earlier_seconds + time.monotonic() - self._began_at}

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

    def progress_is_due(self) -> bool:
        return time.monotonic() - self._progress_at >= 1

    def progress(self, step: int, total: int | None, logged: dict[str, Any]) -> None:
        self._progress_at = time.monotonic()
        if self._reported is not Protection.SURVIVORS:
            _metrics.report(step, total, logged)
        elif others := {name: value for name, value in logged.items() if name != "loss"}:
            _metrics.report(step, total, others)  # `stoker.warm` reports the steps and the loss.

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
            folder.mkdir(0o755, parents=True, exist_ok=True)
            torch.save(own, folder / f"stoker-rank-{_rank()}.pt")
            # One of the ranks that see the same files copies them, and one that sees the same folder reports it.
            if not in_place and save.exists() and _is_first(folder / f".{digest([os.uname()[1], save.resolve()])}"):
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
            index |= {"ranks": _size(), "run_id": _states.run_id(), "run": self.identity(), "path": name(save)}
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
