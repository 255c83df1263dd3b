"""What keeps the replicas of a model equal, and shows when they are not."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

import torch

CHECK_EVERY_STEPS = 100
_CHUNK = 1 << 20


def named_tensors(parameters: Iterable[tuple[str, Any]], optimizers: Iterable[Any]) -> dict[str, torch.Tensor]:
    """Returns the parameters, and then their optimizers' tensors, such as `head.weight (exp_avg)`."""
    named = dict(parameters)
    return named | {
        f"{name} ({key})": value
        for optimizer in optimizers
        for name, parameter in named.items()
        for key, value in sorted(optimizer.state.get(parameter, {}).items())
        if isinstance(value, torch.Tensor)
    }


def checksum(tensor: torch.Tensor) -> int:
    """Returns 32 bits that depend on every bit of the tensor. It is computed on the tensor's device."""
    flat = tensor.detach().contiguous().as_strided([tensor.numel()], [1])
    total = torch.zeros((), dtype=torch.int32, device=flat.device)
    for chunk in flat.view({1: torch.uint8, 2: torch.int16}.get(flat.element_size(), torch.int32)).split(_CHUNK):
        bits = chunk.int()
        # In a plain sum, rounding errors of opposite signs would cancel.
        total += (bits >> 15).bitwise_xor_(bits).mul_(bits | 1).sum(dtype=torch.int32)
    return int(total)


def load_optimizer(optimizer: Any, state: dict[str, Any]) -> None:
    """Keeps each tensor's type. `load_state_dict` alone rounds the state to the type of its parameter."""
    optimizer.load_state_dict(state)
    keys = (key for group in state.get("param_groups", ()) for key in group["params"])
    for parameter in (parameter for group in optimizer.param_groups for parameter in group["params"]):
        for name, value in state.get("state", {}).get(next(keys, None), {}).items():
            loaded = optimizer.state[parameter].get(name)
            if torch.is_tensor(value) and torch.is_tensor(loaded) and loaded.dtype != value.dtype:
                optimizer.state[parameter][name] = value.to(loaded.device, copy=True)
