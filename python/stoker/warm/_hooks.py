"""Tests whether a framework has the private parts that an adapter relies on, whatever its version."""

from __future__ import annotations

import inspect
from typing import Any


def missing(owner: Any, needed: dict[str, str]) -> str:
    """Returns the first attribute or parameter that is missing. `needed` has dotted paths, with their parameters."""
    for path, parameters in needed.items():
        found = owner
        for name in path.split("."):
            if not hasattr(found, name):
                return path
            found = getattr(found, name)
        for name in parameters.split():
            if name not in inspect.signature(found).parameters:
                return f"{path}({name})"
    return ""
