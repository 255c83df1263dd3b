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


def _fingerprint(module: Any) -> list[int]:
    tensors = [getattr(one.data, "_local_tensor", one.data) for one in module.parameters()]
    return [checksum(one.flatten()[:256]) for one in tensors if type(one) is torch.Tensor and not one.is_meta]


class Carried:
    """A subclass of `Trainer` may count, and keep further models, as those of TRL do."""

    def __init__(self, trainer: Any) -> None:
        self._trainer = trainer
        own = {name: value for name, value in vars(trainer).items() if name in _own_names(type(trainer))}
        self._numbers = {name: value for name, value in own.items() if type(value) in (int, float)}
        trained = set(trainer.model.modules())
        self._modules = {
            name: _fingerprint(value)
            for name, value in vars(trainer).items()
            if isinstance(value, torch.nn.Module) and trained.isdisjoint(value.modules())
        }

    def names(self) -> set[str]:
        return {f"{type(self._trainer).__name__}.{name}" for name in self._numbers}

    def numbers(self) -> dict[str, Any]:
        return {name: now for name, first in self._numbers.items() if (now := getattr(self._trainer, name)) != first}

    def changed_modules(self) -> dict[str, Any]:
        modules = {name: getattr(self._trainer, name) for name in self._modules}
        return {name: one for name, one in modules.items() if one and _fingerprint(one) != self._modules[name]}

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
