"""The objects of a `Training`: their state, and how a step that did not count is undone."""

from __future__ import annotations

import copy
import functools
import math
import types
from collections.abc import Callable
from typing import Any

import torch

from ._errors import StokerError
from ._replicas import load_optimizer
from ._shards import Replica
from ._structure import Structure


def modules_of(objects: tuple[Any, ...]) -> torch.nn.ModuleList:
    for one in objects:
        if not hasattr(one, "state_dict") or not hasattr(one, "load_state_dict"):
            advice = "; use training.batches" if isinstance(one, torch.utils.data.DataLoader) else ""
            raise TypeError(f"expected objects with state_dict and load_state_dict, found {type(one).__name__}{advice}")
    return torch.nn.ModuleList(one for one in objects if isinstance(one, torch.nn.Module))


class Objects:
    def __init__(self, objects: tuple[Any, ...], modules: torch.nn.ModuleList, replica: Replica) -> None:
        self.step, self.version, self.loss = -1, "", math.nan
        self._all, self._modules, self._replica = objects, modules, replica
        self.parameters: dict[str, torch.Tensor] = {}
        self.statistics: dict[str, torch.Tensor] = {}
        self._layers: list[torch.nn.Module] = []
        self._identity: list[int] | None = None
        self.refresh()
        known = set(self.parameters.values())
        if any(not known.issuperset(group["params"]) for one in objects for group in getattr(one, "param_groups", ())):
            raise ValueError("the optimizer has parameters of a module that was not passed to Training")
        if len(devices := {str(parameter.device) for parameter in known}) != 1:
            raise ValueError(f"expected a model with parameters on one device, found {sorted(devices)}")
        self.optimizers = [one for one in objects if isinstance(one, torch.optim.Optimizer)]
        data = torch.utils.data
        self.loaders = [one for one in objects if isinstance(one, (data.DataLoader, data.IterableDataset))]
        self.loader_states: dict[int, Any] = {}
        self._scaler = next((one for one in objects if hasattr(one, "get_scale") and hasattr(one, "unscale_")), None)
        self._scale = 1.0
        self._versions: dict[str, int] = {}
        self.stepped: list[Any] = []
        self._accumulated: dict[str, torch.Tensor] = {}
        self._buffers: list[tuple[torch.nn.Module, str, torch.Tensor]] = []

    @property
    def gpu(self) -> torch.device | None:
        return next((parameter.device for parameter in self.parameters.values() if parameter.is_cuda), None)

    def loss_scale(self) -> float:
        if self._scaler:
            self._scale = float(self._scaler.get_scale() or math.nan)
        return self._scale

    def refresh(self) -> None:
        """Follows layers that the loop adds or replaces."""
        if self._identify() == self._identity:
            return
        root = self._modules[0] if len(self._modules) == 1 else self._modules
        if not (self._replica.sharded and self.parameters):  # FSDP swaps the parameters during a step.
            self.parameters.clear()
            self.parameters.update(root.named_parameters())
        # Other buffers may be meant to differ, such as a cache or a queue of samples.
        self.statistics = {
            name: buffer
            for name, buffer in root.named_buffers()
            if name.rpartition(".")[2] in ("running_mean", "running_var", "num_batches_tracked")
        }
        self._layers = list(self._modules.modules())
        self._identity = self._identify()

    def _identify(self) -> list[int]:
        parts = (part for layer in self._layers for part in (layer._modules, layer._parameters, layer._buffers))
        return [id(one) for part in parts for one in part.values()]

    def begin_loop(self, before_optimizer: Callable[[], None]) -> None:
        def hook(optimizer: Any, *_: object) -> None:
            before_optimizer()
            if optimizer not in self.stepped:
                self.stepped.append(optimizer)

        self.refresh()
        self.structure = Structure(self._modules, self.parameters, self.optimizers)
        for optimizer in self.optimizers:
            _before_step(optimizer, hook)

    def begin_step(self) -> None:
        # A forward pass changes buffers, such as BatchNorm's statistics.
        self._buffers = [
            (layer, name, buffer.detach().clone())
            for layer in self._layers
            for name, buffer in layer._buffers.items()
            if buffer is not None
        ]
        self.stepped = []
        if not self.optimizers:
            self._versions = {name: parameter._version for name, parameter in self.parameters.items()}
        self.structure.begin_step()

    def end_step(self, version: str, applied: bool) -> None:
        self.step, self.version = self.step + 1, version
        self.loader_states = {id(loader): copy.deepcopy(loader.state_dict()) for loader in self.loaders}
        if applied:
            self._accumulated = {}  # Frees the last copies first.
            self._accumulated = {name: gradient.detach().clone() for name, gradient in self._unused_gradients().items()}

    def _unused_gradients(self) -> dict[str, torch.Tensor]:
        """They may be the first part of a sum over several steps."""
        used = {id(p) for optimizer in self.stepped for group in optimizer.param_groups for p in group["params"]}
        unused = {
            name: one.grad
            for name, one in self.parameters.items()
            if id(one) not in used and one.grad is not None and self._versions.get(name) in (None, one._version)
        }
        scale = self._scale
        overflowed = unused and self.loss_scale() < scale  # Then the scaler has left out the optimizer's step.
        return {} if overflowed else unused

    def undo_passes(self) -> None:
        self._replica.reshard()
        self._restore_gradients()
        for layer, name, before in self._buffers:
            getattr(layer, name).data = before

    def _restore_gradients(self) -> None:
        for name, parameter in self.parameters.items():
            kept = self._accumulated.get(name)
            parameter.grad = None if kept is None else kept.to(parameter.device, copy=True)

    def state(self) -> Any:
        self.refresh()
        states = [self.loader_states.get(id(one)) or one.state_dict() for one in self._all]
        state = {"step": self.step, "version": self.version, "loss": self.loss, "objects": states}
        state["buffers"] = {
            f"{prefix}.{name}": layer._buffers[name]
            for prefix, layer in self._modules.named_modules()
            for name in sorted(layer._non_persistent_buffers_set)
            if name in layer._buffers
        }
        return self._replica.pack(state | {"structure": self.structure.state(), "gradients": self._accumulated})

    def load(self, state: dict[str, Any]) -> None:
        """A state of release 0.2.0 has neither `structure` nor `gradients`."""
        if (found := len(state.get("objects", ()))) != len(self._all):
            raise StokerError(f"expected the state of {len(self._all)} objects, found {found}")
        self._replica.reshard()
        state = self._replica.unpack(state)
        self._load_each(state["objects"], modules=True)  # First, because a module may build layers as it loads.
        self.refresh()
        self._load_buffers(state.get("buffers", {}))
        if "structure" in state:
            self.structure.load(state["structure"])
        self._load_each(state["objects"], modules=False)
        self._accumulated, self.loader_states = state.get("gradients", {}), {}
        self._restore_gradients()
        self.step, self.version, self.loss = state["step"], state["version"], state["loss"]

    def buffers(self) -> dict[str, torch.Tensor]:
        return dict((self._modules[0] if len(self._modules) == 1 else self._modules).named_buffers())

    def _load_buffers(self, saved: dict[str, Any]) -> None:
        """No `state_dict` has these. One of another shape is a cache, which belongs with other attributes."""
        for name, buffer in self._modules.named_buffers():
            if saved.get(name) is not None and saved[name].shape == buffer.shape and buffer.is_contiguous():
                buffer.data.copy_(saved[name])

    def _load_each(self, states: list[Any], modules: bool) -> None:
        for index, one in enumerate(self._all):
            if isinstance(one, torch.nn.Module) != modules:
                continue
            try:
                if isinstance(one, torch.optim.Optimizer):
                    load_optimizer(one, states[index])
                else:
                    one.load_state_dict(states[index])
            except (RuntimeError, ValueError) as failed:
                kind, reason = type(one).__name__, " ".join(str(failed).split())
                raise StokerError(f"the state does not fit {kind} as it is before the loop: {reason}") from failed


def _before_step(optimizer: Any, hook: Callable[..., None]) -> None:
    if hasattr(optimizer, "_optimizer_step_pre_hooks"):  # Since PyTorch 2.0, and not in wrappers of optimizers.
        optimizer.register_step_pre_hook(hook)
        return
    original = optimizer.step

    @functools.wraps(original)
    def step(self: Any, *arguments: Any, **keywords: Any) -> Any:
        hook(self)
        return original(*arguments, **keywords)

    optimizer.step = types.MethodType(step, optimizer)
