"""The process that has done the imports, forks the script for each round, and outlives it. It never touches a GPU."""

from __future__ import annotations

import contextlib
import math
import os
import signal
import socket
import sys
import time
from collections.abc import Callable
from dataclasses import asdict, replace
from functools import partial
from pathlib import Path
from typing import Any, NoReturn

from .. import _hang, worker
from .._errors import StokerError
from .._ranks import log, ranks_of_worker
from .._rendezvous import peers
from .._rpc import POLL_SECONDS, Interrupted, Server, call
from . import _checkpoints
from ._child import CONTINUE, EXIT, REFUSE, SAVE, Child
from ._link import SupervisorLink
from ._meeting import Coordinator, Membership, attempt_key, digest, has_ended
from ._messages import Action, Entry, Outcome, Plan
from ._rank import Rank
from ._rounds import SupervisorState, supervisor_state
from ._script import Script, fork
from ._store import Store, deadline

_DEFAULT_SAVE_SECONDS = 600
_STALL_SECONDS = 40
_NOTICE_SECONDS = 0.1
_LINGER_SECONDS = 1


class Supervisor:
    def __init__(self, script: Script) -> None:
        self._script, self._key, self._now = script, attempt_key(), Membership()
        gang, (ranks, self._index) = self._now.gang, ranks_of_worker()
        self._workers = int(os.environ.get("STOKER_WORLD_SIZE", 1))
        own = next((peer for peer in peers(gang) if peer.member == gang.member), None) or sys.exit(0)
        if gang.peers and gang.min_workers != self._workers:
            raise StokerError(
                "elastic: frameworks count batches, so the size must stay; remove it, or use stoker.torch"
            )
        self._rank = own.rank * ranks + self._index
        self._store = Store(own if gang.peers else _with_own_address(own), self._key, self._workers * ranks)
        self._sockets = [self._store.server.listener]
        if self._index == 0 and (gang.peers or own == self._now.host):
            coordinator = Coordinator(self._workers, ranks)
            handlers = {name: getattr(coordinator, name) for name in ("join", "watch", "end", "compare")}
            self._sockets.append(Server(own.address, own.port, self._key, handlers).listener)
        self._entry = Entry(own.member * ranks + self._index, self._store.peer, needs_state=own.replaces >= 0)
        if path := worker.resume_from():
            self._restore(path, joins_others=own.replaces >= 0 and len(self._now.members) > 1)
        self._child: Child | None = None
        self._everyone: list[list[Any]] = []
        self._saved_at, self._noticed_at = time.monotonic(), 0.0
        self._signals: list[int] = []
        for number in (signal.SIGTERM, signal.SIGABRT, signal.SIGUSR1):
            signal.signal(number, lambda number, _: self._signals.append(number))

    def _restore(self, reported: Path, joins_others: bool) -> None:
        """A replacement gets the state from the others, who may have continued from the framework's."""
        if _checkpoints.is_checkpoint(reported):
            os.environ["STOKER_RESUME_FROM"] = ""
        if not joins_others and (checkpoint := _checkpoints.newest(reported)):
            self._store.restore(checkpoint)
            self._entry.saved, self._entry.training = self._store.snapshots.newest()[0], checkpoint.training

    def run(self) -> Rank:
        """Returns only in a child, so that the script ends as it would in an interpreter of its own."""
        entry = self._entry
        while True:
            with _reserved_port() as reserved:
                entry.master_port = reserved.getsockname()[1]
                plan = self._meet()
                if not self._enter_round(plan):
                    entry.outcome = Outcome.FAILED
                    continue
                records = self._store.records(plan.stores, entry.began, self._rank) if entry.began else {}
                here, there = socket.socketpair()
                if not (pid := fork()):
                    for inherited in (here, *self._sockets):
                        inherited.close()
                    return Rank(self._script, SupervisorLink(plan, self._rank, records, there), self._index)
                there.close()
                self._child = Child(pid, here)
                with contextlib.closing(self._child):
                    self._watch(plan, self._child)
                    entry.outcome = self._end(self._child)

    def _call(self, name: str, check: Callable[[], None], **arguments: Any) -> Any:
        return call(self._now.host, check, name, self._key, **arguments)

    def _meet(self) -> Plan:
        """Returns the plan of the next round, or ends this process."""
        entry, answered_at, log_at = self._entry, time.monotonic(), time.monotonic() + 10
        while True:
            self._poll()
            self._exit_if_finished()
            self._update_entry()
            try:
                plan = Plan(**self._call("join", self._unchanged(deadline(1)), **asdict(entry)))
                answered_at = time.monotonic()
            except Interrupted as reason:
                plan = Plan(Action.WAIT, str(reason))
                self._end_without_coordinator()
            state = supervisor_state(entry, plan, coordinator_silent=time.monotonic() - answered_at > 1)
            if state is SupervisorState.STARTING:
                return plan
            if state is SupervisorState.SAVING:
                self._save_waiting(plan)
            elif state is SupervisorState.FINISHED:
                self._exit(0)
            elif state is SupervisorState.REQUEUING:
                self._exit(worker.REQUEUE)
            elif state is SupervisorState.FAILED:
                consequence = "; the job restarts from its checkpoint" if plan.action is Action.FAIL else ""
                self._fail(plan.reason + consequence)
            if time.monotonic() > log_at and entry.outcome is not Outcome.DONE:
                log(f"waits for {plan.reason}")
                log_at = math.inf  # More lines would count as signs of life for retries.hangTimeout.
            time.sleep(POLL_SECONDS / 2)

    def _end_without_coordinator(self) -> None:
        """Under `scope: gang` no other worker takes its place."""
        if self._entry.round and not self._now.gang.peers and has_ended(self._now.host.address, self._now.host.port):
            if self._entry.outcome is Outcome.DONE:
                self._exit(0)
            self._save_last()
            if self._entry.stopping:
                self._exit(worker.REQUEUE)
            self._fail("the first rank has ended, and cannot be replaced; the job restarts from its checkpoint")

    def _save_last(self) -> None:
        """Saves without a plan, because the attempt ends. The other ranks stay a moment, for their generators."""
        snapshot = self._store.snapshots.newest()
        if snapshot[0] > self._entry.saved and not self._entry.refusal:
            if self._everyone:
                self._start_save(snapshot, self._store.records(self._everyone, snapshot[0]))
                self._store.await_save()
            time.sleep(_LINGER_SECONDS)

    def _exit_if_finished(self) -> None:
        if self._entry.outcome is Outcome.DONE and (self._entry.refusal or self._now.gang.finishing):
            self._exit(0)
        if self._now.gang.finishing:
            self._fail("the other workers have finished")

    def _update_entry(self) -> None:
        entry = self._entry
        if len(self._now.trainers) > self._workers:
            entry.refusal = "the job has grown; remove `elastic`, or use stoker.torch"
        self._trainers: list[int] = self._now.trainers  # A plan is for the view of its request.
        entry.view, entry.snapshot = self._now.view, self._store.snapshots.newest()
        entry.records, entry.stopping = self._store.ranks(), worker.should_stop()

    def _save_waiting(self, plan: Plan) -> None:
        snapshot = self._entry.snapshot
        worker.should_save()
        self._start_save(snapshot, self._store.records(plan.everyone, snapshot[0]))
        self._store.await_save()
        self._entry.saved, self._saved_at = snapshot[0], time.monotonic()

    def _enter_round(self, plan: Plan) -> bool:
        """Returns whether this rank got the snapshot that the round begins with."""
        entry = self._entry
        first, entry.round, entry.round_view = not entry.round, plan.round, digest(self._trainers)
        entry.began, entry.faults, self._everyone = plan.snapshot[0], plan.faults, plan.everyone
        entry.needs_state = bool(entry.began or worker.resume_from())
        entry.training, entry.saved = plan.training, entry.saved if entry.began else 0
        self._store.forget_after(entry.began)
        try:
            self._store.fetch(plan.source, plan.snapshot, partial(self._check_members, plan))
        except Interrupted as reason:
            log(f"did not get the state: {reason}")
            return False
        if first and self._index == 0:
            worker.joined()
        return True

    def _watch(self, plan: Plan, child: Child) -> None:
        """Returns when the round is over for this rank."""
        self._asked = False

        def check() -> None:
            if child.poll() | self._poll() | self._notices(plan, child):
                raise Interrupted("there is news")

        while child.code is None and "failed" not in child.reports and self._now.members.issuperset(self._trainers):
            if self._entry.stopping:
                return
            if child.reports.pop("marked", None):
                self._store.snapshots.discard(self._entry.began)
            new = [] if "refusal" in child.reports else sorted(set(self._now.trainers).difference(self._trainers))
            try:
                check()
                over = self._call("watch", check, round=plan.round, new=new, refused="refusal" in child.reports)
                if over is True:
                    return
                if over:
                    child.reports["refusal"] = over
                    child.tell(REFUSE)
            except Interrupted:
                child.poll(POLL_SECONDS / 4)

    def _notices(self, plan: Plan, child: Child) -> bool:
        """Answers Stoker's requests, and returns whether the job is being stopped."""
        if "paused" in child.reports:
            self._save_running(plan, child)
        if time.monotonic() - self._noticed_at < _NOTICE_SECONDS:
            return False
        self._noticed_at = time.monotonic()
        if "refusal" in child.reports:
            return False  # The script may save by itself.
        self._entry.stopping = worker.should_stop()
        busy = self._asked or self._entry.stopping or self._store.is_saving()
        if self._rank == 0 and "trained" in child.reports and not busy:
            interval = worker.checkpoint_interval() or _DEFAULT_SAVE_SECONDS
            if worker.should_save() or time.monotonic() - self._saved_at > interval:
                self._asked = True
                child.tell(SAVE)
        return self._entry.stopping

    def _save_running(self, plan: Plan, child: Child) -> None:
        problem, snapshot = child.reports.pop("paused"), self._store.snapshots.newest()
        self._keep_records(child)
        records = {} if problem else self._store.records(plan.everyone, snapshot[0])
        child.tell(CONTINUE)
        self._asked, self._saved_at = False, time.monotonic()
        if problem:
            worker.refuse(problem)
            return
        self._store.snapshots.discard(snapshot[0] - 1)
        self._start_save(snapshot, records)

    def _start_save(self, snapshot: list[int], records: dict[str, str]) -> None:
        self._store.start_save(snapshot, records, self._entry.training)

    def _end(self, child: Child) -> Outcome:
        """Lets the child write its state, and returns how its script ended."""
        child.poll()
        failed, died = "failed" in child.reports, child.code is not None
        if failed:
            with contextlib.suppress(Interrupted):
                self._call("end", self._unchanged(deadline(2)), round=self._entry.round, process=self._entry.process)
        child.tell(EXIT)
        written, stalls_at = -1, math.inf
        while child.code is None and time.monotonic() < stalls_at:
            if written != (written := self._store.snapshots.written_bytes()):
                stalls_at = time.monotonic() + _STALL_SECONDS
            time.sleep(POLL_SECONDS / 4)
            child.poll()
            self._poll()
        child.kill()
        _hang.withdraw(self._index)
        self._keep_records(child)
        self._entry.needs_state |= "trained" in child.reports
        self._entry.refusal = child.reports.get("refusal", "")
        self._store.await_save()
        self._discard_outdated_snapshot()
        if not died or failed:
            return Outcome.FAILED if failed else Outcome.STOPPED
        # Gloo's threads may abort an interpreter that is exiting.
        if not child.code or "done" in child.reports and child.code == -signal.SIGABRT:
            return Outcome.DONE
        if child.code > 0:
            self._exit(child.code)
        log(f"the script of rank {self._rank} was ended by signal {-child.code}")
        return Outcome.KILLED

    def _discard_outdated_snapshot(self) -> None:
        """A killed rank has written none, so the framework may have a newer state. The next round can take that."""
        serial, step, _ = self._store.snapshots.newest()
        if state := _checkpoints.saved_after(step, self._entry.training):
            self._store.snapshots.discard(serial)
            self._entry.needs_state = bool(state.problem()) or _checkpoints.is_of_script(worker.resume_from())

    def _keep_records(self, child: Child) -> None:
        self._entry.training = child.reports.get("training", self._entry.training)
        for serial, record in child.reports.pop("records", {}).items():
            self._store.keep(self._rank, int(serial), bytes.fromhex(record))

    def _poll(self) -> bool:
        """Handles signals and this worker's removal. Returns whether the membership has changed."""
        changed, child = self._now.changed(), self._child
        if self._now.gang.member not in self._now.members:
            # A hung rank gets ABRT for its stack just after its removal.
            until = time.monotonic() + (1 if child and child.code is None else 0)
            while not self._signals and time.monotonic() < until:
                time.sleep(POLL_SECONDS)
            if signal.SIGABRT not in self._signals:
                self._exit(0)
        while self._signals:
            self._forward(self._signals.pop(0), child if child and child.code is None else None)
        return changed

    def _forward(self, number: int, child: Child | None) -> None:
        """A script that cannot be rescued answers Stoker's signals as it would without a supervisor."""
        refused = child and "refusal" in child.reports
        if number == signal.SIGUSR1:
            if child and refused and child.handles(number):
                child.signal(number)
            elif refused and worker.should_stop():
                self._exit(worker.REQUEUE)
            return
        if number == signal.SIGTERM and not refused:
            self._save_before_term(child)
        if child:
            child.signal(number)
            child.signal(signal.SIGCONT)
            until = time.monotonic() + (math.inf if refused else 2)
            while child.code is None and "failed" not in child.reports and time.monotonic() < until:
                time.sleep(POLL_SECONDS)
                child.poll()
        self._exit(128 + number)

    def _save_before_term(self, child: Child | None) -> None:
        """`TERM` is also how a rank learns that another has failed the attempt."""
        if child and "trained" in child.reports:
            if not self._asked:
                child.tell(SAVE)
            while child.code is None and "paused" not in child.reports:
                child.poll(POLL_SECONDS)
            self._keep_records(child)
            self._discard_outdated_snapshot()
        self._save_last()

    def _unchanged(self, also: Callable[[], None]) -> Callable[[], None]:
        def check() -> None:
            also()
            if self._poll():
                raise Interrupted("the new membership")

        return check

    def _check_members(self, plan: Plan) -> None:
        self._poll()
        if gone := {*self._trainers, plan.source[0]} - self._now.members:
            raise Interrupted(f"members {sorted(gone)} left")

    def _fail(self, reason: str) -> NoReturn:
        """The traceback comes last, because the agent finds the cause of a failure at the end of the log."""
        log(reason)
        code = self._child.code if self._child and self._entry.outcome is Outcome.KILLED else None
        reports = self._child.reports if self._child else {}
        sys.stderr.write(reports.get("failed", ""))
        self._exit(128 - code if code else reports.get("code", 1))

    def _exit(self, code: int) -> NoReturn:
        if self._child:
            self._child.kill()
        self._store.await_save()
        if not code and self._entry.outcome is Outcome.DONE and self._entry.training and self._index == 0:
            _checkpoints.remove_outdated()
        if self._now.host.member == self._now.gang.member:
            time.sleep(0.2)  # The coordinator's last replies are still being sent.
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(code)  # Finalizing the imports would only delay a replacement.


def _reserved_port() -> socket.socket:
    """Binds without listening, so that the store of `init_process_group` can take the port, and no connection can."""
    reserved = socket.socket()
    reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reserved.bind(("", 0))
    return reserved


def _with_own_address(peer: worker.Peer) -> worker.Peer:
    """Under `scope: gang` the gang file has only the first worker's address."""
    family, _, _, _, address = socket.getaddrinfo(peer.address, peer.port, type=socket.SOCK_DGRAM)[0]
    with socket.socket(family, socket.SOCK_DGRAM) as route:
        route.connect(address)
        return replace(peer, address=route.getsockname()[0])
