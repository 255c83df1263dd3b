"""A DataLoader whose position follows the step, and whose share follows the rank."""

from __future__ import annotations

import gc
import itertools
from collections.abc import Callable, Iterator
from typing import Any

import torch
from torch.utils.data import DataLoader, DistributedSampler, IterableDataset

from ._errors import StokerError
from ._membership import digest

_REFUSED = {"batch_size", "sampler", "batch_sampler", "generator", "in_order"}


def has_sampler(rank: int, ranks: int) -> bool:
    """Returns whether the script holds a DistributedSampler for this share."""
    gc.collect()
    samplers = (one for one in gc.get_objects() if issubclass(type(one), DistributedSampler))
    return any((vars(one).get("rank"), vars(one).get("num_replicas")) == (rank, ranks) for one in samplers)


class Batches:
    """`next` returns this rank's share of the current step's batch, and `len` the steps of an epoch."""

    weight = 1.0
    """Multiply a mean loss by it, so that each sample counts alike when the shares differ in size."""

    def __init__(
        self, place: Callable[[], tuple[int, int, int, int]], dataset: Any, size: int, options: dict[str, Any]
    ) -> None:
        if isinstance(dataset, (IterableDataset, DataLoader)) or not hasattr(dataset, "__len__"):
            raise TypeError(f"batches: expected a dataset with a length and an index, found {type(dataset).__name__}")
        if refused := sorted(_REFUSED.intersection(options)):
            raise ValueError(f"batches: {refused[0]} is not supported; use global_batch, shuffle, seed and drop_last")
        if not isinstance(size, int) or size < 1:
            raise ValueError(f"global_batch: expected a whole number of at least 1, found {size!r}")
        self._place, self._dataset, self._options = place, dataset, options
        self._shuffle, self._seed = bool(options.pop("shuffle", False)), int(options.pop("seed", 0))
        self._samples, self._size = len(dataset), size
        self._steps = self._samples // size if options.pop("drop_last", False) else -(-self._samples // size)
        if not self._steps:
            raise ValueError(f"batches: expected samples for at least one batch of {size}, found {self._samples}")
        self._loader: Iterator[Any] = iter(())
        self._expected, self._turn = (-1, 0, 0), -1

    def __repr__(self) -> str:
        return (
            f"Batches({self._steps} of {self._size} from {self._samples}, shuffle={self._shuffle}, seed={self._seed})"
        )

    def __len__(self) -> int:
        return self._steps

    def __iter__(self) -> Batches:
        return self

    def __next__(self) -> Any:
        turn, step, rank, ranks = self._place()
        if turn == self._turn:
            raise StokerError("batches: expected one batch in each step; split it to accumulate gradients")
        if (step, rank, ranks) != self._expected:
            self._loader = iter(())  # Ends the old loader's processes first.
            shares, generator = self._shares(step, rank, ranks), self._generator(step, rank)
            self._loader = iter(DataLoader(self._dataset, batch_sampler=shares, generator=generator, **self._options))
        self._expected, self._turn = (step + 1, rank, ranks), turn
        samples = min(self._size, self._samples - step % self._steps * self._size)
        self.weight = len(range(rank, samples, ranks)) * ranks / samples
        return next(self._loader)

    def _generator(self, *key: int) -> torch.Generator:
        return torch.Generator().manual_seed(digest((self._seed, *key)))

    def _shares(self, step: int, rank: int, ranks: int) -> Iterator[list[int]]:
        for epoch in itertools.count(step // self._steps):
            order: Any = range(self._samples)
            if self._shuffle:
                order = torch.randperm(self._samples, generator=self._generator(epoch), device="cpu")
            for index in range(max(0, step - epoch * self._steps), self._steps):
                batch = order[index * self._size : (index + 1) * self._size]
                # A rank without a sample repeats one, with the weight 0.
                yield [int(one) for one in batch[rank::ranks]] or [int(batch[0])]
