"""Process groups that can be left at any time, also while a peer is frozen."""

from __future__ import annotations

import contextlib
import os
import threading
import time
from collections.abc import Callable
from concurrent import futures
from datetime import timedelta
from typing import Any

import torch
import torch.distributed as dist

from ._errors import StokerError
from ._rendezvous import POLL_SECONDS, Interrupted

# Gloo cannot abort: its destructor waits for running collectives. So a group stays here until they have ended.
_groups: list[Group] = []
# A thread that never ends holds the list, so that Python runs no such destructor at exit either.
threading.Thread(target=lambda _: threading.Event().wait(), args=(_groups,), daemon=True).start()


class Store(dist.Store):  # type: ignore[misc, unused-ignore]
    """Lets the ranks exchange their addresses through the coordinator."""

    def __init__(self, request: Callable[..., dict[str, str] | None]) -> None:
        super().__init__()
        self._request = request
        self._values: dict[str, str] = {}

    def set(self, key: str, value: bytes) -> None:
        self._exchange({key: bytes(value).hex()}, [])

    def get(self, key: str) -> bytes:
        self.wait([key])
        return bytes.fromhex(self._values[key])

    def wait(self, keys: list[str], _timeout: timedelta | None = None) -> None:
        while not self.check(keys):
            self._exchange({}, keys)

    def check(self, keys: list[str]) -> bool:
        return all(key in self._values for key in keys)

    def _exchange(self, put: dict[str, str], wait: list[str]) -> None:
        if (values := self._request(put=put, wait=wait)) is None:
            raise Interrupted("another rank could not connect")
        self._values.update(values)


class Group:
    """Gloo for tensors on the CPU, and NCCL for those on a GPU. Every wait calls `check`, which may raise."""

    def __init__(self, rank: int, size: int, check: Callable[[], None]) -> None:
        self.rank, self.size, self._check = rank, size, check
        self._gloo: Any = None
        self._nccl: Any = None
        self._running: list[tuple[Any, bool]] = []
        self._ended: list[tuple[Any, bool]] = []
        self._failure = ""
        self._closed = threading.Event()
        self._connecting: futures.Future[None] = futures.Future()

    def connect(self, store: Store, name: str, timeout: float, gpu: torch.device | None = None) -> None:
        if self.size == 1:
            return
        if gpu and not hasattr(getattr(dist, "ProcessGroupNCCL", None), "abort"):
            raise StokerError(f"expected a PyTorch with ProcessGroupNCCL.abort, found {torch.__version__}")
        self._store = store  # PyTorch does not keep the Python object alive.
        _groups.append(self)
        arguments = dist.PrefixStore(name, store), timedelta(seconds=timeout), gpu
        threading.Thread(target=self._connect, args=arguments, daemon=True).start()
        while not futures.wait([self._connecting], POLL_SECONDS).done:
            self._check()
        self.wait()

    def _connect(self, store: Any, timeout: timedelta, gpu: torch.device | None) -> None:
        try:
            self._gloo = dist.ProcessGroupGloo(store, self.rank, self.size, timeout)
            if gpu:
                # Otherwise PyTorch's watchdog ends this process when a peer fails.
                os.environ["TORCH_NCCL_ASYNC_ERROR_HANDLING"] = "0"
                options = dist.ProcessGroupNCCL.Options()
                options.config.blocking = 0  # A blocking communicator cannot be aborted while it connects.
                torch.cuda.set_device(gpu)
                self._nccl = dist.ProcessGroupNCCL(dist.PrefixStore("nccl", store), self.rank, self.size, options)
                threading.Thread(target=self._abort_nccl, args=(self._nccl,), daemon=True).start()
        except Exception as failed:
            self._failure = f"no connection: {failed}"
        self._connecting.set_result(None)

    def _abort_nccl(self, nccl: Any) -> None:
        """Runs in a thread, because the main one may be inside a CUDA call that waits for the collective."""
        try:
            while not self._closed.wait(POLL_SECONDS):
                self._check()
        except Interrupted as reason:
            self._failure = str(reason)
        nccl.abort()

    def start_sum(self, tensor: torch.Tensor) -> None:
        """If `wait` fails, the tensor may still be written later, so it must not be used again."""
        if self.size > 1 and not self._failure:
            try:
                work = (self._nccl if tensor.is_cuda else self._gloo).allreduce([tensor])
                self._running.append((work, tensor.is_cuda))
            except (RuntimeError, Interrupted) as failed:
                self._failure = str(failed)

    def any(self, vote: bool = False) -> bool:
        """Waits for all ranks, and returns whether one of them passed True."""
        votes = torch.tensor([int(vote)], device="cpu")
        self.start_sum(votes)
        self.wait()
        return bool(votes)

    def broadcast(self, tensor: torch.Tensor) -> torch.Tensor:
        self._running.append((self._gloo.broadcast(tensor, 0), False))
        self.wait()
        return tensor

    def wait(self) -> None:
        try:
            for work, on_gpu in self._running:
                while not self._failure and not _completes(work, on_gpu):
                    self._check()
                if not self._failure:
                    work.wait()
        except RuntimeError as failed:
            self._failure = str(failed)
        if self._failure:
            raise Interrupted(self._failure.splitlines()[0])
        # Kept, because a Gloo thread that frees a tensor while Python exits aborts the process.
        self._ended, self._running = self._running, []

    def close(self) -> None:
        """Also frees the groups that were closed earlier, if their collectives have ended by now."""
        self._closed.set()
        for group in list(_groups):
            if group._closed.is_set() and group._connecting.done():
                if all(on_gpu or work.is_completed() for work, on_gpu in group._running):
                    group._gloo = None
                    group._running, group._ended = [], []
                    _groups.remove(group)


def _completes(work: Any, on_gpu: bool) -> bool:
    if on_gpu:  # A timed wait would abort NCCL's communicator.
        deadline = time.monotonic() + POLL_SECONDS
        while not work.is_completed() and time.monotonic() < deadline:
            time.sleep(0)
    else:
        with contextlib.suppress(RuntimeError):
            work.wait(timedelta(seconds=POLL_SECONDS))
    return bool(work.is_completed())
