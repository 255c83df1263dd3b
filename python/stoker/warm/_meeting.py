"""How the supervisors agree on the next round, which is one start of the script in every rank.

The oldest worker coordinates. It needs only what the waiting supervisors tell it, so the next oldest can take over.
"""

from __future__ import annotations

import hashlib
import json
import os
import random
import socket
import threading
import time
import uuid
from dataclasses import asdict
from typing import Any

from .. import worker
from .._rendezvous import members, peers
from .._rpc import attempt
from ._messages import Action, Entry, Outcome, Plan
from ._rounds import GangState, LastRound

SAVE_AFTER_SECONDS = 3
_HOLD_SECONDS = 0.5
_WATCH_SECONDS = 5


def attempt_key() -> str:
    """Only this attempt's workers have its token, so no other user can read or replace a state."""
    token = ""
    if path := os.environ.get("STOKER_TOKEN_FILE"):
        with open(path) as file:
            token = file.read()
    return digest([token, *attempt()])


def digest(value: object) -> str:
    return hashlib.sha256(json.dumps(value).encode()).hexdigest()


def trainers(gang: worker.Gang) -> list[int]:
    """Returns the members by rank. In a move the younger worker trains, and the older one waits in case that fails."""
    by_rank = {peer.rank: peer.member for peer in peers(gang)}
    return [by_rank[rank] for rank in sorted(by_rank)]


def has_ended(address: str, port: int) -> bool:
    """Only a refused connection is certain; a slow node may answer later."""
    try:
        socket.create_connection((address, port), timeout=0.1).close()
    except OSError as failed:
        return isinstance(failed, ConnectionRefusedError)
    return False


class Membership:
    """Parses the gang file only when it has changed, because supervisors poll it."""

    def __init__(self) -> None:
        self._stamp: object = None
        self.changed()

    def changed(self) -> bool:
        status = os.stat(os.environ["STOKER_GANG_FILE"])
        if self._stamp == (stamp := (status.st_ino, status.st_mtime_ns, status.st_size)):
            return False
        self._stamp, self.gang = stamp, worker.gang()
        self.members, self.trainers, self.host = set(members(self.gang)), trainers(self.gang), peers(self.gang)[0]
        self.view = digest(sorted(self.members))
        return True


