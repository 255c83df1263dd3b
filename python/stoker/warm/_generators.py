"""Carries a rank's random generators, which differ between replicas, and so must leave the rank before it fails.

A record has their states at the mark. It also has those at the start of the loader's pass, which decide its order.
"""

from __future__ import annotations

import contextlib
import functools
import itertools
import marshal
import random
import socket
import sys
import threading
from collections.abc import Callable, Iterator
from typing import Any

import torch
from torch.utils.data import DataLoader
from torch.utils.data.dataloader import _BaseDataLoaderIter

from .. import worker
from .._imports import AfterImport
from .._random_states import capture, restore, to_bytes, to_tensor
from .._ranks import log
from .._rpc import Interrupted, request
from ._link import SupervisorLink
from ._store import RECORD_HEADER

_MARSHAL_VERSION = 2  # Later ones encode equal values differently, by their reference counts.


def _length(sized: Any) -> int:
    try:
        return len(sized)
    except (TypeError, NotImplementedError):
        return 0


@contextlib.contextmanager
def _at_reset(function: Callable[[], None]) -> Iterator[None]:
    """Persistent loader processes draw a seed only before their first pass. Every pass begins alike at `_reset`."""
    original = _BaseDataLoaderIter._reset

    def reset(*arguments: Any, **options: Any) -> None:
        function()
        original(*arguments, **options)

    _BaseDataLoaderIter._reset = reset
    try:
        yield
    finally:
        _BaseDataLoaderIter._reset = original


def _draw_order(iterator: Any) -> None:
    """A sampler draws its order at its first index, which must come from the state at the start of the pass."""
    if type(iterator).__module__ == DataLoader.__module__:
        indices = iterator._sampler_iter
        iterator._sampler_iter = itertools.chain(list(itertools.islice(indices, 1)), indices)


class _Pass:
    """One pass over a loader. It counts the batches that remain, because a loader that skips some is shorter."""

    def __init__(self, loader: Any, reads_ahead: bool) -> None:
        self.name = f"{type(loader.dataset).__name__} of {_length(loader.dataset)}"
        self.remaining, self.ended, self.catches_up, self.caught_up = _length(loader), False, False, False
        self.reads_ahead = reads_ahead or not self.remaining  # Lightning does so with a loader of unknown length.
        parts, found = [loader], {}
        for part in parts:
            parts += [one for name in ("sampler", "batch_sampler") if (one := getattr(part, name, None)) is not None]
            if isinstance(generator := getattr(part, "generator", None), torch.Generator):
                found[id(generator)] = generator
        self._generators = list(found.values())
        self.start: bytes = b""
        self.before_read: dict[str, Any] = {}

    def own(self) -> list[bytes]:
        return [to_bytes(generator.get_state()) for generator in self._generators]

    def set_own(self, states: list[bytes]) -> None:
        for index, generator in enumerate(self._generators[: len(states)]):
            generator.set_state(to_tensor(states[index]))


