"""The gang as `stoker.torch` needs it. A process's number is `member * ranks per worker + index in the worker`."""

from __future__ import annotations

import functools
import hashlib
import os
import threading
from collections import Counter

from . import worker


def digest(value: object) -> int:
    """Returns 40 bits, so that a sum over the ranks cannot overflow."""
    return int.from_bytes(hashlib.blake2b(repr(value).encode(), digest_size=5).digest(), "big")


class View:
    """The workers, oldest first. Under `scope: gang` the first never leaves, and only it has a port."""

    def __init__(self, gang: worker.Gang) -> None:
        plain = (worker.Peer(m, rank, gang.master_address, gang.master_port) for rank, m in enumerate(gang.members))
        self.gang = gang
        self.peers = {peer.member: peer for peer in sorted(gang.peers or plain, key=lambda peer: peer.member)}
        self.members = list(self.peers)
        self.digest = digest(self.members)
        self.moving = len({peer.rank for peer in gang.peers}) < len(gang.peers)

    @functools.cached_property
    def group_of(self) -> dict[int, list[int]]:
        """The members that started together as one `retries.group`, by rank. A move has two groups of equal ranks."""
        found = {}
        groups: dict[tuple[int, int], list[int]] = {}
        seen: Counter[int] = Counter()
        for peer in sorted(self.peers.values(), key=lambda peer: peer.rank):
            found[peer.member] = groups.setdefault((peer.rank // self.gang.group, seen[peer.rank]), [])
            found[peer.member].append(peer.member)
            seen[peer.rank] += 1
        return found

    @property
    def oldest(self) -> worker.Peer:
        return self.peers[self.members[0]]

    def trainers(self, admitted: int) -> list[int]:
        """Returns the members of whole groups, by rank. In a move the younger trains, and the older waits."""
        size = self.gang.group
        by_rank = {peer.rank: peer.member for peer in self.peers.values() if peer.member <= admitted}
        sizes = Counter(rank // size for rank in by_rank)
        return [by_rank[rank] for rank in sorted(by_rank) if sizes[rank // size] == size]


class Membership:
    """Parses the gang file only when it has changed."""

    def __init__(self) -> None:
        self._path = os.environ.get("STOKER_GANG_FILE", "")
        self._lock = threading.Lock()
        self._view = View(worker.Gang())
        self._file, self._identity = -1, (0, 0, 0)

    def view(self) -> View:
        with self._lock:
            if self._path and _identity(self._path) != self._identity:
                # While the file is open, its successors cannot get its inode.
                last, self._file = self._file, os.open(self._path, os.O_RDONLY)
                if last >= 0:
                    os.close(last)
                self._identity, self._view = _identity(self._file), View(worker.gang())
            return self._view


def _identity(file: int | str) -> tuple[int, int, int]:
    found = os.stat(file)
    return found.st_ino, found.st_mtime_ns, found.st_size
