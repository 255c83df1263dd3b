"""Takes the inputs of a `map` job in one process. The state file is that of `MapProgram`: change both together."""

from __future__ import annotations

import fcntl
import os
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

from ._errors import StokerError


class MapInputs:
    """A worker locks one byte of a shared file for the line that it works on. Its death releases the lock."""

    def __init__(self, progress: Callable[[int, int], None]) -> None:
        if "STOKER_MAP_STATE" not in os.environ:
            raise StokerError("inputs(): expected a job with the key `map`")
        self._base = Path(os.environ["STOKER_MAP_DIR"])
        self._list, self._state, self._current = (
            self._base / os.environ["STOKER_MAP_" + name] for name in ("INPUTS", "STATE", "CURRENT")
        )
        self._progress = progress

    def __iter__(self) -> Iterator[tuple[str, Path]]:
        empty: set[int] = set()
        with open(f"{self._state}.locks", "ab") as locks:
            for number, text, wait in self._candidates():
                result = self._result(number)
                if not text.strip() or number in empty or result.exists():
                    continue
                try:
                    fcntl.lockf(locks, fcntl.LOCK_EX | (0 if wait else fcntl.LOCK_NB), 1, number)
                except (BlockingIOError, PermissionError):
                    continue
                if not result.exists():
                    self._current.write_bytes(b"%d %s\n" % (number, text))
                    # Each input has its own path, so that a late write cannot change another result.
                    part = result.with_name(f".{number}.{os.urandom(8).hex()}.{os.environ['STOKER_JOB_ID']}.part")
                    yield os.fsdecode(text), part
                    if part.exists():
                        self._publish(part, result)
                    else:
                        print(f"line {number}: nothing was written to its output", file=sys.stderr)
                        empty.add(number)
                fcntl.lockf(locks, fcntl.LOCK_UN, 1, number)
        self._current.unlink(missing_ok=True)
        if empty:
            raise StokerError(f"line {min(empty)} has no result; write each output before you take the next input")

    def _candidates(self) -> Iterator[tuple[int, bytes, bool]]:
        """Yields this worker's turns, then all lines for those of dead workers, then all again to wait for the rest."""
        turn = int(os.environ["STOKER_ITEM_NUMBER"])
        for number, text in self._lines():
            if number == turn:
                yield number, text, False
                turn = self._update(take=True)
        for wait in (False, True):
            for number, text in self._lines():
                yield number, text, wait

    def _lines(self) -> Iterator[tuple[int, bytes]]:
        with open(self._list, "rb") as file:
            for number, line in enumerate(file, 1):
                yield number, line.removesuffix(b"\n")

    def _result(self, number: int) -> Path:
        return self._base / os.environ["STOKER_MAP_OUTPUT"].replace("{number}", str(number), 1)

    def _publish(self, part: Path, result: Path) -> None:
        for path in (part, *part.rglob("*")):
            if path.is_file():
                with open(path, "rb") as file:
                    os.fsync(file.fileno())
        part.rename(result)
        self._update(take=False)

    def _update(self, take: bool) -> int:
        """Takes the next line and returns its number, or else counts one result."""
        with open(self._state, "r+") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            epoch, number, finished = map(int, file.readline().split())
            if epoch != int(os.environ["STOKER_EPOCH"]):
                raise StokerError("a newer attempt of this job is running")
            while take and self._result(number).exists():
                number, finished = number + 1, finished + 1
            finished += not take
            file.seek(0)
            file.write(f"{epoch} {number + take} {finished}\n")
        self._progress(finished, int(os.environ["STOKER_MAP_COUNT"]))
        return number
