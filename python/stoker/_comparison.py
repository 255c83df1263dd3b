"""Finds out whether the ranks agree, and names what differs."""

from __future__ import annotations

import numbers
from collections.abc import Mapping
from typing import Any

import torch

from . import _state
from ._collectives import Group
from ._errors import StokerError
from ._objects import Objects
from ._ranks import log
from ._replicas import checksum, named_tensors
from ._shards import Replica, is_sharded, local

_NAMED = 3


def differences(group: Group, own: Mapping[str, object]) -> list[str]:
    """Returns the keys whose values differ between any ranks. That is empty on all ranks or on none."""
    if group.same(sorted(own.items())):
        return []
    if group.rank == 0:
        _state.send(group, own)
    first = _state.receive(group) if group.rank > 0 else own
    extra = [key for key in own if key not in first]
    *votes, extras = group.sum([*(own.get(key) != value for key, value in first.items()), len(extra)])
    names = [key for index, key in enumerate(first) if votes[index]]
    return names + (extra or ["an entry of another rank"] if extras else [])


def require_same(group: Group, own: Mapping[str, object], what: str, remedy: str) -> None:
    if names := differences(group, own):
        raise StokerError(f"the ranks differ in {what}: {_some(names)}; {remedy}")


def _some(names: list[str]) -> str:
    return ", ".join(names[:_NAMED]) + (f" and {len(names) - _NAMED} more" if len(names) > _NAMED else "")


class Comparison:
    def __init__(self, objects: Objects, replica: Replica) -> None:
        self._objects, self._replica = objects, replica
        self._warned = False
        self._remembered: dict[str, int] = {}
        self._had_gradients: set[str] = set()

    def remember(self) -> None:
        """Comes after an interrupted backward pass."""
        self._remembered = self._checksums()
        self._had_gradients = {name for name, one in self._objects.parameters.items() if one.grad is not None}

    def check_unchanged(self) -> None:
        """A lone survivor has no replica from which its own update would differ."""
        changed = [name for name, value in self._checksums().items() if self._remembered.get(name, value) != value]
        text = f"{_some(changed)} changed in a step that did not count; do that under `if training.backward(loss):`"
        if self._had_gradients.intersection(changed):
            raise StokerError(text)
        if changed:
            log(f"warning: {text}")

    def _checksums(self) -> dict[str, int]:
        return {name: checksum(local(one)) for name, one in self._objects.parameters.items() if _is_dense(local(one))}

    def check(self, group: Group, with_gradients: set[int]) -> None:
        """Buffers, and parameters that are not trained, may differ, such as an average that only rank 0 keeps."""
        if group.size == self._replica.size == 1:
            return
        objects = self._objects
        groups = [one for optimizer in objects.optimizers for one in optimizer.param_groups]
        trained = with_gradients | {id(parameter) for one in groups for parameter in one["params"]}
        optional = {name for name, parameter in objects.parameters.items() if id(parameter) not in trained}
        values: dict[str, object] = {
            f"{key} of parameter group {index}": repr(float(value))
            for index, one in enumerate(groups)
            for key, value in one.items()
            if isinstance(value, numbers.Real)
        }
        in_all_shards = dict(values)
        for name, tensor in named_tensors(objects.parameters.items(), objects.optimizers).items():
            if _is_dense(part := local(tensor)):
                values[name] = checksum(part)
                if not is_sharded(tensor) or all(placement.is_replicate() for placement in tensor.placements):
                    in_all_shards[name] = values[name]
        buffers = {name: checksum(local(one)) for name, one in objects.buffers().items() if _is_dense(local(one))}
        values |= buffers
        optional |= buffers.keys()
        when = f"their state after step {objects.step}"
        remedy = "seed all shards alike, and call fully_shard on the whole model too"
        require_same(self._replica, {k: v for k, v in in_all_shards.items() if k not in optional}, when, remedy)
        with self._replica.together():
            names = differences(group, values)
            wrong = [name for name in names if name not in optional]
            if names and group.any(bool(wrong)):
                raise StokerError(
                    f"the replicas differ after step {objects.step} in {_some(wrong or names)}; pass every object with "
                    "state to Training, and update only from the gradients and sums of training.backward"
                )
        if names and not self._warned:
            log(f"warning: the replicas differ in {_some(names)}; a new worker gets the values of one rank")
            self._warned = True


def _is_dense(tensor: Any) -> bool:
    lazy = torch.nn.parameter.is_lazy(tensor)
    return not lazy and type(tensor.data) is torch.Tensor and tensor.layout == torch.strided and not tensor.is_quantized
