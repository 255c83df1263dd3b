"""This process's place in its worker and its `retries.group`."""

from __future__ import annotations

import contextlib
import functools
import os
import sys
import time
from datetime import timedelta
from typing import Any

import torch
import torch.distributed as dist

from . import worker
from ._errors import StokerError
from ._membership import Membership, View
from ._ranks import log, ranks_of_worker
from ._rendezvous import Coordinator
from ._rpc import POLL_SECONDS, Interrupted, call


class Process:
    def __init__(self) -> None:
        self.in_job = bool(os.environ.get("STOKER_GANG_FILE"))
        place = ranks_of_worker(self.in_job)
        self.ranks, self.index = place if self.in_job else (1, 0)
        self.view = Membership().view
        view = self.view()
        if view.gang.member not in view.peers:
            log("leaves after step 0")
            sys.exit(0)
        if worker.should_stop():
            sys.exit(worker.REQUEUE)
        self.peer = view.peers[view.gang.member]
        self.number = self.peer.member * self.ranks + self.index
        self.group_size = view.gang.group * self.ranks
        self.group_rank = self.peer.rank % view.gang.group * self.ranks + self.index
        self.group_host = view.peers[view.group_of[self.peer.member][0]]
        if self.in_job and self.index == 0 and (view.gang.peers or self.peer == view.oldest):
            self.coordinator = Coordinator(self.peer, self.ranks)

    def watch(self, view: View, deadline: float) -> None:
        """Ends a request when the membership changes."""
        if self.view() is not view or time.monotonic() > deadline:
            raise Interrupted(f"an answer of member {view.members[0]}")


_initialized: list[Process] = []


def take_process() -> Process:
    """Returns the one that `init_group` made, which has the worker's port, or a new one."""
    return _initialized.pop() if _initialized else Process()


def init_group(device_type: str, *, timeout: float = 900) -> Any:
    """Starts the default process group over this `retries.group`, and returns its `DeviceMesh`."""
    if device_type not in ("cpu", "cuda") or not timeout > 0:
        raise ValueError(
            f"init_group: expected 'cpu' or 'cuda' and a timeout above 0, found {device_type!r}, {timeout}"
        )
    try:
        from torch.distributed.device_mesh import init_device_mesh
        from torch.distributed.tensor import DTensor  # noqa: F401
    except ImportError:
        raise StokerError(f"init_group: expected a PyTorch with DTensor, found {torch.__version__}") from None
    own, limit = Process(), timedelta(seconds=timeout)
    _initialized.append(own)
    if own.in_job and not own.view().gang.peers:
        raise StokerError("init_group: expected `retries: {scope: worker, group: N}`, with N workers for one replica")
    if own.group_size == 1:
        store = dist.HashStore()
    elif own.group_rank == 0:
        store = dist.TCPStore(own.peer.address, 0, is_master=True, timeout=limit, wait_for_workers=False)
        own.coordinator.group_port = store.port
    else:
        store = dist.TCPStore(own.group_host.address, _group_port(own, timeout), timeout=limit)
    if device_type == "cuda":
        torch.cuda.set_device(own.index)
    backend = "nccl" if device_type == "cuda" else "gloo"
    dist.init_process_group(backend, store=store, rank=own.group_rank, world_size=own.group_size, timeout=limit)
    return init_device_mesh(device_type, (own.group_size,))


def _group_port(own: Process, timeout: float) -> int:
    deadline = time.monotonic() + timeout
    while time.monotonic() < deadline:
        with contextlib.suppress(Interrupted):
            if port := call(own.group_host, functools.partial(own.watch, own.view(), deadline), "group_port"):
                return int(port)
        time.sleep(POLL_SECONDS)
    raise StokerError(f"waited {timeout:g} s for member {own.group_host.member} to call init_group")
