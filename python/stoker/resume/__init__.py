"""Makes the saves of Transformers and Lightning the job's checkpoints, and resumes them. It has no public names.

A job's `sitecustomize` installs it under `checkpoint.framework: auto`, and `stoker.warm` always does.
"""

from __future__ import annotations

import functools
import importlib
from typing import Any

from .._imports import AfterImport
from ._states import hide_own_checkpoint

_ADAPTERS = {
    "transformers.trainer": "_transformers",
    "lightning.pytorch": "_lightning",
    "pytorch_lightning": "_lightning",
}


@functools.cache
def _install() -> None:
    hide_own_checkpoint()
    AfterImport({name: functools.partial(_adapt, adapter) for name, adapter in _ADAPTERS.items()})


def _adapt(adapter: str, module: Any) -> None:
    importlib.import_module(f"{__name__}.{adapter}").install(module)
