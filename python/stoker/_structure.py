"""What a loop changes outside any `state_dict`: flags, parameter groups, and schedulers that were not passed."""

from __future__ import annotations

import gc
from collections import Counter
from typing import Any

import torch
from torch.optim import lr_scheduler

from ._errors import StokerError
from ._ranks import log

_SCHEDULERS = getattr(lr_scheduler, "LRScheduler", lr_scheduler._LRScheduler), lr_scheduler.ReduceLROnPlateau
_PLAIN = bool, int, float, str
_Settings = tuple[list[list[dict[str, Any]]], dict[str, dict[str, Any]]]


class Structure:
    """Only changes since the start of the loop travel, so a script that resumes may be configured anew."""

    def __init__(self, modules: torch.nn.Module, parameters: dict[str, Any], optimizers: list[Any]) -> None:
        self._modules, self._parameters, self._optimizers = modules, parameters, optimizers
        self._schedulers = _find_schedulers(optimizers)
        self._first_flags = {name: parameter.requires_grad for name, parameter in parameters.items()}
        self._first_attributes = {name: _plain(module) for name, module in modules.named_modules()}
        self._before = self._settings()
        self._first_positions = self._settings()[1]
        self._loaded_positions: dict[str, dict[str, Any]] = {}
        self._tried: _Settings | None = None

    def state(self) -> dict[str, Any]:
        names = {id(parameter): name for name, parameter in self._parameters.items()}
        groups, positions = self._settings()
        moved = {name: _changes(self._first_positions[name], now) for name, now in positions.items()}
        return {
            "flags": _changes(self._first_flags, {name: one.requires_grad for name, one in self._parameters.items()}),
            "attributes": {
                name: changes
                for name, module in self._modules.named_modules()
                if (changes := _changes(self._first_attributes.get(name, {}), _plain(module)))
            },
            "groups": [[[names.get(id(p), "") for p in group["params"]] for group in one] for one in groups],
            "positions": moved | self._loaded_positions,
        }

    def load(self, state: dict[str, Any]) -> None:
        """Comes before the optimizers load their states."""
        for name, flag in (self._first_flags | state["flags"]).items():
            if name in self._parameters:
                self._parameters[name].requires_grad_(flag)
        lost = []
        for name, module in self._modules.named_modules():
            for key, value in (self._first_attributes.get(name, {}) | state["attributes"].get(name, {})).items():
                if key == "training" or isinstance(value, float):
                    setattr(module, key, value)
                elif _plain(module).get(key) != value:  # It may describe a cache that this rank lacks.
                    lost.append(f"{type(module).__name__}.{key}")
        if lost:
            log(f"warning: the loop has changed {sorted(set(lost))}, which no state_dict holds; set it in each step")
        for index, optimizer in enumerate(self._optimizers):
            groups = state["groups"][index]
            if missing := [name for group in groups for name in group if name not in self._parameters]:
                name = missing[0] or "a parameter of a module that was not passed"
                raise StokerError(f"the state's optimizer has {name}; pass all layers to Training before the loop")
            del optimizer.param_groups[len(groups) :]
            optimizer.param_groups.extend(dict(optimizer.defaults) for _ in groups[len(optimizer.param_groups) :])
            for number, group in enumerate(optimizer.param_groups):
                group["params"] = [self._parameters[name] for name in groups[number]]
        self._loaded_positions, self._tried = state["positions"], None

    def begin_step(self) -> None:
        self._before = self._settings()

    def before_update(self) -> None:
        """Makes the changes that the script has not made itself by now."""
        if self._tried and _comparable(self._settings()) == _comparable(self._before):
            self._restore(self._tried)  # It made them only in its first try of this step.
        for name, position in self._loaded_positions.items():
            if name not in self._schedulers:
                continue
            before, now = self._before[1][name], _plain(self._schedulers[name])
            if now == before:
                vars(self._schedulers[name]).update(position)
                before.update(position)
            elif max(before.get("last_epoch", 0), now.get("last_epoch", 0)) < position.get("last_epoch", -1):
                raise StokerError(f"{type(self._schedulers[name]).__name__} has started anew; pass it to Training")
        self._loaded_positions, self._tried = {}, None

    def interrupted(self) -> None:
        self._tried = self._settings()

    def undo_step(self) -> None:
        """Otherwise `if step == 9: lr /= 2` would count twice."""
        self._restore(self._before)

    def _settings(self) -> _Settings:
        groups = [list(map(_copy, one.param_groups)) for one in self._optimizers]
        return groups, {name: _plain(scheduler) for name, scheduler in self._schedulers.items()}

    def _restore(self, settings: _Settings) -> None:
        for index, groups in enumerate(settings[0]):
            own = self._optimizers[index].param_groups
            own[:] = own[: len(groups)] + groups[len(own) :]
            for number, group in enumerate(groups):
                if torch.is_tensor(rate := own[number].get("lr")):
                    group["lr"] = rate.fill_(float(group["lr"]))
                own[number].update(group)  # The script may hold this dict.
        for name, position in settings[1].items():
            vars(self._schedulers[name]).update(position)


def _copy(group: dict[str, Any]) -> dict[str, Any]:
    rate = {"lr": group["lr"].clone()} if torch.is_tensor(group.get("lr")) else {}  # Schedulers change it in place.
    return {**group, **rate, "params": list(group["params"])}


def _plain(one: object) -> dict[str, Any]:
    return {key: value for key, value in vars(one).items() if type(value) in _PLAIN}


def _changes(before: dict[str, Any], now: dict[str, Any]) -> dict[str, Any]:
    return {key: value for key, value in now.items() if before.get(key) != value}


def _comparable(settings: _Settings) -> str:
    return repr(([[group | {"params": len(group["params"])} for group in one] for one in settings[0]], settings[1]))


def _find_schedulers(optimizers: list[Any]) -> dict[str, Any]:
    """Returns them under names that are alike on all ranks. An optimizer does not know its schedulers."""
    numbers = {id(optimizer): number for number, optimizer in enumerate(optimizers)}
    found = [one for one in gc.get_objects() if issubclass(type(one), _SCHEDULERS)] if optimizers else []
    nested = {id(child) for one in found for child in getattr(one, "_schedulers", ())}
    named = [
        (f"{numbers[id(one.optimizer)]}.{type(one).__name__}", one)
        for one in found
        if id(getattr(one, "optimizer", None)) in numbers and id(one) not in nested
    ]
    for name, one in named:
        named += [(f"{name}.{index}", child) for index, child in enumerate(getattr(one, "_schedulers", ()))]
    counts = Counter(name for name, _ in named)
    return {name: one for name, one in named if counts[name] == 1}
