"""Waits for what a controller does not announce."""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from typing import Any

from ._errors import Unavailable
from ._transport import Transport

_POLL_SECONDS = 0.5


def poll(transport: Transport, path: str, what: str, timeout: float | None, why_not: Callable[[Any], str]) -> Any:
    """Returns the first reply for which `why_not` is empty. After `timeout`, its text is in the `TimeoutError`."""
    deadline = time.monotonic() + (math.inf if timeout is None else timeout)
    while True:
        try:
            # The last look, which is the only one with a timeout of 0, has time for its reply.
            reply = transport.request("GET", path, deadline=deadline + _POLL_SECONDS)
        except Unavailable as failed:
            if time.monotonic() < deadline:
                raise
            raise TimeoutError(f"the state of {what} is unknown after {timeout} s: {failed}") from failed
        if not (why := why_not(reply)):
            return reply
        if (left := deadline - time.monotonic()) <= 0:
            raise TimeoutError(f"after {timeout} s, {what} is still {why}")
        time.sleep(min(left, _POLL_SECONDS))
