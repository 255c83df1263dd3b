"""Reads the log of a job in the groups of ranks that a controller reads at once."""

from __future__ import annotations

import math
import time
from collections.abc import Iterator
from typing import Any

AS_BYTES = {"Accept": "application/vnd.stoker.lines+parts, application/json"}  # One item then holds many lines.
_RANKS = 64
_RECONNECT_SECONDS = 20
_MAX_LINE_CHARS = 1 << 20


def add_texts(reply: dict[str, Any], log_pages: list[dict[str, Any]]) -> None:
    """Puts the texts that came as bytes into the items of a reply's pages."""
    items = [item for page in log_pages for item in page["items"]]
    for index, part in enumerate(reply.pop("parts", ())):
        items[index]["text"] = str(part, "utf-8", "replace")


class RankGroup:
    """The place in the log of some ranks. `first_rank` is 0 for the group that the caller has asked for."""

    def __init__(self, query: dict[str, object], first_rank: int = 0) -> None:
        self.query = query
        self.first_rank = first_rank
        self.unfinished: dict[int, str] = {}
        self._dropped: list[dict[str, Any]] = []
        self._has_next = False
        self._deadline = math.inf

    def next_group(self, page: dict[str, Any]) -> list[RankGroup]:
        """Returns the group behind this one, once. The job may have none of its ranks."""
        ranks = [one["rank"] for one in page["missing"] if one.get("code") == "too_many_ranks"]
        if self._has_next or not ranks and not self.first_rank:
            return []
        self._has_next = True
        first = ranks[0] if ranks else self.first_rank + _RANKS
        return [RankGroup({"attempt": self.query["attempt"], "rank": f"{first}-{first + _RANKS - 1}"}, first)]

    def lines(self, page: dict[str, Any]) -> Iterator[str]:
        """Yields the lines that this page ends, and moves on behind it."""
        self.query["cursor"] = page["cursor"]
        self._dropped += [one for one in page["missing"] if one.get("code") == "dropped"]
        for line in page["items"]:
            *whole, text = (self.unfinished.pop(line["rank"], "") + line["text"]).split("\n")
            yield from whole
            if line["open"] and len(text) < _MAX_LINE_CHARS:
                self.unfinished[line["rank"]] = text
            else:
                yield text

    def is_done(self, page: dict[str, Any], follow: bool) -> bool:
        """Returns whether this page is the last one to read."""
        if page["more"] or follow:
            return not page["more"] and bool(page.get("complete"))
        # Nodes need a moment to reconnect to a restarted controller.
        self._deadline = min(self._deadline, time.monotonic() + _RECONNECT_SECONDS)
        return time.monotonic() > self._deadline or all(one.get("code") != "unavailable" for one in page["missing"])

    def missing(self, last_page: dict[str, Any]) -> list[dict[str, Any]]:
        """Returns the ranks of which lines were not read."""
        lasting = [one for one in last_page["missing"] if one.get("code") not in ("too_many_ranks", "dropped")]
        return self._dropped + lasting
