"""Reports what a framework logs. Once a worker has reported anything, Stoker no longer reads its printed lines."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Mapping
from typing import Any

from .. import worker

_TRAINING_LOSS = re.compile(r"(train(ing)?[_/])?loss(_step)?")


def report(step: int, total: int | None, logged: Mapping[str, Any]) -> None:
    """Scripts also log texts and tables, and choose any names. Neither may end a training."""
    numbers = {}
    for name, value in logged.items():
        short = re.sub(r"[^A-Za-z0-9_./:-]", "_", str(name)).lstrip("-")[:100]
        if short not in ("", "step", "of") and not isinstance(value, str):
            with contextlib.suppress(TypeError, ValueError, RuntimeError, OverflowError):
                numbers[short] = float(value)
    worker.progress(step, total, **numbers)


def training_loss(logged: Mapping[str, Any]) -> dict[str, Any]:
    """Returns it as `loss`, the name that Stoker's tables show first."""
    name = min(filter(_TRAINING_LOSS.fullmatch, logged), key=len, default=None)
    return {"loss": logged[name]} if name else {}
