"""What differs on macOS and Windows. Names and paths follow the CLI's `NodePaths` and `LocalNames`."""

from __future__ import annotations

import errno
import os
import re
import sys
import tempfile
import time
import unicodedata
from contextlib import suppress
from pathlib import Path, PurePath

WINDOWS = sys.platform == "win32"
_ILLEGAL_ON_WINDOWS = re.compile(
    r'[<>:"|?*\\\x00-\x1f]|[. ]\Z|^(?=(?:CON|PRN|AUX|NUL|CONIN\$|CONOUT\$|(?:COM|LPT)[0-9¹²³]) *(?:\..*)?\Z).',
    re.I | re.S,
)


def lock(descriptor: int) -> None:
    """Waits for a lock that excludes the CLI's. Closing the file releases it."""
    if sys.platform == "win32":
        import msvcrt

        while True:
            try:
                return msvcrt.locking(descriptor, msvcrt.LK_LOCK, 1)
            except OSError as failed:
                if failed.errno != errno.EDEADLOCK:  # Each call gives up after 10 s.
                    raise
    else:
        with suppress(ImportError):  # Some builds of Python have no file locks.
            import fcntl

            fcntl.lockf(descriptor, fcntl.LOCK_EX)


def node_path(local: PurePath) -> str:
    """An absolute path stays absolute on Linux, as in /C:/Users."""
    text = local.as_posix()
    return "/" + text if local.is_absolute() and not text.startswith("/") else text


def with_slashes(path: str) -> str:
    return path.replace("\\", "/") if WINDOWS else path


def local_name(name: str) -> str:
    return _ILLEGAL_ON_WINDOWS.sub(lambda found: f"%{ord(found[0]):02X}", name) if WINDOWS else name


class LocalNames:
    """Gives each file of a download a name that this file system allows, and that replaces no earlier one."""

    def __init__(self) -> None:
        self._taken: set[tuple[Path, str]] = set()
        self._collisions = 0

    def choose(self, folder: Path, name: str) -> str:
        chosen = legal = local_name(name)
        while (folder, _fold(chosen)) in self._taken and _ignores_case(folder):
            self._collisions += 1
            chosen = f"{legal}~{self._collisions}"
        self._taken.add((folder, _fold(chosen)))
        return chosen


def _fold(name: str) -> str:
    return unicodedata.normalize("NFD", name).upper()


def _ignores_case(folder: Path) -> bool:
    with tempfile.TemporaryDirectory(dir=folder, prefix=".stoker-") as probe:
        return (folder / Path(probe).name.upper()).exists()


def time_zone() -> str:
    """Returns this machine's zone by its name, or by its offset if that never changes; empty if neither is known."""
    source = os.environ.get("TZ", "/etc/localtime").removeprefix(":")
    name = os.path.realpath(source).partition("zoneinfo/")[2] if source.startswith("/") else source
    if re.fullmatch(r"[A-Za-z]+(/[\w+-]+)+", name):
        return name.removeprefix("posix/").removeprefix("right/")
    return "" if time.daylight else time.strftime("%z")
