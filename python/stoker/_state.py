"""Sends a training state to other ranks. The receiver builds only tensors, plain values and containers."""

from __future__ import annotations

import io
import pickle
from typing import Any

import torch

from ._collectives import Group
from ._errors import StokerError

_GPU_CHUNK_BYTES = 64 << 20
_CLASSES = {
    "builtins": ("complex", "dict", "float", "int", "list", "range", "set"),
    "collections": ("Counter", "OrderedDict", "defaultdict", "deque"),
    "torch": ("Size", "device"),
}
_DTYPES = {str(value): value for value in vars(torch).values() if type(value) is torch.dtype}


def send(group: Group, state: object) -> None:
    tensors: dict[int, torch.Tensor] = {}

    class Writer(pickle.Pickler):
        def persistent_id(self, value: Any) -> Any:
            if isinstance(value, torch.Tensor):
                tensors[id(value)] = value
                return "tensor", id(value), str(value.dtype), list(value.shape)
            if isinstance(value, torch.dtype):
                return "dtype", str(value)
            if type(value).__module__ == "numpy" and getattr(value, "shape", None) == ():
                return "number", value.item()  # A schedule may compute the learning rate with NumPy.
            return None

    outline = io.BytesIO()
    Writer(outline).dump(state)
    group.broadcast(torch.tensor([outline.tell()], device="cpu"))
    group.broadcast(torch.frombuffer(bytearray(outline.getvalue()), dtype=torch.uint8))
    for tensor in tensors.values():
        _broadcast_bytes(group, tensor.detach().contiguous())
    _confirm(group)


def receive(group: Group) -> Any:
    """Returns a complete copy in host memory, so that a transfer that fails changes nothing."""
    tensors: dict[int, torch.Tensor] = {}

    class Reader(pickle.Unpickler):
        def find_class(self, module: str, name: str) -> Any:
            if name not in _CLASSES.get(module, ()):
                raise StokerError(f"state_dict: expected tensors, plain values and containers, found {module}.{name}")
            return super().find_class(module, name)

        def persistent_load(self, reference: Any) -> Any:
            kind, key, *layout = reference
            if kind == "tensor":
                return tensors.setdefault(key, torch.empty(layout[1], dtype=_DTYPES[layout[0]], device="cpu"))
            return _DTYPES[key] if kind == "dtype" else key

    outline = bytearray(int(group.broadcast(torch.tensor([0], device="cpu"))))
    group.broadcast(torch.frombuffer(outline, dtype=torch.uint8))
    state = Reader(io.BytesIO(outline)).load()
    for tensor in tensors.values():
        _broadcast_bytes(group, tensor)
    _confirm(group)
    return state


def _confirm(group: Group) -> None:
    if group.gpu:  # An aborted NCCL kernel leaves wrong bytes.
        group.any()


def _broadcast_bytes(group: Group, tensor: torch.Tensor) -> None:
    """Gloo does not know every dtype."""
    if not tensor.numel():
        return
    flat = tensor.as_strided([tensor.numel()], [1]).view(torch.uint8)
    if not group.gpu:
        group.broadcast(flat.cpu())
        return
    for chunk in flat.split(_GPU_CHUNK_BYTES):
        if group.rank == 0:
            group.broadcast(chunk.to(group.gpu))
        else:
            chunk.copy_(group.broadcast(torch.empty_like(chunk, device=group.gpu)))
