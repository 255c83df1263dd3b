"""Finds the recorded training that a call continues, and keeps two calls of one start from taking the same one."""

from __future__ import annotations

import contextlib
import fcntl
import os
import re
import sys
import tempfile
import uuid
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from . import _fingerprints, _states
from ._caller import Caller
from ._carried import fingerprint
from ._identity import Features, Record, choose, digest

_OF_ONE_START = re.compile(r"--local.rank.*|hydra\..*")
_RANK_VARIABLES = ("RANK", "SLURM_PROCID", "LOCAL_RANK")

# The trainings that this process has begun, also those that ended with an exception.
begun: list[str] = []


@dataclass
class Description:
    """What a framework knows of a training before it begins."""

    model: Any
    settings: object
    folders: list[object]
    data: object
    details: object
    ranks: int
    # What release 0.4.0 told trainings apart by, beside their command and order.
    settings_0_4: object


def command() -> list[str]:
    words = [part for word in sys.argv[1:] if not _OF_ONE_START.fullmatch(word) for part in word.split("=")]
    return [Path(sys.argv[0]).name, *(_fingerprints.TIME_STAMP.sub("", _states.portable(word)) for word in words)]


def _temporary(name: str) -> Path:
    return Path(os.environ.get("STOKER_TMPDIR") or tempfile.gettempdir(), f"stoker-{name}")


class Selection:
    def __init__(self, training: Description, round: str | None) -> None:
        names = ("STOKER_JOB_ID", "STOKER_EPOCH", "TORCHELASTIC_RESTART_COUNT", *_RANK_VARIABLES)
        self._start = digest([round, *(os.environ.get(name, "0") for name in names)])
        # A shell may run a script several times in one attempt.
        self._ended = _temporary(f"ended-{self._start}")
        ended = [line.split() for line in self._ended.read_text().splitlines()] if self._ended.exists() else []
        self._taken = {key for key, _ in ended} | set(begun)
        self._same_0_4 = digest([command(), training.settings_0_4])
        self._key_0_4 = digest([self._same_0_4, sum(same == self._same_0_4 for _, same in ended)])
        self._folder = _fingerprints.place(training.folders[0])
        self._alone, self._lock = training.ranks == 1, -1
        self.features = _features(training, len(self._taken))
        self.key = ""
        # Why an earlier training is not continued, or what differs from the one that is.
        self.remark = ""

    def continue_recorded(self) -> None:
        records = [one for one in map(Record.read, _states.records()) if one.key not in self._taken]
        found = choose(self.features, records)
        if len(found) == 1 and self._claim(found[0].key):
            if not found[0].has(self.features, "details"):
                self.remark = "its random split or its model's attributes differ from the last start's; seed them"
        elif len(found) == 1 or not self._continue_0_4():
            self._claim(uuid.uuid4().hex[:10])
            saved = _states.saved_keys()
            self.remark = self._why_anew(found, [one for one in records if one.key in saved])

    def _continue_0_4(self) -> bool:
        state = _states.unrecorded(self._key_0_4)
        saved = state and state.parts[0]["run"].get("folders", {}).get("args.output_dir")
        fits = state and (not saved or _fingerprints.place(_states.local(saved)) == self._folder)
        return bool(fits) and self._key_0_4 not in self._taken and self._claim(self._key_0_4)

    def _why_anew(self, found: list[Record], saved: list[Record]) -> str:
        if len(found) > 1 and any(one in saved for one in found):
            return f"this training starts anew: {len(found)} earlier ones are just like it; give each its own folder"
        if nearest := min(filter(None, (one.differences(self.features) for one in saved)), key=len, default=None):
            return f"this training starts anew: the most similar saved one differs in its {' and '.join(nearest)}"
        return "this training starts anew: no saved state is its own" if _states.was_reported() and not begun else ""

    def continue_rescued(self, record: dict[str, Any] | None) -> list[str]:
        """Takes the training that `stoker.warm` holds. Returns why that is another one."""
        self._claim(record["key"] if record else uuid.uuid4().hex[:10])
        return Record.read(record).differences(self.features) if record else []

    def _claim(self, key: str) -> bool:
        """Fails if a process beside this one has it. The ranks of one training share theirs."""
        try:
            if self._alone:
                self._lock = os.open(_temporary(f"running-{self._start}-{key}"), os.O_WRONLY | os.O_CREAT, 0o600)
                fcntl.lockf(self._lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            self._unlock()
            return False
        except OSError:
            pass  # Without a temporary folder, the other features must tell the processes apart.
        self.key = key
        return True

    def _unlock(self) -> None:
        if self._lock >= 0:
            os.close(self._lock)
            self._lock = -1

    def end(self, returned: bool) -> None:
        begun.append(self.key)
        if returned:
            with contextlib.suppress(OSError), self._ended.open("a") as ended:
                ended.write(f"{self.key} {self._same_0_4}\n")
        self._unlock()


def _features(training: Description, position: int) -> Features:
    caller, data = Caller(), _fingerprints.Data(training.data)
    # Processes that train each for itself may differ in nothing but their rank.
    worker = [os.environ.get(name, "0") for name in ("STOKER_RANK", *_RANK_VARIABLES)]
    values = {
        "command": command(),
        "model": _fingerprints.architecture(training.model),
        "settings": training.settings,
        "folder": [_fingerprints.place(one) for one in training.folders],
        "data": data.content,
        "loops": caller.loops,
        "worker": worker if training.ranks == 1 else None,
        "ranks": training.ranks,
        "details": [training.details, data.order],
        "weights": training.model is not None and fingerprint(training.model),
        "path": [os.path.abspath(str(one)) for one in training.folders],
        "arguments": caller.arguments,
        "calls": caller.calls,
        "lines": caller.lines,
        "position": position,
    }
    return {name: digest(value) for name, value in values.items()}
