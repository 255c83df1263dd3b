"""How the ranks of `stoker.torch` agree on who trains next, and who has the newest state.

The oldest worker coordinates. It needs only what the waiting ranks tell it, so the next oldest can take over at any
time. Workers are admitted in the order of their member numbers: the coordinator is never one that is still starting
while others train. PyTorch's TCPStore is not used, because a call to a frozen host cannot be interrupted.
"""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import socket
import threading
import uuid
from collections import Counter
from collections.abc import Callable
from dataclasses import asdict, dataclass
from typing import Any

from . import worker
from ._errors import StokerError

POLL_SECONDS = 0.02
_HOLD_SECONDS = 0.5
_MAX_REQUEST_BYTES = 1 << 22


class Interrupted(Exception):
    """The ranks must meet again."""


@dataclass(frozen=True)
class Entry:
    """A waiting process. Its number is `member * ranks per worker + index in the worker`."""

    process: int
    members: list[int]  # Its view of the membership.
    last_plan: str
    admitted: int  # The youngest member of its last plan.
    step: int  # -1 without a state.
    version: str  # The plan under which that step was applied. Equal steps and versions mean equal states.
    original: bool  # It started with the attempt, so it may load the attempt's checkpoint.
    done: bool


@dataclass(frozen=True)
class Plan:
    """The processes that train, by rank, after `source` has sent its state to `receivers`."""

    id: str
    admitted: int
    trainers: list[int]
    source: int | None
    receivers: list[int]


def peers(gang: worker.Gang) -> list[worker.Peer]:
    """Returns the workers, oldest first. Under `scope: gang` the first never leaves, and only it has a port."""
    plain = (worker.Peer(m, rank, gang.master_address, gang.master_port) for rank, m in enumerate(gang.members))
    return sorted(gang.peers or plain, key=lambda peer: peer.member)


def members(gang: worker.Gang) -> list[int]:
    return [peer.member for peer in peers(gang)]


