"""The metrics that a job has reported."""

from __future__ import annotations

import math
from dataclasses import dataclass
from datetime import datetime
from typing import Any


@dataclass(frozen=True)
class Curve:
    """One metric, the oldest point first. The three lists have the same length, as a plot needs them."""

    name: str
    steps: list[int | None]
    values: list[float]
    """NaN where the job has reported no finite number."""
    times: list[datetime]


def curve_of(series: dict[str, Any]) -> Curve:
    points = series["points"]
    return Curve(
        series["name"],
        [point["step"] for point in points],
        [math.nan if point["value"] is None else float(point["value"]) for point in points],
        [datetime.fromisoformat(point["at"].replace("Z", "+00:00")) for point in points],
    )
