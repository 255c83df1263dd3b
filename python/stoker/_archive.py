"""Sends and receives folders in the format of `ArchiveWriter` and `ChunkSender` in io.stoker.protocol.files."""

from __future__ import annotations

import hashlib
import os
import stat
import struct
import warnings
import zlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext, suppress
from itertools import islice
from pathlib import Path

from . import _credentials, _platform
from ._errors import StokerError
from ._git import is_folder, select, untracked
from ._transport import DATA, END, EXIT, MAX_FRAME_BYTES, READY, START, Tunnel

_DELETION = "other/0/0//"  # See io.stoker.protocol.files.FolderEntry.
_FOLDER, _FILE, _LINK = 1, 2, 3
_MAX_ENTRIES = 500_000
_MAX_DEPTH = 100
_MIN_CHUNK_BYTES = 384 << 10
_BATCH = 16


@contextmanager
def _local(path: Path) -> Iterator[None]:
    """Keeps the transport from retrying an error of the local disk."""
    try:
        yield
    except OSError as failed:
        raise StokerError(f"{failed.filename or path}: {failed.strerror}") from failed


def list_folder(folder: Path, left_out: Callable[[list[Path]], None] = lambda _: None) -> list[Path]:
    """Returns what an upload sends. `left_out` is called if there are credential files that it does not."""
    if not os.path.isdir(folder):
        raise StokerError(f"upload: expected a folder, found none at {folder}")
    paths: list[Path] = []
    with _local(folder):
        for path in select(folder):
            if len(paths) == _MAX_ENTRIES or len(path.parts) - len(folder.parts) > _MAX_DEPTH:
                raise StokerError(f"upload: expected at most 500,000 files and 100 levels, found more at {path}")
            paths.append(path)
        credentials = untracked(folder, _credentials.find(paths))
    if credentials:
        left_out(credentials)
    unsent = set(credentials)
    return [path for path in paths if path not in unsent]


def send(tunnel: Tunnel, paths: list[Path], hashes: bytearray) -> str:
    """Leaves the hashes of all chunks in `hashes`."""
    hashes.clear()
    chunks = _chunks(paths)
    while batch := list(islice(chunks, _BATCH)):
        offered = b"".join(hashlib.sha256(chunk).digest() for chunk in batch)
        hashes += offered
        tunnel.send(START, offered)
        for index, wanted in enumerate(tunnel.expect(READY)):
            if wanted:
                tunnel.send(DATA, batch[index])
    tunnel.send(END)
    return "sha256:" + tunnel.expect(EXIT).decode()


def offer(tunnel: Tunnel, hashes: bytes) -> str:
    """Repeats an upload by its hashes alone. Returns "" when the controller lacks a chunk."""
    size = _BATCH * hashlib.sha256().digest_size
    starts = range(0, len(hashes), size)
    for start in starts:
        tunnel.send(START, hashes[start : start + size])
    tunnel.send(END)
    if any(any(tunnel.expect(READY)) for _ in starts):
        return ""
    return "sha256:" + tunnel.expect(EXIT).decode()


def _chunks(paths: list[Path]) -> Iterator[bytes]:
    """Cuts between files, so that an edit changes few chunks. A rolling hash would be too slow in Python."""
    buffer = bytearray()
    sent = {paths[0].parent}
    for path in paths:
        name = "/".join(path.relative_to(paths[0]).parts)
        # What was deleted since the listing is left out, with all below it.
        with _local(path), suppress(FileNotFoundError) if name else nullcontext():
            if path.parent not in sent:
                continue
            found = path.lstat()
            sent.add(path)
            due = len(buffer) >= _MIN_CHUNK_BYTES and zlib.crc32(os.fsencode(name)) % 16 == 0
            if buffer and (due or found.st_size >= MAX_FRAME_BYTES):
                yield bytes(buffer)
                buffer.clear()
            for piece in _entry(path, name, found):
                buffer += piece
                while len(buffer) >= MAX_FRAME_BYTES:
                    yield bytes(buffer[:MAX_FRAME_BYTES])
                    del buffer[:MAX_FRAME_BYTES]
    yield bytes(buffer) + b"\0"


def _entry(path: Path, name: str, found: os.stat_result) -> Iterator[bytes]:
    kind = {stat.S_IFDIR: _FOLDER, stat.S_IFREG: _FILE, stat.S_IFLNK: _LINK}.get(stat.S_IFMT(found.st_mode))
    if not kind:
        warn_of_special(path)
        return
    mode = 0o755 if _platform.WINDOWS else found.st_mode & 0o777  # Windows has no executable bit.
    # Nothing is yielded before the entry is open, because it may be gone by now.
    head = bytes([kind]) + _java_text(name) + struct.pack(">H", mode)
    if kind != _FILE:
        yield head + (_java_text(_platform.with_slashes(os.readlink(path))) if kind == _LINK else b"")
    else:
        with path.open("rb") as file:
            left = os.fstat(file.fileno()).st_size
            yield head + struct.pack(">Q", left)
            while piece := file.read(min(left, MAX_FRAME_BYTES)):
                left -= len(piece)
                yield piece
        if left:
            raise StokerError(f"upload: {path} became shorter while it was read; try again")