def ready(gang: worker.Gang, ranks: int, waiting: dict[int, Entry]) -> set[int]:
    """Returns the members whose processes all wait, and see this membership."""
    view = members(gang)
    counts = Counter(entry.process // ranks for entry in waiting.values() if entry.members == view)
    return {member for member in view if counts[member] == ranks}


def decide(gang: worker.Gang, ranks: int, waiting: dict[int, Entry]) -> Plan | str:
    """Returns the next plan, or what it waits for."""
    present = ready(gang, ranks, waiting)
    absent = [member for member in members(gang) if member not in present]
    admitted = list(itertools.takewhile(lambda peer: peer.member in present, peers(gang)))
    entries = [waiting[peer.member * ranks + index] for peer in admitted for index in range(ranks)]
    has_state = any(entry.step >= 0 for entry in entries)
    # In a move the younger worker of a rank trains, and the older one keeps waiting in case that fails.
    by_rank = {peer.rank: peer.member for peer in admitted}
    sizes = Counter(rank // gang.group for rank in by_rank)
    chosen = [by_rank[rank] for rank in sorted(by_rank) if sizes[rank // gang.group] == gang.group]
    too_few = len(chosen) < gang.min_workers
    if absent and (too_few or not has_state or any(e.done or e.admitted >= absent[0] for e in entries)):
        return f"members {absent}"
    best = max(entries, key=lambda entry: (entry.step, entry.original))
    if not has_state and not best.original:
        return Plan(uuid.uuid4().hex, admitted[-1].member, [], None, [])
    if too_few:
        return f"{gang.min_workers} workers; the gang has {len(chosen)}"
    trainers = [member * ranks + index for member in chosen for index in range(ranks)]
    current = {e.process for e in entries if has_state and (e.step, e.version) == (best.step, best.version)}
    receivers = [process for process in trainers if process != best.process and process not in current]
    return Plan(uuid.uuid4().hex, admitted[-1].member, trainers, best.process, receivers)


def _attempt() -> list[str]:
    return [os.environ.get(name, "") for name in ("STOKER_JOB_ID", "STOKER_EPOCH")]


class Coordinator:
    """Answers one line of JSON on each connection, until the process ends."""

    def __init__(self, own: worker.Peer, ranks: int) -> None:
        self._ranks = ranks
        self._changed = threading.Condition()
        self._waiting: dict[int, Entry] = {}
        self._plan = Plan("", -1, [], None, [])
        self._planned: set[int] = set()
        self._values: dict[str, str] = {}
        host = own.address if own.address.startswith("127.") else ""
        both = not host and socket.has_dualstack_ipv6()
        family = socket.AF_INET6 if both else socket.AF_INET
        try:
            self._listener = socket.create_server((host, own.port), family=family, backlog=4096, dualstack_ipv6=both)
        except OSError as failed:
            raise StokerError(f"port {own.port}: {failed}; use one Training, and no init_process_group") from None
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        while True:
            with contextlib.suppress(ConnectionError):
                threading.Thread(target=self._serve, args=self._listener.accept()[:1], daemon=True).start()

    def _serve(self, connection: socket.socket) -> None:
        calls: dict[str, Callable[..., Any]] = {"join": self._join, "ready": self._ready, "store": self._store}
        with connection, connection.makefile("rb") as lines:
            with contextlib.suppress(OSError, ValueError, TypeError, KeyError):
                connection.settimeout(60)
                attempt, name, arguments = json.loads(lines.readline(_MAX_REQUEST_BYTES))
                if attempt == _attempt():
                    with self._changed:
                        reply = json.dumps(calls[name](**arguments))
                    connection.sendall(reply.encode() + b"\n")

    def _join(self, **fields: Any) -> dict[str, Any] | str:
        entry, gang = Entry(**fields), worker.gang()

        def planned() -> bool:
            return entry.process in self._planned and entry.last_plan != self._plan.id

        if entry.members != members(gang) or entry.process // self._ranks not in entry.members:
            return f"the coordinator's membership {members(gang)} to equal {entry.members}"
        if not planned():
            self._waiting[entry.process] = entry
            decision = decide(gang, self._ranks, self._waiting)
            if isinstance(decision, Plan):
                self._plan, self._values = decision, {}
                self._planned = {p for p in self._waiting if p // self._ranks <= decision.admitted}
                self._waiting = {p: e for p, e in self._waiting.items() if p not in self._planned}
                self._changed.notify_all()
            elif not self._changed.wait_for(planned, _HOLD_SECONDS):
                return decision
        return asdict(self._plan)

    def _ready(self, member: int) -> bool:
        return member in ready(worker.gang(), self._ranks, self._waiting)

    def _store(self, plan: str, put: dict[str, str], wait: list[str]) -> dict[str, str] | None:
        """Returns all values, which saves a request for each rank; None once a trainer has given the plan up."""
        if plan == self._plan.id:
            if put:
                self._values.update(put)
                self._changed.notify_all()
            values = self._values
            if self._changed.wait_for(lambda: all(key in values for key in wait), _HOLD_SECONDS):
                return values
        return {} if plan == self._plan.id and self._waiting.keys().isdisjoint(self._plan.trainers) else None


def call(host: worker.Peer, check: Callable[[], None], name: str, **arguments: Any) -> Any:
    """Asks a coordinator. `check` is called while it does not answer, and ends the wait by raising."""
    try:
        with socket.create_connection((host.address, host.port), timeout=2) as connection:
            # With a wide ip_local_port_range this end may get a worker's port, even the one that is called.
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            if connection.getsockname() == connection.getpeername():
                raise ConnectionError("nobody listens")
            connection.sendall(json.dumps([_attempt(), name, arguments]).encode() + b"\n")
            connection.settimeout(POLL_SECONDS)
            reply = bytearray()
            while not reply.endswith(b"\n"):
                try:
                    if not (data := connection.recv(1 << 16)):
                        raise ConnectionError("connection closed")
                    reply += data
                except socket.timeout:  # noqa: UP041 (not TimeoutError in Python 3.9)
                    check()
            return json.loads(reply)
    except (OSError, ValueError) as failed:
        raise Interrupted(f"member {host.member} at {host.address}:{host.port} ({failed})") from None