class Generators:
    def __init__(self, link: SupervisorLink, key: str) -> None:
        self._recent: dict[int, bytes] = {}
        self._read: _Pass | None = None
        self._training: _Pass | None = None
        self._saved = _choose(link.rank, link.records) if link.plan.snapshot[0] else {}
        self._armed = self._repeats_pass = False
        self.may_read = threading.Event()
        self.may_read.set()
        self._backup: socket.socket | None = None
        with contextlib.suppress(Interrupted):
            with request(worker.Peer(*link.plan.backup), key, "keep", {"rank": link.rank}) as connection:
                self._backup = connection.dup()
            self._backup.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self._backup.settimeout(10)
        if self._saved:
            self._send(link.plan.snapshot[0], self._saved)
        self._follow(DataLoader)
        AfterImport({"torchdata.stateful_dataloader": lambda module: self._follow(module.StatefulDataLoader)})
        read = _BaseDataLoaderIter.__next__
        _BaseDataLoaderIter.__next__ = lambda iterator: self._next(read, iterator)

    def _follow(self, kind: Any) -> None:
        original = kind.__iter__

        @functools.wraps(original)
        def begin(loader: Any) -> Any:
            # Accelerate's loaders read one batch ahead, to know which is the last.
            now = _Pass(loader, sys._getframe(1).f_globals.get("__name__") == "accelerate.data_loader")
            self.may_read.wait()
            self._start(now)
            with _at_reset(lambda: self._start(now)) if loader.persistent_workers else contextlib.nullcontext():
                iterator = original(loader)
            iterator._stoker_pass = now
            return iterator

        kind.__iter__ = begin

    def _start(self, now: _Pass) -> None:
        if self._armed and now.name == self._saved.get("loader"):
            saved = self._saved
            now.catches_up = self._repeats_pass or not saved["ended"]
            states, own = marshal.loads(saved["start"]) if now.catches_up else (saved["now"], saved["own"])
            restore(states)
            now.set_own(own)
        now.start = marshal.dumps((capture(), now.own()), _MARSHAL_VERSION)

    def _next(self, read: Any, iterator: Any) -> Any:
        if not (now := getattr(iterator, "_stoker_pass", None)):
            return read(iterator)
        self.may_read.wait()
        self._read, now.remaining = now, now.remaining - 1
        caught_up = now.catches_up and self._armed and now.remaining <= self._saved["remaining"]
        if now.reads_ahead and not iterator._num_workers:
            if not now.before_read:
                _draw_order(iterator)
            restore(self._saved["before_read"] if caught_up else {})
            now.before_read = capture()
        try:
            return read(iterator)
        except StopIteration:
            now.ended = True
            if caught_up or now.caught_up:
                self._armed = False  # The next pass has an order of its own.
            raise
        finally:
            if caught_up:
                now.catches_up, now.caught_up = False, True
                self.restore()

    def restore(self) -> None:
        restore(self._saved.get("now", {}))

    def resume_loop(self) -> None:
        """The script skips the batches itself. Until it does, it may draw the same numbers as at its first start."""
        self._armed = True
        if "loader" not in self._saved:
            self.restore()

    def resume_loader(self, ended: bool, reads: bool = True) -> None:
        """As `resume_loop`, after `restore` and an evaluation that has drawn numbers."""
        self._saved, self._armed = self._saved | {"now": capture(), "ended": ended}, reads

    def end_resume(self) -> None:
        """Without a further step, a later loader of the same size would be taken for the resumed one."""
        self._armed = False

    @contextlib.contextmanager
    def repeating_pass(self, skipped: int) -> Iterator[None]:
        """A loader that starts meanwhile has the order of the marked pass, and omits that many batches unread."""
        original, started = _BaseDataLoaderIter._next_index, set()

        def next_index(iterator: Any) -> Any:
            if id(iterator) not in started:
                started.add(id(iterator))
                for _ in range(skipped):
                    original(iterator)
            return original(iterator)

        _BaseDataLoaderIter._next_index, self._armed, self._repeats_pass = next_index, True, True
        try:
            yield
        finally:
            _BaseDataLoaderIter._next_index, self._armed = original, False
        if self._read:
            self._read.remaining -= skipped
        self.restore()

    def before_backward(self, serial: int | None) -> None:
        """The others may finish this step although this rank does not reach its mark."""
        self._armed, self._training = False, self._read
        if serial is not None:
            self.record(serial)

    def record(self, serial: int) -> None:
        record: dict[str, Any] = {"now": capture()}
        if now := self._training:
            ended = now.ended or now.remaining <= 0 and not now.reads_ahead
            record |= {"loader": now.name, "remaining": now.remaining, "ended": ended}
            record |= {"start": now.start, "own": now.own(), "before_read": now.before_read}
        self._send(serial, record)

    def _send(self, serial: int, record: dict[str, Any]) -> None:
        if (data := marshal.dumps(record, _MARSHAL_VERSION)) == self._recent.get(serial):
            return
        self._recent = {serial - 1: self._recent.get(serial - 1, b""), serial: data}
        if self._backup:
            try:
                self._backup.sendall(RECORD_HEADER.pack(serial, len(data)) + data)
            except OSError:
                self._backup = None

    def recent(self) -> dict[int, str]:
        return {serial: data.hex() for serial, data in self._recent.items() if data}


def _choose(rank: int, records: dict[str, str]) -> dict[str, Any]:
    if str(rank) in records:
        return dict(marshal.loads(bytes.fromhex(records[str(rank)])))
    others = [marshal.loads(bytes.fromhex(record)) for record in records.values()]
    common = dict(others[0]) if others else {"now": {}}
    same = {name: state for name, state in common["now"].items() if all(o["now"].get(name) == state for o in others)}
    log(f"rank {rank} lost its random generators with their backup; it takes those that other ranks have in common")
    if others and same != common["now"]:
        random.seed()
        # The pass keeps the others' order. Their numbers from here on would repeat their dropout in this rank.
        same = capture() | {"cpu": to_bytes(torch.Generator().manual_seed(random.getrandbits(63)).get_state())} | same
    return common | {"now": same}
