"""Continues a pass over a loader. Lightning alone counts on from the saved batch, but reads from the first."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from typing import Any

import torch

from .. import _random_states


class _Proxy:
    def __init__(self, inner: Any) -> None:
        self._inner = inner

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(self._inner, name)

    def __len__(self) -> int:
        return len(self._inner)


class RepeatableReads(_Proxy):
    """Stands for a batch sampler. A save comes after the next batch was read, with random masks or crops."""

    def __init__(self, inner: Any) -> None:
        super().__init__(inner)
        # Both have random states by the number of the batch that is read with them.
        self.last_read: dict[int, Any] = {}
        self.replay: dict[int, Any] = {}

    def __iter__(self) -> Iterator[Any]:
        return self._reading(iter(self._inner), 0)

    def _reading(self, batches: Iterator[Any], number: int) -> Iterator[Any]:
        for batch in batches:
            _random_states.restore(self.replay.pop(number, {}))
            self.last_read = {number: _random_states.capture()}
            yield batch
            number += 1
        _random_states.restore(self.replay.pop(number, {}))


class RepeatableBatches(RepeatableReads):
    """Also remembers the random states from which a pass got its order."""

    def __init__(self, inner: Any) -> None:
        super().__init__(inner)
        self._order: Any = None
        self._resumed: tuple[Any, int] | None = None

    def _generators(self) -> list[Any]:
        found = (getattr(one, "generator", None) for one in (self._inner, getattr(self._inner, "sampler", None)))
        return [one for one in found if isinstance(one, torch.Generator)]

    def _capture(self) -> Any:
        return _random_states.capture(), [one.get_state() for one in self._generators()]

    def _restore(self, states: Any) -> None:
        _random_states.restore(states[0])
        for index, generator in enumerate(self._generators()):
            generator.set_state(states[1][index])

    def position(self) -> dict[str, Any]:
        return {"order": self._order, "now": self._capture(), "read": self.last_read}

    def continue_at(self, position: dict[str, Any], epoch: int, done: int | None) -> None:
        """`done` counts the batches of that epoch, and is None if the epoch has yet to draw its order."""
        for sampler in (self._inner, getattr(self._inner, "sampler", None)):
            getattr(sampler, "set_epoch", int)(epoch)  # Loader processes begin before Lightning sets it.
        self._restore(position["now"])
        self._resumed = None if done is None else (position["order"], done)
        self.replay = {number: states for number, states in position.get("read", {}).items() if number == done}

    def __iter__(self) -> Iterator[Any]:
        now = self._capture()
        (self._order, done), self._resumed = self._resumed or (now, 0), None
        if self._order is now:
            yield from super().__iter__()
            return
        self._restore(self._order)
        batches = iter(self._inner)
        first = list(itertools.islice(batches, done, done + 1))
        _random_states.restore(now[0])
        yield from self._reading(itertools.chain(first, batches), done)


class SkippingStream(_Proxy):
    """Stands for a loader without indexes, whose first pass reads the finished batches and drops them."""

    def __init__(self, inner: Any, done: int) -> None:
        super().__init__(inner)
        self._done = done

    def __iter__(self) -> Iterator[Any]:
        done, self._done = self._done, 0
        return itertools.islice(self._inner, done, None)
