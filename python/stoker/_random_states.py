"""The states of a process's global random generators, as values that `marshal` can write."""

from __future__ import annotations

import ctypes
import random
import sys
from typing import Any

import torch

_MT19937_BYTES = 625 * 4
_numpy_states: dict[bytes, Any] = {}


def to_bytes(state: Any) -> bytes:
    return bytes(state.numpy().tobytes() if "numpy" in sys.modules else state.tolist())


def to_tensor(state: bytes) -> Any:
    return torch.frombuffer(bytearray(state), dtype=torch.uint8)


def _of_numpy(numpy: Any) -> dict[str, Any]:
    """`get_state` takes longer than all the rest of a mark, and most steps leave NumPy's generator as it is."""
    bits = numpy.mtrand._rand._bit_generator
    if type(bits) is not numpy.MT19937:
        return {}
    memory = ctypes.string_at(bits.ctypes.state_address, _MT19937_BYTES)
    if not (state := _numpy_states.get(memory)):
        kind, keys, position, has_gauss, gauss = numpy.get_state()
        state = kind, keys.tobytes(), position, has_gauss, gauss
        _numpy_states.clear()
        if not has_gauss:  # Using the stored number would not change that memory.
            _numpy_states[memory] = state
    return {"numpy": state}


def capture() -> dict[str, Any]:
    states: dict[str, Any] = {"python": random.getstate(), "cpu": to_bytes(torch.get_rng_state())}
    if numpy := sys.modules.get("numpy.random"):
        states |= _of_numpy(numpy)
    if torch.cuda.is_initialized():
        states["cuda"] = to_bytes(torch.cuda.get_rng_state())
    return states


def restore(states: dict[str, Any]) -> None:
    if "python" in states:
        random.setstate(states["python"])
    if "cpu" in states:
        torch.set_rng_state(to_tensor(states["cpu"]))
    if "numpy" in states:
        import numpy

        kind, keys, *rest = states["numpy"]
        numpy.random.set_state((kind, numpy.frombuffer(keys, numpy.uint32), *rest))
    if "cuda" in states:
        torch.cuda.set_rng_state(to_tensor(states["cuda"]))
