"""The checkpoints of `stoker.torch`: one file, or one for each shard."""

from __future__ import annotations

import io
import pickle
import re
import time
from concurrent import futures
from pathlib import Path
from typing import Any

import torch

from . import _hang, worker
from ._errors import StokerError
from ._objects import Objects
from ._process import Process
from ._ranks import log
from ._shards import Replica, local

BACKGROUND_BYTES = 4 << 20  # Smaller models are written at once.
_KEPT = 3
_PART = re.compile(r"(?:\.shard-\d+-of-(\d+))?\.pt$")


class Checkpoints:
    def __init__(self, process: Process, objects: Objects, replica: Replica) -> None:
        self._process, self._objects, self._replica = process, objects, replica
        self._ending = f".shard-{replica.rank}-of-{replica.size}.pt" if replica.size > 1 else ".pt"
        self._paths: list[Path] = []
        self._step, self.saved_at = 0, time.monotonic()
        self._writer = futures.ThreadPoolExecutor(1)  # Python waits for it at exit.
        self._writing: futures.Future[None] | None = None

    def resume(self) -> None:
        if not (path := worker.resume_from()):
            return
        part = _PART.search(path.name)
        if (shards := int(part and part[1] or 1)) != self._replica.size:
            raise StokerError(f"{path}: expected {self._replica.size} shards, found {shards}; keep the group's size")
        with _hang.phase("load"):
            own = path.with_name(_PART.sub(self._ending, path.name))
            self._objects.load(torch.load(own, map_location="cpu", weights_only=False))  # The job wrote it itself.
        if not self._replica.same(self._objects.version):
            raise StokerError(f"{path}: the shards were saved by different runs; resume from an older checkpoint")
        self._step = self._objects.step
        log(f"resumes after step {self._step}")

    def save(self, background: bool = False) -> None:
        step = self._objects.step
        if not self._process.in_job or background and step <= self._step:
            return
        with _hang.phase("save"):
            self.collect(wait=True)
            if step > self._step:
                self._step, self.saved_at = step, time.monotonic()
                size = sum(local(one).numel() * one.element_size() for one in self._objects.parameters.values())
                if background and size >= BACKGROUND_BYTES:
                    self._writing = self._writer.submit(self._write, step, _copy_to_host(self._objects.state()))
                else:
                    self._write(step, self._objects.state())
            elif self._paths and worker.should_save():
                self._report(self._step, self._paths[-1])

    def collect(self, wait: bool = False) -> None:
        """Raises the error of a save in the background."""
        if self._writing and (wait or self._writing.done()):
            writing, self._writing = self._writing, None
            writing.result()

    def _write(self, step: int, state: object) -> None:
        path = worker.checkpoint_dir() / f"step-{step}{self._ending}"
        partial_file = path.with_suffix(f".{self._process.number}.new")
        torch.save(state, partial_file)
        partial_file.replace(path)
        self._report(step, path)
        self.saved_at = time.monotonic()
        self._paths.append(path)
        if len(self._paths) > _KEPT:
            self._paths.pop(0).unlink(missing_ok=True)

    def _report(self, step: int, path: Path) -> None:
        worker.saved(step, path, part=(self._replica.rank, self._replica.size) if self._replica.size > 1 else None)


def _copy_to_host(state: object) -> Any:
    """`deepcopy` would need a second copy on the GPU."""
    copies: dict[str, tuple[torch.Tensor, torch.Tensor]] = {}

    class Writer(pickle.Pickler):
        def persistent_id(self, value: Any) -> str | None:
            if type(value) is not torch.Tensor or value.layout != torch.strided:
                return None
            # Tied weights stay one tensor. The original is kept, so that no other gets its address.
            key = repr((value.device, value.data_ptr(), value.dtype, value.shape, value.stride()))
            if key not in copies:
                copies[key] = value, value.detach().to("cpu", copy=True)
            return key

    class Reader(pickle.Unpickler):
        def persistent_load(self, key: str) -> torch.Tensor:
            return copies[key][1]

    outline = io.BytesIO()
    Writer(outline).dump(state)
    copied = Reader(io.BytesIO(outline.getvalue())).load()
    copies.clear()  # The classes above live until the next garbage collection.
    return copied
