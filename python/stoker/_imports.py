"""Hooks into the import of a module."""

from __future__ import annotations

import importlib.util
import sys
from collections.abc import Callable, Mapping
from types import ModuleType
from typing import Any


class AfterImport:
    """Calls a function with a module once that is imported. An earlier import would miss the script's variables."""

    def __init__(self, functions: Mapping[str, Callable[[Any], None]]) -> None:
        self._functions = {name: one for name, one in functions.items() if name not in sys.modules}
        loaded = [name for name in functions if name in sys.modules]
        sys.meta_path.insert(0, self)
        for name in loaded:
            functions[name](sys.modules[name])

    def find_spec(self, name: str, path: Any, target: Any = None) -> Any:
        if not (function := self._functions.pop(name, None)):
            return None
        spec: Any = importlib.util.find_spec(name)
        self._functions[name] = function  # Libraries also look for modules that they do not import.
        if spec and spec.loader:
            execute = spec.loader.exec_module

            def execute_and_call(module: ModuleType) -> None:
                execute(module)
                function(module)

            spec.loader.exec_module = execute_and_call
        return spec
