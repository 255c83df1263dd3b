"""What protects a training, as `stoker job` shows it. The controller has the same numbers in `TrainingProtection`."""

from __future__ import annotations

import contextlib
from enum import IntEnum

from .. import worker


class Protection(IntEnum):
    SURVIVORS = 1
    FRAMEWORK = 2
    # The framework's checkpoints, because the survivors' state cannot be used.
    SHARDED = 3
    OTHER_LOOP = 4
    NO_RESCUE = 5
    NONE = 6

    def report(self) -> None:
        with contextlib.suppress(OSError):
            worker._report(f"scalar stoker.protection {self.value} --step 0")
