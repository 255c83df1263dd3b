"""State of a trainer and its callbacks that the framework's checkpoint lacks: what can be carried, and what not."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable
from typing import Any

import torch

from .._ranks import log
from .._replicas import checksum

_FRAMEWORKS = ("builtins", "torch.", "transformers.", "lightning.", "pytorch_lightning.", "stoker.")


def _own_names(kind: type) -> set[str]:
    """Returns the attributes that only classes outside the frameworks mention."""
    names: dict[bool, set[str]] = {False: set(), True: set()}
    for base in kind.__mro__:
        for function in vars(base).values():
            while function is not None:
                names[base.__module__.startswith(_FRAMEWORKS)].update(
                    function.__code__.co_names if hasattr(function, "__code__") else ()
                )
                function = getattr(function, "__wrapped__", None)
    return names[False] - names[True]


def fingerprint(module: Any) -> list[int]:
    made = [one for one in module.parameters() if not torch.nn.parameter.is_lazy(one)]
    tensors = [getattr(one.data, "_local_tensor", one.data) for one in made]
    return [checksum(one.flatten()[:256]) for one in tensors if type(one) is torch.Tensor and not one.is_meta]


def trained_outside(model: Any, optimizers: Iterable[Any]) -> list[Any]:
    """Returns what the optimizers train beside the model, such as the head of a loss."""
    known = {id(one) for one in model.parameters()}
    groups = [group for optimizer in optimizers for group in optimizer.param_groups]
    return [one for group in groups for one in group["params"] if id(one) not in known]


def save_outside(parameters: list[Any]) -> list[Any]:
    """The Trainer resets only the model's gradients, so those of the others add up over the steps."""
    return [(one.detach(), one.grad) for one in parameters]


def load_outside(parameters: list[Any], saved: list[Any]) -> None:
    for index, (value, gradient) in enumerate(saved):
        parameters[index].data.copy_(value)
        parameters[index].grad = None if gradient is None else gradient.to(parameters[index].device)


class Carried:
    """A subclass of `Trainer` may count, and keep further models, as those of TRL do."""

    def __init__(self, trainer: Any) -> None:
        self._trainer = trainer
        own = {name: value for name, value in vars(trainer).items() if name in _own_names(type(trainer))}
        self._numbers = {name: value for name, value in own.items() if type(value) in (int, float)}
        trained = set(trainer.model.modules())
        self._modules = {
            name: fingerprint(value)
            for name, value in vars(trainer).items()
            if isinstance(value, torch.nn.Module) and trained.isdisjoint(value.modules())
        }

    def names(self) -> set[str]:
        return {f"{type(self._trainer).__name__}.{name}" for name in self._numbers}

    def numbers(self) -> dict[str, Any]:
        return {name: now for name, first in self._numbers.items() if (now := getattr(self._trainer, name)) != first}

    def changed_modules(self) -> dict[str, Any]:
        modules = {name: getattr(self._trainer, name) for name in self._modules}
        return {name: one for name, one in modules.items() if one and fingerprint(one) != self._modules[name]}

    def modules_around_model(self) -> list[str]:
        """Returns the modules that hold the model and parameters of their own, as a loss with a head does."""
        model, wrapped = self._trainer.model, ("model", "model_wrapped", "deepspeed")
        known = {id(one) for one in model.parameters()}
        held = {name: one for name, one in vars(self._trainer).items() if isinstance(one, torch.nn.Module)}
        around = {name: one for name, one in held.items() if name not in (*wrapped, *self._modules)}
        return [name for name, one in around.items() if any(id(part) not in known for part in one.parameters())]

    def modules(self) -> dict[str, Any]:
        return {name: module.state_dict() for name, module in self.changed_modules().items()}

    def load(self, numbers: dict[str, Any], modules: dict[str, Any]) -> None:
        vars(self._trainer).update(numbers)
        for name, state in modules.items():
            getattr(self._trainer, name).load_state_dict(state, strict=False)


class Unsaved:
    """Names, before any fault, the attributes that change during the training and that no checkpoint has."""

    def __init__(self, owners: Iterable[Any], has_state: Callable[[Any], bool], known: Iterable[str] = ()) -> None:
        self._owners = [(one, _own_names(type(one))) for one in owners if one is not None and not has_state(one)]
        self._first, self._told, self._steps = self._sizes(), set(known), 0

    def _sizes(self) -> dict[str, float]:
        return {
            f"{type(owner).__name__}.{name}": value if isinstance(value, (int, float)) else len(value)
            for owner, names in self._owners
            for name, value in vars(owner).items()
            if name in names and isinstance(value, (int, float, list, dict, set, deque))
        }

    def step(self) -> None:
        self._steps += 1
        if self._steps & (self._steps - 1) == 0 or self._steps % 100 == 0:
            self.tell(name for name, size in self._sizes().items() if self._first.get(name) != size)

    def tell(self, names: Iterable[str]) -> None:
        if new := sorted(set(names) - self._told):
            self._told.update(new)
            log(f"a fault would reset {', '.join(new)}: no checkpoint has them")
