"""Data-parallel training that continues while workers fail, join and leave.

    training = Training(model, optimizer)
    for step in training.steps(1000):
        optimizer.zero_grad()
        loss = compute_loss(batch(step)[training.rank :: training.world_size])
        if training.backward(loss):
            optimizer.step()
"""

from __future__ import annotations

import contextlib
import math
import os
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import asdict
from functools import partial
from pathlib import Path
from typing import Any

import torch

from . import _state, worker
from ._collectives import Group, Store
from ._errors import StokerError
from ._gradients import Gradients
from ._rendezvous import POLL_SECONDS, Coordinator, Entry, Interrupted, Plan, call, members, peers

__all__ = ["Training"]

_DEFAULT_SAVE_SECONDS = 600
_KEPT_CHECKPOINTS = 3
_MAX_FAILURES = 5
_LEAVE_SECONDS = 5


class Training:
    """Takes the place of `init_process_group` and `DistributedDataParallel`.

    `objects` are the model, the optimizer and whatever else has `state_dict` and `load_state_dict`. `save_every` is the
    number of steps between checkpoints; by default Stoker's advice applies. `timeout` limits each wait, in seconds.
    """

    rank = 0
    world_size = 1
    step = -1
    """The number of finished steps, once the loop has begun."""
    loss = math.nan
    """The mean over the ranks of the last finished step's loss."""

    def __init__(self, *objects: Any, save_every: int | None = None, timeout: float = 900) -> None:
        if not timeout > 0 or save_every is not None and save_every < 1:
            raise ValueError(f"save_every and timeout: expected more than 0, found {save_every} and {timeout}")
        self._objects, self._save_every, self._timeout = objects, save_every, timeout
        self._modules = _modules(objects)
        self._parameters = list(self._modules.parameters())
        self._in_job = bool(os.environ.get("STOKER_GANG_FILE"))
        self._ranks, self._index = _ranks_of_worker(self._in_job)
        self._plan = Plan("", -1, [], None, [])
        self._group = Group(0, 1, lambda: None)
        self._version = ""
        self._total = -1
        self._applied: bool | None = False
        self._regroup, self._stop, self._asked, self._joined = True, False, False, False
        self._failures: list[list[int]] = []
        self._checkpoints: list[Path] = []
        self._saved_step = 0
        self._saved_at, self._reported_at, self._polled_at = time.monotonic(), -math.inf, -math.inf
        gang = worker.gang()
        self._process = gang.member * self._ranks + self._index
        self._leave_if_told(gang)
        self._own = next(peer for peer in peers(gang) if peer.member == gang.member)
        if self._in_job and self._index == 0 and (gang.peers or self._own == peers(gang)[0]):
            Coordinator(self._own, self._ranks)

    def steps(self, total: int, *, finish: Callable[[], object] | None = None) -> Iterator[int]:
        """Yields the step to compute, from 0 or the checkpoint. `rank` and `world_size` may change between steps.

        At the end rank 0 saves a checkpoint and calls `finish`. If it fails meanwhile, the next rank 0 does both again.
        """
        if self._total >= 0 or total < 0:
            raise ValueError("steps: expected one call for all epochs, with a total of at least 0")
        self._total = total
        while True:
            try:
                if self._regroup and not self._meet():
                    return
                if self.step < total:
                    yield from self._one_step()
                elif self._finish(finish):
                    return
            except Interrupted as reason:
                self._interrupted(reason)

    def backward(self, loss: torch.Tensor) -> bool:
        """Runs `loss.backward()` and averages the gradients. On False, change no state: the step did not count."""
        if self._applied is not None:
            raise StokerError("backward: expected one call in each step; use loss.backward() to accumulate gradients")
        if (trainable := [parameter.requires_grad for parameter in self._parameters]) != self._trainable:
            self._gradients = Gradients([p for p in self._parameters if p.requires_grad], self._group, numbers=4)
            self._trainable: list[bool] = trainable
        try:
            self._gradients.backward(loss)
            gang = worker.gang()
            if (gone := self._gone(gang, self._plan.trainers)) and gang.peers:
                raise Interrupted(f"members {gone} left")
            numbers = [loss.item(), bool(gone), self._can_admit(gang), worker.should_stop()]
            self._asked = self.rank == 0 and worker.should_save()
            losses, left, admit, stop = self._gradients.average(numbers)
        except Interrupted as reason:
            self._applied = False
            self._interrupted(reason)
            return False
        self.loss = losses / self.world_size
        self._regroup = left > 0 or admit == self.world_size
        self._stop = stop == self.world_size  # A worker that leaves alone gets the same notice.
        self._applied = True
        return True

    def _one_step(self) -> Iterator[int]:
        # A forward pass changes buffers, such as BatchNorm's statistics.
        buffers = [(name, buffer.detach().clone()) for name, buffer in self._modules.named_buffers()]
        self._applied = None
        yield self.step
        if self._applied is None:
            raise StokerError(f"step {self.step} ended without a call of training.backward(loss)")
        if not self._applied:
            self._modules.zero_grad(set_to_none=True)
            for name, before in buffers:
                self._modules.get_buffer(name).data = before
            return
        self.step, self._version = self.step + 1, self._plan.id
        self._failures.clear()
        if self.rank == 0:
            now = time.monotonic()
            due = bool(self._save_every and self.step % self._save_every == 0)
            if now - self._reported_at >= 1 or self.step == self._total:
                self._reported_at = now
                worker.progress(self.step, of=self._total, loss=self.loss)
                if not self._save_every:
                    due = now - self._saved_at >= (worker.checkpoint_interval() or _DEFAULT_SAVE_SECONDS)
            if due or self._asked:
                self._save()
        if self._stop:
            sys.exit(worker.REQUEUE)

    def _finish(self, finish: Callable[[], object] | None) -> bool:
        if self.rank == 0:
            self._save()
        deadline = time.monotonic() + self._timeout
        while True:
            gang = worker.gang()
            # A worker that is still starting would find nobody, and make the job restart.
            if self._group.any(members(gang)[-1] > self._plan.admitted or bool(self._gone(gang, self._plan.trainers))):
                self._regroup = True
                return False
            # An exit would cancel a move, and the new worker's outputs would not count.
            moving = len({peer.rank for peer in gang.peers}) < len(gang.peers)
            if not self._group.any(moving and time.monotonic() < deadline):
                break
            time.sleep(POLL_SECONDS)
        if self.rank == 0 and finish:
            finish()
        self._group.any()
        with contextlib.suppress(Interrupted):  # Only keeps this rank's exit from failing the barrier above elsewhere.
            self._group.any()
        return True

    def _can_admit(self, gang: worker.Gang) -> bool:
        """All ranks must know of the next worker, and rank 0 asks whether it is ready."""
        new = [member for member in members(gang) if member > self._plan.admitted]
        if not new or self.rank > 0:
            return bool(new)
        if time.monotonic() - self._polled_at >= 0.1:
            self._polled_at = time.monotonic()
            with contextlib.suppress(Interrupted):
                return bool(call(peers(gang)[0], partial(_watch, gang, self._polled_at + 1), "ready", member=new[0]))
        return False

    def _interrupted(self, reason: Interrupted) -> None:
        _log(f"step {max(self.step, 0)} was interrupted: {reason}")
        self._group.close()
        self._regroup = True
        self._failures.append(members(worker.gang()))
        if self._failures.count(self._failures[-1]) >= _MAX_FAILURES:
            raise StokerError(f"the same workers failed to communicate {_MAX_FAILURES} times: {reason}")

    def _meet(self) -> bool:
        """Forms the next group. Returns False if the others have finished meanwhile."""
        began = time.monotonic()
        self._trainable = []
        if not self._in_job:
            self._plan = Plan("", admitted=0, trainers=[0], source=0, receivers=[])
            self.step, self._regroup = 0, False
        while self._regroup:
            if not (host := self._await_plan()):
                return False
            self._group.close()
            plan = self._plan
            if plan.source is None:
                raise StokerError("no living worker has the training state; the job must restart from its checkpoint")
            if self._process == plan.source and self.step < 0:
                self._resume()
            if plan.receivers and self._process in (plan.source, *plan.receivers):
                self._connect(host, "state", [plan.source, *plan.receivers])
                if self._process == plan.source:
                    _state.send(self._group, self._state())
                else:
                    self._load(_state.receive(self._group))
                self._group.any()
                self._group.close()
            if self._process in plan.trainers:
                gpu = next((parameter.device for parameter in self._parameters if parameter.is_cuda), None)
                self._connect(host, "steps", plan.trainers, gpu)
                self._group.any()
                self._regroup = False
        self.rank, self.world_size = self._group.rank, self._group.size
        if not self._joined and self._index == 0:
            worker.joined()
            self._joined = True
        _log(f"rank {self.rank} of {self.world_size} in after step {self.step}, {time.monotonic() - began:.3f} s")
        return True

    def _await_plan(self) -> worker.Peer | None:
        """Returns the coordinator that made the new plan."""
        original = self._own.replaces < 0 and os.environ.get("STOKER_GENERATION", "0") == "0"
        done = self.step >= self._total
        deadline, log_at = time.monotonic() + self._timeout, time.monotonic() + 10
        awaited = ""
        while True:
            gang, last = worker.gang(), self._plan
            self._leave_if_told(gang)
            if gang.finishing:
                if done and self._process in last.trainers:
                    return None
                if self._process in last.trainers or self.step < 0 <= self._own.replaces:
                    raise StokerError("the other workers have finished, and this one lacks their result")
                sys.exit(0)
            host, view = peers(gang)[0], members(gang)
            entry = Entry(self._process, view, last.id, last.admitted, self.step, self._version, original, done)
            try:
                reply = call(host, partial(_watch, gang, time.monotonic() + 2), "join", **asdict(entry))
                if isinstance(reply, dict):
                    self._plan = Plan(**reply)
                    return host
                awaited = reply
            except Interrupted as reason:
                awaited = str(reason)
            if time.monotonic() > deadline:
                self._save_if_first(gang)
                raise StokerError(f"waited {self._timeout:g} s for {awaited}")
            if time.monotonic() > log_at:
                _log(f"waits for {awaited}")
                log_at = math.inf  # More lines would count as signs of life for retries.hangTimeout.
            time.sleep(POLL_SECONDS / 2)

    def _leave_if_told(self, gang: worker.Gang) -> None:
        if gang.member not in members(gang):
            _log(f"leaves after step {max(self.step, 0)}")
            sys.exit(0)
        stop = worker.should_stop()
        if worker.should_save():
            self._save_if_first(gang)
        if stop:
            sys.exit(worker.REQUEUE)

    def _connect(self, host: worker.Peer, name: str, processes: list[int], gpu: torch.device | None = None) -> None:
        plan, deadline, leave_by = self._plan, time.monotonic() + self._timeout, math.inf

        def check() -> None:
            nonlocal leave_by
            gang = worker.gang()
            if gone := self._gone(gang, processes):
                # Under `scope: gang` only healthy workers leave, so they may finish the step.
                leave_by = min(leave_by, time.monotonic() + _LEAVE_SECONDS)
                if gang.peers or time.monotonic() > leave_by:
                    raise Interrupted(f"members {gone} left")

        def check_store() -> None:
            if gone := self._gone(worker.gang(), [host.member * self._ranks, *processes]):
                raise Interrupted(f"members {gone} left")
            if time.monotonic() > deadline:
                raise Interrupted(f"not all ranks connected within {self._timeout:g} s")

        self._group = Group(processes.index(self._process), len(processes), check)
        self._group.connect(Store(partial(call, host, check_store, "store", plan=plan.id)), name, self._timeout, gpu)

    def _gone(self, gang: worker.Gang, processes: list[int]) -> list[int]:
        return sorted({process // self._ranks for process in processes}.difference(members(gang)))

    def _state(self) -> dict[str, Any]:
        states = [one.state_dict() for one in self._objects]
        return {"step": self.step, "version": self._version, "loss": self.loss, "objects": states}

    def _load(self, state: dict[str, Any]) -> None:
        if (found := len(state.get("objects", ()))) != len(self._objects):
            raise StokerError(f"expected the state of {len(self._objects)} objects, found {found}")
        for index, one in enumerate(self._objects):
            one.load_state_dict(state["objects"][index])
        self.step, self._version, self.loss = state["step"], state["version"], state["loss"]

    def _resume(self) -> None:
        self.step, self._version = 0, self._plan.id
        if path := worker.resume_from():
            self._load(torch.load(path, map_location="cpu", weights_only=False))  # The job wrote this file itself.
            self._saved_step = self.step
            _log(f"resumes after step {self.step}")

    def _save_if_first(self, gang: worker.Gang) -> None:
        """Without a group there is no rank 0."""
        living = set(members(gang))
        if self._process == next((p for p in self._plan.trainers if p // self._ranks in living), None):
            self._save()

    def _save(self) -> None:
        if not self._in_job or self.step <= self._saved_step:
            return
        path = worker.checkpoint_dir() / f"step-{self.step}.pt"
        partial_file = path.with_suffix(f".{self._process}.new")
        torch.save(self._state(), partial_file)
        partial_file.replace(path)
        worker.saved(self.step, path)
        self._saved_step, self._saved_at = self.step, time.monotonic()
        self._checkpoints.append(path)
        if len(self._checkpoints) > _KEPT_CHECKPOINTS:
            self._checkpoints.pop(0).unlink(missing_ok=True)


def _modules(objects: tuple[Any, ...]) -> torch.nn.ModuleList:
    modules = torch.nn.ModuleList(one for one in objects if isinstance(one, torch.nn.Module))
    parameters = set(modules.parameters())
    for one in objects:
        if not hasattr(one, "state_dict") or not hasattr(one, "load_state_dict"):
            raise TypeError(f"expected objects with state_dict and load_state_dict, found {type(one).__name__}")
        if any(not parameters.issuperset(group["params"]) for group in getattr(one, "param_groups", ())):
            raise ValueError("the optimizer has parameters of a module that was not passed to Training")
    if len(devices := {str(parameter.device) for parameter in parameters}) != 1:
        raise ValueError(f"expected a model with parameters on one device, found {sorted(devices)}")
    return modules


def _ranks_of_worker(in_job: bool) -> tuple[int, int]:
    """Returns their number and this one's index. LOCAL_RANK would count all workers of a node without real GPUs."""
    size = int(os.environ.get("WORLD_SIZE", 1))
    if "TORCHELASTIC_USE_AGENT_STORE" in os.environ and (in_job or size > 1):
        raise StokerError("torchrun restarts all ranks at each change; run the script itself, with `launcher: ranks`")
    ranks = max(1, size // int(os.environ.get("STOKER_WORLD_SIZE", size)))
    return ranks, int(os.environ.get("RANK", 0)) % ranks


def _watch(gang: worker.Gang, deadline: float) -> None:
    if worker.gang() != gang or time.monotonic() > deadline:
        raise Interrupted(f"an answer of member {members(gang)[0]}")


def _log(text: str) -> None:
    sys.stderr.write(f"pid {os.getpid()} {text}\n")