class Coordinator:
    def __init__(self, workers: int, ranks: int) -> None:
        self._workers, self._ranks = workers, ranks
        self._changed = threading.Condition()
        self._now = Membership()
        self._waiting: dict[int, Entry] = {}
        self._plans: dict[int, Plan] = {}
        self._running: list[Entry] = []
        self._ended: dict[str, int] = {}  # By round: the process that reported its end first.
        self._waits_since = self._decided_at = 0.0
        self._checksums: dict[str, tuple[int, dict[str, int]]] = {}
        self._failure = self._difference = ""

    def end(self, round: str, process: int) -> None:
        with self._changed:
            if round not in self._ended:
                self._ended[round] = process
                self._changed.notify_all()

    def watch(self, round: str, new: list[int], refused: bool) -> bool | str:
        """Returns whether a rank has failed or the new workers of a move are ready, or else where replicas differ."""
        processes = [member * self._ranks + index for member in new for index in range(self._ranks)]

        def over() -> bool | str:
            if self._difference and not refused:
                return self._difference
            return round in self._ended or bool(new) and all(process in self._waiting for process in processes)

        with self._changed:
            return self._changed.wait_for(over, _HOLD_SECONDS if new else _WATCH_SECONDS)

    def compare(self, moment: str, rank: int, step: int, checksums: dict[str, int]) -> list[str]:
        """Returns the first name whose checksum differs from that of the first rank to ask, and a message."""
        with self._changed:
            other, expected = self._checksums.setdefault(moment, (rank, checksums))
            if len(self._checksums) > 4:
                del self._checksums[next(iter(self._checksums))]
            for name in expected | checksums:
                if expected.get(name) != checksums.get(name):
                    self._difference = f"{name} differs between ranks {other} and {rank} after step {step}"
                    self._changed.notify_all()
                    return [name, self._difference]
        return []

    def join(self, **fields: Any) -> dict[str, Any]:
        entry = Entry(**fields)
        entry.refusal = entry.refusal or self._difference
        if entry.round and entry.outcome is not Outcome.DONE:
            self.end(entry.round, entry.process)
        with self._changed:
            if self._now.changed():
                self._waiting.clear()
                self._plans = {process: plan for process, plan in self._plans.items() if plan.action is Action.FINISH}
            if entry.view != self._now.view:
                return asdict(Plan(Action.WAIT, "the coordinator to see the same workers"))
            if not self._plan(entry):
                self._plans.pop(entry.process, None)
                news, self._waiting[entry.process] = self._waiting.get(entry.process) != entry, entry
                complete = len(self._waiting) == len(self._now.members) * self._ranks
                # A decision reads all entries, so not every request may cause one.
                if news and (complete or entry.saved) or time.monotonic() - self._decided_at > _HOLD_SECONDS / 2:
                    self._decided_at = time.monotonic()
                    self._plans |= (plans := self._decide(complete))
                    if plans:
                        self._changed.notify_all()
            plan = self._changed.wait_for(lambda: self._plan(entry), _HOLD_SECONDS)
        return asdict(plan or Plan(Action.WAIT, "the other workers"))

    def _plan(self, entry: Entry) -> Plan | None:
        """A plan stays until its supervisor shows that it got it, because a reply may be lost."""
        plan = self._plans.get(entry.process)
        if plan and plan.action is Action.SAVE:
            return plan if entry.saved < entry.snapshot[0] else None
        return plan if plan and (plan.action is not Action.RUN or plan.round != entry.round) else None

    def _decide(self, complete: bool) -> dict[int, Plan]:
        last = LastRound(
            [self._waiting[process] for process in sorted(self._waiting)],
            complete=complete,
            whole=complete and len(self._now.trainers) == self._workers,
            size=self._workers * self._ranks,
            view=digest(self._now.trainers),
            ended=self._ended,
        )
        self._failure = self._failure or last.failure() or self._lost_rank()
        state = last.state(failed=bool(self._failure))
        if state is GangState.FINISHED:
            return dict.fromkeys(self._waiting, Plan(Action.FINISH))
        if state is GangState.FINISHING:
            return dict.fromkeys(self._waiting, Plan(Action.FINISH)) if self._failure else {}
        save = {last.newest.process: Plan(Action.SAVE, everyone=[entry.store for entry in last.entries])}
        if state is GangState.REPLACING:
            assert last.culprit
            if last.unsaved():  # Its exit ends the attempt if no retry or no other worker is left.
                return save
            if not self._now.gang.peers:
                self._failure = "the script failed in another rank, which cannot be replaced"
            return {last.culprit.process: Plan(Action.EXIT, "its script failed" + (" again" if last.faults else ""))}
        if state is GangState.READY:
            return self._run(last.entries, last.newest, last.faults + last.had_fault())
        self._waits_since = self._waits_since or time.monotonic()
        if state is GangState.UNSAVED and self._save_is_due(last):
            return save
        if state is GangState.ENDING:
            ending = [entry for entry in last.entries if self._failure or entry.stopping]
            return {entry.process: Plan(Action.FAIL, self._failure) for entry in ending}
        return {}

    def _lost_rank(self) -> str:
        """Under `scope: gang` nobody replaces a supervisor that has ended, and `srun` lets the others run on."""
        absent = [entry for entry in self._running if entry.process not in self._waiting]
        if absent and not self._now.gang.peers and has_ended(*random.SystemRandom().choice(absent).store[2:4]):
            return "another rank has ended, and cannot be replaced"
        return ""

    def _save_is_due(self, last: LastRound) -> bool:
        if last.complete and (last.stopping or self._failure):
            return True
        return time.monotonic() - self._waits_since > (1 if last.stopping else SAVE_AFTER_SECONDS)

    def _run(self, entries: list[Entry], best: Entry, faults: int) -> dict[int, Plan]:
        name, chosen, ranks = uuid.uuid4().hex, self._now.trainers, self._ranks
        running = [self._waiting[member * ranks + index] for member in chosen for index in range(ranks)]
        sources = [entry for entry in entries if entry.snapshot[0] == best.snapshot[0]]
        stores: dict[int, list[list[Any]]] = {}
        for entry in sorted(entries, key=lambda entry: entry.began):  # A later store's record wins.
            for rank in entry.records:
                stores.setdefault(rank, []).append(entry.store)
        master, plans = [running[0].store[2], running[0].master_port], {}
        for rank, entry in enumerate(running):
            source = sources[rank % len(sources)]
            # Neighbors tend to share a node or a group, and to fail together.
            backup = running[(rank + max(1, self._workers // 2 * ranks)) % len(running)].store
            asked = [*stores.get(rank, ()), source.store]
            plan = Plan(Action.RUN, "", name, faults, master, source.snapshot, best.training, source.store)
            plan.stores, plan.backup = asked, backup
            plans[entry.process] = plan
        self._running = running
        for entry in (*running[:2], running[-1]):
            plans[entry.process].everyone = [one.store for one in running]
        self._waiting.clear()
        self._waits_since = 0
        return plans
