"""A model that FSDP2 or tensor parallelism spreads over one `retries.group`, which is then one replica.

The default process group covers the replica. It is never aborted, because a group stops and returns together.
"""

from __future__ import annotations

import contextlib
import copy
from collections.abc import Callable, Iterator
from datetime import timedelta
from typing import Any

import torch
import torch.distributed as dist

from ._collectives import Group
from ._errors import StokerError
from ._rpc import Interrupted

_SHARD = "stoker.shard"


def is_sharded(value: object) -> bool:
    return type(value).__name__ == "DTensor"


def local(tensor: torch.Tensor) -> torch.Tensor:
    return tensor.detach().to_local() if is_sharded(tensor) else tensor


class Replica(Group):
    """The ranks that together hold one copy of the model. Without shards, that is this rank alone."""

    def __init__(self, modules: torch.nn.Module, shard: int, shards: int, timeout: float) -> None:
        super().__init__()
        if any(type(module).__name__ == "FullyShardedDataParallel" for module in modules.modules()):
            raise StokerError("expected fully_shard (FSDP2), found FullyShardedDataParallel")
        self._fsdp = [module for module in modules.modules() if hasattr(module, "_get_fsdp_state")]
        self.reshard()
        self._tensors = [parameter for parameter in modules.parameters() if is_sharded(parameter)]
        self.sharded = bool(self._tensors)
        # Under FSDP each rank has its own share of a batch. Under tensor parallelism they have the same.
        self.share, self.shares = 0, 1
        if not self.sharded:
            return
        spanned = max(tensor.device_mesh.size() for tensor in self._tensors)
        if (dist.get_rank(), dist.get_world_size(), spanned) != (shard, shards, shards):
            raise StokerError(
                f"expected a model sharded over the {shards} ranks of one retries.group, found {spanned} of "
                f"{dist.get_world_size()} ranks; use the mesh of stoker.torch.init_group()"
            )
        self.rank, self.size = shard, shards
        # A shard may wait for one that first uses up its own timeouts.
        self._gloo = [dist.new_group(backend="gloo", timeout=timedelta(seconds=3 * timeout))]
        for state in (module._get_fsdp_state() for module in self._fsdp):
            for group in filter(None, getattr(state, "_fsdp_param_groups", None) or [state._fsdp_param_group]):
                if len(ranks := group.mesh_info.mesh.mesh.flatten().tolist()) > self.shares:
                    self.share, self.shares = ranks.index(shard), len(ranks)

    def _complete(self) -> None:
        try:
            super()._complete()
        except Interrupted as reason:
            raise StokerError(f"another rank of this group has failed: {reason}") from None

    @contextlib.contextmanager
    def together(self) -> Iterator[None]:
        """Interrupts all shards or none, so that the model's own collectives stay in step."""
        try:
            yield
        except Interrupted:
            self.any(True)
            raise
        if self.any(False):
            raise Interrupted("another shard was interrupted")

    def reshard(self) -> None:
        """A forward pass without a backward pass leaves gathered parameters, which would hide a loaded state."""
        for module in self._fsdp:
            module.reshard()

    def pack(self, state: Any) -> Any:
        """Replaces each DTensor with its local part and plain values."""

        def plain(tensor: Any) -> Any:
            layout = _mesh_name(tensor), list(map(repr, tensor.placements)), list(tensor.shape), tensor.stride()
            return {_SHARD: (local(tensor), *layout)}

        return _replace(state, is_sharded, plain) if self.sharded else state

    def unpack(self, state: Any) -> Any:
        if not self.sharded:
            return state
        from torch.distributed.tensor import DTensor, Partial, Replicate, Shard

        meshes = {_mesh_name(tensor): tensor.device_mesh for tensor in self._tensors}
        used = {placement for tensor in self._tensors for placement in tensor.placements}

        def sharded(packed: Any) -> Any:
            part, mesh, names, shape, stride = packed[_SHARD]
            known = {repr(one): one for one in (*used, Replicate(), Partial(), *map(Shard, range(len(shape))))}
            if mesh not in meshes or not known.keys() >= set(names):
                raise StokerError(f"expected a state that is sharded like the model, found {names} over {mesh}")
            placements = [known[name] for name in names]
            return DTensor.from_local(part, meshes[mesh], placements, shape=torch.Size(shape), stride=stride)

        return _replace(state, lambda value: isinstance(value, dict) and _SHARD in value, sharded)


def _mesh_name(tensor: Any) -> str:
    return f"{tensor.device_mesh.mesh_dim_names or 'ranks'} {tensor.device_mesh.mesh.tolist()}"


def _replace(value: Any, matches: Callable[[Any], bool], change: Callable[[Any], Any]) -> Any:
    if matches(value):
        return change(value)
    if isinstance(value, dict):
        value = copy.copy(value)  # Keeps the class, and a state_dict's metadata.
        for key in value:
            value[key] = _replace(value[key], matches, change)
    elif type(value) in (list, tuple):
        value = type(value)(_replace(one, matches, change) for one in value)
    return value
