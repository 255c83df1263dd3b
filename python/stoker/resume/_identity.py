"""Which of a job's recorded trainings a new call of `train` or `fit` continues.

A training has features, each a digest. Those in `DEFINING` must all be equal. The others may differ between starts, as
unseeded first weights do, and decide between trainings that are otherwise alike. A record has the values of all ranks.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

# With the words for the log.
DEFINING = {
    "command": "command",
    "model": "model",
    "settings": "settings",
    "folder": "folder",
    "data": "data",
    "loops": "loop variables",
    "worker": "worker",
}
# `details` are attributes that may follow the start, and the order of a random split. `position` counts the
# trainings of one start.
_TIE_BREAKERS = ("details", "weights", "path", "arguments", "calls", "lines")

Features = dict[str, str]


def digest(value: object) -> str:
    return hashlib.sha256(repr(value).encode()).hexdigest()[:10]


@dataclass
class Record:
    key: str
    features: dict[str, list[str]]
    finished: bool = False

    @staticmethod
    def of(key: str, ranks: Iterable[Features], finished: bool = False) -> Record:
        ranks = list(ranks)
        return Record(key, {name: sorted({one[name] for one in ranks}) for name in ranks[0]}, finished)

    @staticmethod
    def read(fields: dict[str, Any]) -> Record:
        return Record(str(fields["key"]), dict(fields["features"]), bool(fields["finished"]))

    def has(self, own: Features, name: str) -> bool:
        return own[name] in self.features.get(name, ())

    def differences(self, own: Features) -> list[str]:
        """Returns why this is another training; nothing if it may be the same."""
        # Each rank had its own part of the data, and the parts are others now.
        divided = len(self.features.get("data", ())) > 1 and not self.has(own, "ranks")
        ignored = ("data",) * divided + ("worker",) * (not self.has(own, "ranks"))
        if found := [words for name, words in DEFINING.items() if not self.has(own, name) and name not in ignored]:
            return found
        # A finished state would skip a training, so it needs more evidence.
        if self.finished and not self.has(own, "calls"):
            return ["place in the script"]
        if not self.has(own, "arguments") and (self.finished or not self.has(own, "position")):
            return ["arguments"]
        interrupted_here = not self.finished and self.has(own, "position") and self.has(own, "calls")
        return [] if self.has(own, "details") or interrupted_here else ["attributes or random split"]


def choose(own: Features, records: list[Record]) -> list[Record]:
    """Returns the records that could be meant. The features that tell them apart must agree on one."""
    possible = [one for one in records if not one.differences(own)]
    left = possible
    for name in _TIE_BREAKERS:
        if any(one.has(own, name) for one in possible):
            left = [one for one in left if one.has(own, name)]
    return left or possible
