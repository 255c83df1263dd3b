"""Remembers a model at each step without copying its weights, and times the step."""

from __future__ import annotations

import contextlib
import copy
import os
import time
from collections import OrderedDict
from collections.abc import Callable, Collection, Iterable, Iterator
from typing import Any

import torch
import torch.distributed as dist

from .._replicas import checksum, named_tensors
from ..resume._carried import save_outside, trained_outside

_PLAIN = frozenset((int, float, bool, str, bytes, type(None)))
_SHARDING = {"DTensor", "FlatParameter", "FullyShardedDataParallel", "DeepSpeedEngine", "ZeroRedundancyOptimizer"}
_RANKS = int(os.environ.get("WORLD_SIZE", 1))  # Before a framework that starts ranks itself changes it.


def copy_containers(value: Any, cloned: set[int] | None = None, shared: list[Any] | None = None) -> Any:
    """Copies everything but tensors, of which only those at the addresses `cloned` are. Adds the others to `shared`."""

    def visit(value: Any) -> Any:
        kind = type(value)
        if kind is torch.Tensor or isinstance(value, torch.Tensor):
            if cloned and kind is torch.Tensor and value.layout is torch.strided and value.data_ptr() in cloned:
                return value.clone()
            if shared is not None:
                shared.append(value)
            return value
        if kind is dict or kind is OrderedDict:
            items = {key: one if type(one) in _PLAIN else visit(one) for key, one in value.items()}
            if kind is OrderedDict:
                vars(items := OrderedDict(items)).update(vars(value))  # A state_dict has its versions there.
            return items
        if kind is list or kind is tuple:
            return kind([one if type(one) in _PLAIN else visit(one) for one in value])
        return copy.copy(value)

    return visit(value)


@contextlib.contextmanager
def loading_flags(flagged: list[tuple[Any, bool]]) -> Iterator[None]:
    """Makes `load_state_dict` freeze and unfreeze what the script had, since an `if step == 3` does not run again."""
    flags = {tensor.data_ptr(): trainable for tensor, trainable in flagged}
    module_class, ddp_class = torch.nn.Module, torch.nn.parallel.DistributedDataParallel
    load, wrap, changed = module_class.load_state_dict, ddp_class.__init__, {}

    def load_with_flags(module: Any, state_dict: Any, *arguments: Any, **options: Any) -> Any:
        result = load(module, state_dict, *arguments, **options)
        for name, parameter in module.named_parameters():
            if name in state_dict and flags.get(state_dict[name].data_ptr()) == (not parameter.requires_grad):
                changed[parameter] = parameter.requires_grad = not parameter.requires_grad
        return result

    def wrap_as_at_first(*arguments: Any, **options: Any) -> None:
        for parameter, trainable in changed.items():
            parameter.requires_grad = not trainable
        wrap(*arguments, **options)
        for parameter, trainable in changed.items():
            parameter.requires_grad = trainable

    module_class.load_state_dict, ddp_class.__init__ = load_with_flags, wrap_as_at_first
    yield
    module_class.load_state_dict, ddp_class.__init__ = load, wrap


def numbers(owners: Iterable[Any]) -> dict[str, float]:
    """Returns the numbers, and the lengths of the collections, that objects of the user's own classes hold."""
    return {
        f"{type(owner).__name__}.{name}": value if type(value) in (int, float) else len(value)
        for owner in owners
        if not type(owner).__module__.startswith(("builtins", "transformers.", "lightning.", "pytorch_lightning."))
        for name, value in vars(owner).items()
        if name[0] != "_" and type(value) in (int, float, list, dict, set)
    }


