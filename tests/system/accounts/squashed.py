"""Stands in for an NFS export with root_squash, which needs the kernel's server. usage: squashed.py EXPORT MOUNT

Each request runs with its caller's ids, and root's with those of nobody.
"""

import contextlib
import errno
import os
import re
import sys
from pathlib import Path
from typing import Any

import fusepy

EXPORT = sys.argv[1]
NOBODY = 65534
OPEN_FLAGS = os.O_ACCMODE | os.O_APPEND | os.O_TRUNC | os.O_NONBLOCK


def access(path: str, mode: int) -> None:
    if not os.access(path, mode, effective_ids=True):
        raise OSError(errno.EACCES, path)


def fields(record: object) -> dict[str, Any]:
    return {name: getattr(record, name) for name in dir(record) if name.startswith(("st_", "f_"))}


# The first argument of each is a path in the export.
REQUESTS: dict[str, Any] = {
    "access": access,
    "create": lambda path, mode: os.open(path, os.O_RDWR | os.O_CREAT, mode),
    "fsync": lambda _path, _only_data, file: os.fsync(file),
    "getattr": lambda path, file=None: fields(os.fstat(file) if file else os.lstat(path)),
    "link": lambda path, old: os.link(EXPORT + old, path, follow_symlinks=False),
    "open": lambda path, flags: os.open(path, flags & OPEN_FLAGS),
    "opendir": lambda path: os.open(path, os.O_RDONLY),
    "read": lambda _path, size, offset, file: os.pread(file, size, offset),
    "readdir": lambda _path, folder: [".", "..", *os.listdir(folder)],
    "release": lambda _path, file: os.close(file),
    "releasedir": lambda _path, folder: os.close(folder),
    "rename": lambda path, new: os.rename(path, EXPORT + new),
    "statfs": lambda _path: fields(os.statvfs(EXPORT)),
    "symlink": lambda path, target: os.symlink(target, path),
    "truncate": lambda path, size, file=None: os.truncate(file or path, size),
    "utimens": lambda path, times: os.utime(path, times, follow_symlinks=False),
    "write": lambda _path, data, offset, file: os.pwrite(file, data, offset),
    "chown": os.lchown,
} | {name: getattr(os, name) for name in ("chmod", "mkdir", "mknod", "readlink", "rmdir", "unlink")}


def groups(thread: int) -> list[int]:
    with contextlib.suppress(OSError):
        listed = re.findall(r"Groups:(.*)", Path(f"/proc/{thread}/status").read_text())[0]
        return [int(group) or NOBODY for group in listed.split()]
    return []


class Export:
    def __getattr__(self, name: str) -> Any:
        """fusepy offers the kernel the requests that it finds here."""
        return REQUESTS.get(name)

    def __call__(self, request: str, path: str, *arguments: Any) -> Any:
        user, group, thread = fusepy.fuse_get_context()
        os.setgroups(groups(thread))
        os.setegid(group or NOBODY)
        os.seteuid(user or NOBODY)
        try:
            return REQUESTS[request](f"{EXPORT}{path}", *arguments)
        finally:
            os.seteuid(0)


os.umask(0)
fusepy.FUSE(Export(), sys.argv[2], foreground=True, nothreads=True, allow_other=True, attr_timeout=0, entry_timeout=0)
