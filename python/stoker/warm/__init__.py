"""Continues a training script from the state of its surviving ranks: `python -m stoker.warm train.py`.

Scripts for Transformers' `Trainer` and Lightning need no change. A loop of one's own adds three lines:

    from stoker import warm
    checkpoint = warm.resumed or checkpoint     # where it loads its checkpoint
    warm.mark(step, state(), model)             # after each optimizer step
"""

from __future__ import annotations

from typing import Any

__all__ = ["mark", "resumed"]

resumed: Any
"""The last marked state, or None at the first start. Read it once the data is set up."""

_running_rank: Any = None


def mark(step: int, state: object, model: Any, *models: Any) -> None:
    """Remembers `state`, which is what a checkpoint holds after `step` steps. Outside `stoker.warm` it does nothing.

    Tensors are not copied, except for the models' buffers: until the next call only an optimizer may change them.
    """
    if _running_rank:
        _running_rank.mark_state(int(step), state, [model, *models])


def __getattr__(name: str) -> Any:
    if name != "resumed":
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return _running_rank.resume_loop() if _running_rank else None