class Model:
    def __init__(self, modules: list[Any]) -> None:
        self.modules = modules
        self._named = [(index, *pair) for index, one in enumerate(modules) for pair in one.named_parameters()]
        self._parameters = [parameter for _, _, parameter in self._named]
        self._flags: list[bool] = []
        self._layers = [one for module in modules for one in module.modules()]
        self._modes: list[bool] = []
        self._owners = [(name, one) for module in modules for name, one in module.named_modules() if one._buffers]
        self._tensors: list[Any] = []
        self._versions: list[int] = []
        self._trained = [one for one in self._parameters if one.requires_grad and type(one.data) is torch.Tensor]
        self._sample: Any = None
        self._gpu = next((parameter.device for parameter in self._parameters if parameter.is_cuda), None)
        # Streams come from a small pool in turn, so one that is taken later may be that of NCCL.
        self._stream = torch.cuda.Stream(self._gpu) if self._gpu else None
        self._marked_at: Any = None
        self._computed_at: Any = None
        self._waits: list[tuple[Any, Any]] = []
        self._waited = self._optimized = 0
        self._outside: list[Any] = []
        if self._trained:
            # The first parameter's gradient comes last, just before the wait for the other ranks.
            self._trained[0].register_hook(torch.utils.hooks.unserializable_hook(lambda _: self._computed()))

    def refusal(self, optimizers: Iterable[Any]) -> str:
        parts = [*self._parameters, *optimizers, *self._layers]
        if found := _SHARDING.intersection(type(part).__name__ for part in parts):
            return f"with {min(found)} no rank has the whole state; stoker.torch shards inside groups"
        ranks = dist.get_world_size() if dist.is_initialized() else 1
        if ranks != _RANKS:
            return f"expected a process group of {_RANKS} ranks, found {ranks}; use `launcher: ranks`"
        return ""

    def _buffers(self) -> Iterable[tuple[str, Any]]:
        for prefix, owner in self._owners:
            for name, buffer in owner._buffers.items():
                if buffer is not None and name not in owner._non_persistent_buffers_set:
                    yield f"{prefix}.{name}" if prefix else name, buffer

    def buffer_addresses(self) -> set[int]:
        return {buffer.data_ptr() for _, buffer in self._buffers()}

    def outside(self, optimizers: Collection[Any]) -> list[Any]:
        """Looks again only when the optimizers have got further parameters."""
        count = sum(len(group["params"]) for optimizer in optimizers for group in optimizer.param_groups)
        if count != self._optimized:
            self._optimized, self._outside = count, trained_outside(self.modules[0], optimizers)
        return self._outside

    def state(self, optimizers: list[Any]) -> Callable[[], tuple[Any, list[Any], list[Any]]]:
        """Copies what may change before the next update.

        The result gives the model's state, the optimizers' states, and what these train outside the model.
        """
        buffers = {name: buffer.detach().clone() for name, buffer in self._buffers()}
        settings = [[dict(group) for group in optimizer.param_groups] for optimizer in optimizers]
        trained = save_outside(self.outside(optimizers))
        outside = [(one, grad if grad is None else grad.clone()) for one, grad in trained]

        def states() -> tuple[Any, list[Any], list[Any]]:
            weights = self.modules[0].state_dict()
            weights.update({name: buffer for name, buffer in buffers.items() if name in weights})
            whole = [optimizer.state_dict() for optimizer in optimizers]
            for index, state in enumerate(whole):
                now = state["param_groups"]
                state["param_groups"] = [old | {"params": now[i]["params"]} for i, old in enumerate(settings[index])]
            return weights, whole, outside

        return states

    def mark(self, tensors: list[Any]) -> float:
        """Returns the seconds that this rank has computed since the last mark, or 0."""
        self._tensors = self._parameters + tensors
        self._versions = [tensor._version for tensor in self._tensors]
        self._flags = [parameter.requires_grad for parameter in self._parameters]
        self._modes = [layer.training for layer in self._layers]
        self._sample = self._sampled().clone()
        began, ended = self._marked_at, self._computed_at
        self._marked_at, self._computed_at = self._now(), None
        waits, self._waits = self._waits[: self._waited], []
        if began is None or ended is None or self._gpu and not ended.query():
            return 0
        spans = [a.elapsed_time(b) / 1000 if self._gpu else b - a for a, b in [(began, ended), *waits]]
        return float(spans[0] - sum(spans[1:]))

    @contextlib.contextmanager
    def waiting(self) -> Iterator[None]:
        began = self._now()
        yield
        self._waits.append((began, self._now()))

    def _computed(self) -> None:
        self._computed_at, self._waited = self._now(), len(self._waits)

    def _now(self) -> Any:
        if self._gpu:
            return torch.cuda.current_stream(self._gpu).record_event(torch.cuda.Event(enable_timing=True))
        return time.perf_counter()

    def _sampled(self) -> Any:
        """A write through `.data`, as when averaged weights are swapped in, leaves a tensor's version as it is."""
        last = self._trained[-1].data if self._trained else torch.zeros(1)
        return last.as_strided([min(last.numel(), 64)], [1])

    def changed(self) -> str:
        """Returns a tensor that has changed since the mark, or an empty text."""
        for index, tensor in enumerate(self._tensors):
            if tensor._version != self._versions[index]:
                return str(self._named[index][1]) if index < len(self._named) else "a tensor of the state"
        return "" if checksum(self._sample.cpu()) == checksum(self._sampled().cpu()) else "the model"

    def flags(self) -> dict[str, Any]:
        """Returns which parameters were trainable: by position, and by the tensors of the marked state."""
        by_address = {one.data_ptr(): self._flags[index] for index, one in enumerate(self._parameters)}
        dense = [tensor for tensor in self._tensors[len(self._parameters) :] if not tensor.is_sparse]
        flagged = [(tensor, by_address[tensor.data_ptr()]) for tensor in dense if tensor.data_ptr() in by_address]
        modes = [{"training": mode} for mode in self._modes]
        for index, layer in enumerate(self._layers):
            if "track_running_stats" in vars(layer):
                modes[index]["track_running_stats"] = layer.track_running_stats
        return {"flags": self._flags, "flagged": flagged, "modes": modes}

    def checksums(self, optimizers: Iterable[Any]) -> dict[str, int]:
        named = [(f"{name} of model {index}" if index else name, one) for index, name, one in self._named]
        tensors = named_tensors(named, optimizers)
        plain = {name: one for name, one in tensors.items() if type(one.data) is torch.Tensor and not one.is_sparse}
        return {name: checksum(tensor) for name, tensor in plain.items()}

    def copy_stream(self) -> Any:
        """The training's stream may wait for a dead rank for ever."""
        if self._stream is None:
            return contextlib.nullcontext()
        torch.cuda.set_device(self._gpu)
        self._stream.wait_event(self._marked_at)
        return torch.cuda.stream(self._stream)
