"""What a supervisor keeps for the next round: its worker's snapshot, and records of ranks' random generators.

A snapshot is the state that all replicas share. A serial counts the marks of a training, over all its rounds.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import shutil
import socket
import struct
import threading
import time
import zipfile
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, BinaryIO

from .. import worker
from .._errors import StokerError
from .._ranks import log, worker_folder
from .._rpc import POLL_SECONDS, Interrupted, Server, call, receive, request
from . import _checkpoints
from ._checkpoints import FORMAT, INDEX, RECORDS, STATE, Checkpoint

RECORD_HEADER = struct.Struct("!QI")
_KEPT_RECORDS = 4
_KEPT_CHECKPOINTS = 2
_STALL_SECONDS = 40
_COPY_BYTES = 64 << 20


class Snapshots:
    """The ranks of a worker share one file, which the page cache holds."""

    def __init__(self) -> None:
        self._folder = worker_folder() / "snapshots"
        self._folder.mkdir(exist_ok=True)

    def path(self, snapshot: list[int]) -> Path:
        return self._folder / f"{snapshot[0]}-{snapshot[1]}.pt"

    def newest(self) -> list[int]:
        found = [[0, 0, 0]]
        for file in self._folder.glob("*.pt"):
            with contextlib.suppress(FileNotFoundError):
                found.append([*map(int, file.stem.split("-")), file.stat().st_size])
        return max(found)

    def written_bytes(self) -> int:
        try:
            return (self._folder / "new").stat().st_size
        except FileNotFoundError:
            return 0

    def add(self, snapshot: list[int], write: Callable[[Path], object], check: Callable[[], None]) -> None:
        """Does nothing if another rank of the worker has added it."""
        with self._locked(check):
            if self.newest()[0] < snapshot[0]:
                new = self._folder / "new"
                new.unlink(missing_ok=True)
                try:
                    write(new)
                    new.replace(self.path(snapshot))
                finally:
                    new.unlink(missing_ok=True)

    def discard(self, serial: int) -> None:
        for file in self._folder.glob("*.pt"):
            if int(file.stem.split("-")[0]) <= serial:
                file.unlink(missing_ok=True)

    @contextlib.contextmanager
    def _locked(self, check: Callable[[], None]) -> Iterator[None]:
        with open(self._folder / "lock", "w") as lock:
            while True:
                with contextlib.suppress(BlockingIOError):
                    fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                    break
                check()
                time.sleep(POLL_SECONDS / 4)
            yield


class Store:
    def __init__(self, own: worker.Peer, key: str, size: int) -> None:
        self._key, self._size = key, size
        self.snapshots = Snapshots()
        self._records: dict[int, dict[int, bytes]] = {}
        self._saved: list[Path] = []
        self._saving: threading.Thread | None = None
        self._advanced_at = 0.0
        self._restored: dict[int, Path] = {}
        self._lock = threading.Lock()
        handlers: dict[str, Callable[..., Any]] = {"snapshot": self._send, "records": self._list, "keep": self._listen}
        self.server = Server(own.address, 0, key, handlers)
        self.peer = [own.member, own.rank, own.address, self.server.listener.getsockname()[1]]

    def ranks(self) -> list[int]:
        with self._lock:
            return list(self._records)

    def keep(self, rank: int, serial: int, record: bytes) -> None:
        with self._lock:
            kept = self._records.setdefault(rank, {})
            kept[serial] = record
            if len(kept) > _KEPT_RECORDS:
                del kept[min(kept)]

    def forget_after(self, serial: int) -> None:
        """Records of an interrupted step would hide those of its repetition."""
        with self._lock:
            for rank, kept in self._records.items():
                self._records[rank] = {one: record for one, record in kept.items() if one <= serial}
            self._restored = {one: file for one, file in self._restored.items() if one <= serial}

    def _listen(self, rank: int) -> Callable[[socket.socket, BinaryIO], None]:
        def read(connection: socket.socket, reader: BinaryIO) -> None:
            connection.settimeout(None)
            while len(header := reader.read(RECORD_HEADER.size)) == RECORD_HEADER.size:
                serial, size = RECORD_HEADER.unpack(header)
                if len(record := reader.read(size)) == size:
                    self.keep(rank, serial, record)

        return read

    def _list(self, serial: int, rank: int | None) -> dict[str, str]:
        with self._lock:
            found = {str(one): kept[serial].hex() for one, kept in self._records.items() if serial in kept}
        if serial in self._restored and str(rank) not in found:
            with zipfile.ZipFile(self._restored[serial]) as saved:
                names = [str(rank)] if str(rank) in saved.namelist() else saved.namelist()
                found |= {name: saved.read(name).hex() for name in names}
        return found

    def records(self, stores: list[list[Any]], serial: int, rank: int | None = None) -> dict[str, str]:
        """Returns by rank what these stores have. A store that does not answer is left out."""

        def ask(store: list[Any]) -> Any:
            try:
                return call(worker.Peer(*store), deadline(2), "records", self._key, serial=serial, rank=rank)
            except Interrupted:
                return {}

        with ThreadPoolExecutor(32) as pool:
            found = {one: record for reply in pool.map(ask, stores) for one, record in reply.items()}
        return found | self._list(serial, rank)

    def _send(self, snapshot: list[int]) -> Callable[[socket.socket, BinaryIO], None]:
        def send(connection: socket.socket, _: BinaryIO) -> None:
            with self.snapshots.path([int(number) for number in snapshot]).open("rb") as file:
                connection.sendfile(file)

        return send

    def fetch(self, source: list[Any], snapshot: list[int], check: Callable[[], None]) -> None:
        def write(path: Path) -> None:
            with request(worker.Peer(*source), self._key, "snapshot", {"snapshot": snapshot}) as connection:
                with path.open("wb") as file:
                    while file.tell() < snapshot[2]:
                        file.write(receive(connection, check, 1 << 20))

        self.snapshots.add(snapshot, write, check)

    def is_saving(self) -> bool:
        return bool(self._saving and self._saving.is_alive())

    def start_save(self, snapshot: list[int], records: dict[str, str], training: str) -> None:
        """Makes a snapshot a checkpoint, in a thread, because the disk may hang."""
        self.await_save()
        if not self.is_saving():
            self._advanced_at = time.monotonic()
            self._saving = threading.Thread(target=self._save, args=(snapshot, records, training), daemon=True)
            self._saving.start()

    def await_save(self) -> None:
        """Waits as long as the save advances."""
        while self._saving and self._saving.is_alive():
            if time.monotonic() - self._advanced_at > _STALL_SECONDS:
                log(f"goes on without a checkpoint: {worker.checkpoint_dir()} has not answered for {_STALL_SECONDS} s")
                return
            self._saving.join(POLL_SECONDS)

    def _copy(self, source: Path, target: Path) -> None:
        with source.open("rb") as old, target.open("wb") as new:
            while new.write(old.read(_COPY_BYTES)):
                new.flush()
                os.fsync(new.fileno())  # Otherwise the page cache would hide a slow disk until the end.
                self._advanced_at = time.monotonic()

    def _save(self, snapshot: list[int], records: dict[str, str], training: str) -> None:
        serial, step, _ = snapshot
        new = worker.checkpoint_dir() / f"warm-step-{step}.{self.peer[0]}-{os.getpid()}.new"
        try:
            new.mkdir(parents=True, exist_ok=True)
            try:
                os.link(self.snapshots.path(snapshot), new / STATE)
            except OSError:
                self._copy(self.snapshots.path(snapshot), new / STATE)
            with zipfile.ZipFile(new / RECORDS, "w") as file:
                for rank, record in records.items():
                    file.writestr(rank, bytes.fromhex(record))
            (new / INDEX).write_text(json.dumps(_checkpoints.index(serial, step, self._size, training)))
            folder = _checkpoints.new_folder(step)
            for name in (STATE, RECORDS, INDEX):
                (new / name).replace(folder / name)
            worker.saved(step, folder)
            self._saved += [folder] if folder not in self._saved else []
        except OSError as failed:
            log(f"cannot save step {step}: {failed}")
            with contextlib.suppress(OSError):
                worker.refuse(str(failed))
        shutil.rmtree(new, ignore_errors=True)
        if len(self._saved) > _KEPT_CHECKPOINTS:
            shutil.rmtree(self._saved.pop(0), ignore_errors=True)

    def restore(self, checkpoint: Checkpoint) -> None:
        """Takes a checkpoint as the snapshot."""
        folder, index = checkpoint.folder, checkpoint.index
        if (index["format"], index["ranks"]) != (FORMAT, self._size):
            raise StokerError(
                f"{folder}: expected format {FORMAT} and {self._size} ranks, found {index['format']} and"
                f" {index['ranks']}; continue with the release and the size that saved it"
            )
        self._restored[index["serial"]] = folder / RECORDS
        state = (folder / STATE).absolute()
        self.snapshots.add([index["serial"], index["step"]], lambda path: path.symlink_to(state), lambda: None)


def deadline(seconds: float) -> Callable[[], None]:
    end = time.monotonic() + seconds

    def check() -> None:
        if time.monotonic() > end:
            raise Interrupted(f"no answer within {seconds:g} s")

    return check
