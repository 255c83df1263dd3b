"""Short descriptions of folders, data and models that are the same in each start of a script.

They read attributes and a few elements, and call no code of the script: reading a sample could change a result.
"""

from __future__ import annotations

import contextlib
import os
import re
import sys
from collections.abc import Mapping
from enum import Enum
from typing import Any

import torch
from torch.utils.data import DataLoader, Subset, SubsetRandomSampler

from ._states import portable

TIME_STAMP = re.compile(r"20\d\d[-_./]?[01]\d[-_./]?[0-3]\d([-_T :./]?\d\d)*|1\d{9}(\.\d+)?|\d\d:\d\d:\d\d")
# What `mkdtemp`, a UUID, a hash, a process id, a short date or a counter of starts puts into a name.
_OF_ONE_START = re.compile(
    r"(?<![^/])tmp\w{8}(?!\w)|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?<![a-z0-9])[0-9a-f]{6,}(?![a-z0-9])"
    r"|(?<![\d.])\d{4,}|([A-Z][a-z]{2}\d\d_)?\d\d([-_:.]\d\d){2,}|(version|run|exp|attempt|try|restart|start)[-_]?\d+"
)
# Attributes that follow the rank, the machine or the progress.
_VARIES = re.compile(
    r"(^|_)(rank|world|replicas?|shards?|workers?|process(es)?|pid|seed|rng|generator|time|epoch|step|cached?|count"
    r"|calls|device|trainer|ckpt|resume|batch)(_|$)"
)
_PICKS, _DEPTH, _MAX_VALUES, _MAX_KEYS, _MAX_TEXT = 16, 5, 4000, 64, 200
_MAX_NUMBER = 1e9  # A larger one is likely to be a time.


def place(path: object) -> str:
    """Returns a path without what differs between starts."""
    name = portable(os.path.normpath(str(path))).removeprefix("$PWD/")
    run = getattr(sys.modules.get("wandb"), "run", None)
    for own in (os.uname()[1], getattr(run, "id", None), getattr(run, "name", None)):
        name = re.sub(rf"(?<![a-z0-9]){re.escape(own)}(?![a-z0-9])", "*", name) if isinstance(own, str) else name
    return _OF_ONE_START.sub("*", TIME_STAMP.sub("*", name))


def _picks(length: int, count: int = _PICKS) -> list[int]:
    return sorted({number * (length - 1) // (count - 1) for number in range(count)}) if length else []


def is_plain(value: object) -> bool:
    return value is None or isinstance(value, (bool, int, float, str, os.PathLike, Enum))


def plain(value: Any) -> object:
    if isinstance(value, os.PathLike) or isinstance(value, str) and "/" in value and " " not in value:
        return place(value)
    if isinstance(value, str):
        return TIME_STAMP.sub("*", value[:_MAX_TEXT])
    return "*" if isinstance(value, (int, float)) and abs(value) > _MAX_NUMBER else str(value)


def attributes(fields: Mapping[Any, Any], *kinds: type) -> list[tuple[str, Any]]:
    found = [(str(name), one) for name, one in fields.items() if not kinds or isinstance(one, kinds)]
    return sorted(((name, one) for name, one in found if not _VARIES.search(name)), key=lambda pair: pair[0])


class Data:
    """`content` tells data sets apart. `order` is that of a random split, which a script need not have seeded."""

    def __init__(self, value: object) -> None:
        self._left = _MAX_VALUES
        self.order: list[object] = []
        self.content = self._describe(value, _DEPTH)

    def _describe(self, value: Any, depth: int) -> object:
        self._left -= 1
        if is_plain(value):
            return plain(value)
        if depth and self._left > 0 and not isinstance(value, (torch.nn.Module, type)):
            with contextlib.suppress(Exception):  # A fingerprint must not end a training.
                return self._look_into(value, depth - 1)
        return type(value).__name__

    def _look_into(self, value: Any, depth: int) -> object:
        package = type(value).__module__.partition(".")[0]
        if isinstance(value, torch.Tensor) or package == "numpy":
            return _numbers(value)
        if isinstance(value, (list, tuple, range)):
            return len(value), [self._describe(value[index], depth) for index in _picks(len(value))]
        if isinstance(value, Mapping):
            fields = attributes(value) if len(value) <= _MAX_KEYS else []
            return len(value) if not fields else [(name, self._describe(one, depth)) for name, one in fields]
        if isinstance(value, DataLoader):
            sampler = value.sampler if isinstance(value.sampler, SubsetRandomSampler) else None
            return self._describe(value.dataset, depth + 1), sampler and self._selection(sampler.indices)
        if isinstance(value, Subset):
            return self._describe(value.dataset, depth + 1), self._selection(value.indices)
        if package == "pandas":
            return value.shape, self._describe(value.iloc[_picks(len(value))].values.tolist(), depth)
        if package == "datasets" and hasattr(value, "cache_files"):
            return self._table(value, depth)
        fields = [(name, one) for name, one in attributes(vars(value)) if not callable(one)]
        return type(value).__name__, [(name, self._describe(one, depth)) for name, one in fields[:_MAX_KEYS]]

    def _table(self, dataset: Any, depth: int) -> object:
        """A data set of Hugging Face. Its own fingerprint is random if a function of `map` cannot be hashed."""
        rows = [dataset.data.slice(index, 1).to_pylist() for index in _picks(dataset.data.num_rows, 4)]
        indices = dataset._indices and dataset._indices.column(0)
        chosen = [indices[index].as_py() for index in _picks(len(indices))] if indices else []
        return len(dataset), self._describe(rows, depth), self._selection(chosen)

    def _selection(self, indices: Any) -> object:
        chosen = [int(indices[index]) for index in _picks(len(indices))]
        if chosen == sorted(chosen) and len(chosen) > 1:
            return len(indices), chosen
        self.order.append(chosen)
        return len(indices), []


def _numbers(array: Any) -> object:
    """Two digits each, because another processor may round otherwise."""
    if not array.ndim:
        return plain(array.item())
    rows = [array[index] for index in _picks(len(array))] if array.ndim > 1 else [array]
    flat = [row.reshape(-1) for row in rows]
    values = [one for row in flat for one in row[_picks(len(row), 4 * _PICKS)].tolist()]
    texts = [f"{one:.2g}" if isinstance(one, float) else plain(one) for one in values if is_plain(one)]
    return tuple(array.shape), texts


def _shape(parameter: Any) -> object:
    """ZeRO 3 has emptied its parameters, and a lazy module has no shapes yet."""
    lazy = torch.nn.parameter.is_lazy(parameter)
    return lazy or tuple(getattr(parameter, "ds_shape", parameter.shape))


def architecture(model: Any) -> object:
    """Returns shapes, frozen layers, and such numbers as the rate of a dropout."""
    if model is None:
        return None
    layers = [one for one in model.modules() if type(one).__module__.startswith("torch.nn.modules.")]
    rates = [(type(one).__name__, attributes(vars(one), float)) for one in layers]
    shapes = [(name, _shape(one), one.requires_grad) for name, one in model.named_parameters()]
    return type(model).__name__, shapes, rates