def warn_of_special(path: Path) -> None:
    warnings.warn(f"upload: left out {path}, which is a pipe, socket or device", stacklevel=1)


def _java_text(text: str) -> bytes:
    """Java's `writeUTF` encodes each half of a surrogate pair by itself."""
    try:
        units = struct.iter_unpack(">H", text.encode("utf-16-be"))
    except UnicodeEncodeError:
        raise StokerError(f"upload: expected a name in UTF-8, found {text!r}; rename or ignore it") from None
    data = "".join(chr(unit) for (unit,) in units).encode(errors="surrogatepass")
    return struct.pack(">H", len(data)) + data


def _link(path: Path, to: str) -> None:
    if _platform.WINDOWS:
        warnings.warn(f"download: left out {path}, which is a link to {to!r}", stacklevel=1)
        return
    with _local(path):
        path.unlink(missing_ok=True)
        path.symlink_to(to)


def unpack_tasks(tunnel: Tunnel, folder: Path, name: str) -> dict[int, str]:
    """Puts what each task of an array sends at `folder`/INDEX/`name`. Returns why tasks failed, by index."""
    failures: dict[int, str] = {}
    while True:
        kind, data = tunnel.receive()
        if kind == END:
            return failures
        # Other frames are the rest of a task that could not be written.
        if kind == START:
            index = int(data)
            target = (folder / str(index)).resolve() / name
            try:
                with _local(target):
                    target.parent.mkdir(parents=True, exist_ok=True)
                Receiver(tunnel).unpack(target)
            except StokerError as failed:
                failures[index] = str(failed)


class Receiver:
    """Does not trust the node: an entry needs a folder from the same stream, and links are made last."""

    def __init__(self, tunnel: Tunnel) -> None:
        self._tunnel = tunnel
        self._buffer = bytearray()
        self._names = _platform.LocalNames()

    def unpack(self, target: Path) -> None:
        folders: dict[str, Path] = {}
        links: dict[Path, str] = {}
        entries = 0
        while kind := self._number(1):
            name, mode = self._text(), self._number(2) & 0o777
            parent, _, last = name.rpartition("/")
            below = parent in folders and last not in ("", ".", "..") and not name.startswith("/")
            inside = below if entries else not name and kind != _LINK
            entries += 1
            if not inside or kind > _LINK or entries > _MAX_ENTRIES:
                raise StokerError(f"download: expected at most 500,000 entries inside the folder, found {name!r}")
            path = self._place(folders[parent], last) if name else target
            if kind == _FILE:
                self._file(path, mode)
            elif kind == _LINK:
                links[path] = self._text()
            else:
                with _local(path):
                    if not is_folder(path):
                        path.mkdir(mode | 0o700)
                folders[name] = path
        for path, to in links.items():
            _link(path, to)
        for name in filter(None, self._tunnel.expect(EXIT).decode().split("\0")):
            if name.startswith(_DELETION):
                warnings.warn(name.removeprefix(_DELETION), stacklevel=2)
                continue
            warnings.warn(f"download: left out {name!r}, which is a pipe, socket or device", stacklevel=1)

    def _place(self, folder: Path, name: str) -> Path:
        with _local(folder):
            chosen = self._names.choose(folder, name)
        if chosen != name:
            warnings.warn(f"download: renamed {name!r} to {chosen!r}, which this file system can keep", stacklevel=1)
        return folder / chosen

    def _file(self, path: Path, mode: int) -> None:
        size = self._number(8)
        part = path.parent / f".stoker-{os.urandom(8).hex()}"
        with _local(path):
            file = open(part, "xb", buffering=0, opener=lambda name, flags: os.open(name, flags, mode))
        try:
            with file:
                for done in range(0, size, MAX_FRAME_BYTES):
                    piece = self._read(min(size - done, MAX_FRAME_BYTES))
                    with _local(path):
                        while piece:
                            piece = piece[file.write(piece) :]
            with _local(path):
                part.replace(path)
        finally:
            part.unlink(missing_ok=True)

    def _text(self) -> str:
        halves = self._read(self._number(2)).decode(errors="surrogatepass")
        return halves.encode("utf-16-be", "surrogatepass").decode("utf-16-be")

    def _number(self, size: int) -> int:
        return int.from_bytes(self._read(size), "big")

    def _read(self, count: int) -> bytearray:
        while len(self._buffer) < count:
            self._buffer += self._tunnel.expect(DATA)
        data = self._buffer[:count]
        del self._buffer[:count]
        return data
