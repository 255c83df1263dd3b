"""One job of a cluster."""

from __future__ import annotations

import math
import os
import posixpath
import time
import warnings
from collections.abc import Generator, Iterator
from pathlib import Path
from typing import Any

from . import _submission
from ._archive import Receiver, unpack_tasks
from ._curve import Curve, curve_of
from ._errors import ApiError, JobFailed, StokerError, Unavailable
from ._log_groups import AS_BYTES, RankGroup, add_texts
from ._platform import local_name
from ._result import Result, save
from ._transport import Transport, pages, with_query

_ACTIVE = ("PENDING", "SCHEDULED", "RUNNING")
_POLL_SECONDS = 0.5
_GROUP_SECONDS = 1
_LOOK_SECONDS = 0.01
_FAILURE_LINES = 10
_MAX_SET_JOBS = 200


def _pause(asked_at: float, max_seconds: float = math.inf) -> None:
    """Spaces the requests to a controller that answers at once, because too many requests wait."""
    time.sleep(max(0, min(max_seconds, asked_at + _POLL_SECONDS - time.monotonic())))


def cancellation(reason: str | None, force: bool) -> dict[str, object]:
    return {key: value for key, value in (("reason", reason), ("force", force)) if value}


def requeueing(resume: bool, restart: bool) -> dict[str, object]:
    return {key: value for key, value in (("resume", resume), ("restart", restart)) if value}


class Job:
    """A handle from `Client`. Each call asks the cluster."""

    def __init__(self, transport: Transport, metadata: dict[str, Any]) -> None:
        self.id: int = metadata["id"]
        self.name: str = metadata["name"]
        self._transport = transport
        self._path = f"/api/v1/jobs/{self.id}"

    def __repr__(self) -> str:
        return f"Job({self.id}, {self.name!r})"

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Job) and (self.id, self.name) == (other.id, other.name)

    def __hash__(self) -> int:
        return hash(self.id)

    @property
    def state(self) -> str:
        return str(self.status()["state"])

    def status(self) -> dict[str, Any]:
        """Returns the job's `status` in the HTTP API, with `exitCode`, `progress` and `checkpoint`."""
        return dict(self._transport.request("GET", self._path)["status"])

    def tasks(self) -> list[dict[str, Any]]:
        """Returns a row for each task of an array, with `name`, `index`, `state`, `values`, `step` and `metrics`."""
        return [row for page in pages(self._transport, self._path + "/tasks", {}) for row in page]

    def task(self, index: int) -> Job:
        """Returns one task of an array."""
        return Job(self._transport, self._transport.request("GET", f"{self._path}_{index:d}")["metadata"])

    def best(self) -> BestTask:
        """Returns the completed task of a sweep with the best value of `search.metric`, so far."""
        status = self.status()
        if not (best := (status["tasks"] or {}).get("best")):
            why = "it needs `search.metric`, and a completed task that has reported that"
            raise StokerError(f"job {self.id} is {status['state']}, and has no best task: {why}")
        return BestTask(self._transport, self.name, best)

    def curves(self) -> dict[str, Curve]:
        """Returns the metrics that the job has reported, by name. Those of an array are with its tasks."""
        return {one["name"]: curve_of(one) for one in self._transport.request("GET", self._path + "/series")["items"]}

    def repeat(self, *, idempotency_key: str = "", **changes: Any) -> Job:
        """Submits a new job with this one's code, settings and inputs, changed by these keys of a job file.

        Maps such as `env` are merged, and None removes a key.
        """
        reply = _submission.submit(self._transport, {**changes, "from": self.id}, idempotency_key)
        return Job(self._transport, reply["metadata"])

    def why(self) -> str:
        """Returns why the job waits, or else its status in words."""
        return str(self._transport.request("GET", self._path + "/why")["summary"])

    def cancel(self, reason: str | None = None, *, force: bool = False) -> None:
        """With `force`, workers get no grace period, also those of a job that has ended."""
        self._transport.request("POST", self._path + "/cancel", cancellation(reason, force))

    def requeue(self, *, resume: bool = False, restart: bool = False) -> None:
        """Runs the job again under its id. Of an array, the tasks that run or did not complete."""
        reply = self._transport.request("POST", self._path + "/requeue", requeueing(resume, restart))
        for warning in reply.get("warnings") or []:
            warnings.warn(warning, stacklevel=2)

    def wait(self, timeout: float | None = None, *, check: bool = False) -> str:
        """Returns the final state. With `check`, any but COMPLETED raises `JobFailed`.

        After `timeout` seconds it raises `TimeoutError`, and the job keeps running.
        """
        deadline = time.monotonic() + (math.inf if timeout is None else timeout)
        path = with_query(self._path, {"fields": "status.state,status.message,status.reason"})
        while True:
            asked_at = time.monotonic()
            try:
                # Half of the time, so that the reply arrives before the deadline.
                wait = (deadline - asked_at) / 2
                status = self._transport.request("GET", path, deadline=deadline, wait=wait)["status"]
            except Unavailable as failed:
                if time.monotonic() < deadline:
                    raise
                raise TimeoutError(f"the state of job {self.id} is unknown after {timeout} s: {failed}") from failed
            state: str = status["state"]
            if state not in _ACTIVE:
                if check and state != "COMPLETED":
                    raise JobFailed("\n".join([f"job {self.id} is {state}: {status['message']}", *self._last_lines()]))
                return state
            if (left := deadline - time.monotonic()) <= 0:
                why = f": {status['reason']['message']}" if status.get("reason") else ""
                raise TimeoutError(f"job {self.id} is still {state} after {timeout} s{why}")
            _pause(asked_at, left)

    def _last_lines(self) -> list[str]:
        """Returns the end of the log, or nothing if it cannot be read at once."""
        path = with_query(self._path + "/lines", {"tail": _FAILURE_LINES})
        try:
            items = self._transport.request("GET", path, deadline=time.monotonic() + 5)["items"]
        except StokerError:
            return []
        return [f"  [{line['rank']}] {line['text'][:500]}" for line in items[-_FAILURE_LINES:]]

    def logs(
        self,
        follow: bool = False,
        *,
        rank: int | str | None = None,
        attempt: int | None = None,
        role: str | None = None,
    ) -> Iterator[str]:
        """Yields the lines of the newest attempt, without line ends. `rank` is a number, or a list such as "0-7,12".

        `follow` waits for more until the job ends, through later attempts unless `attempt` names one.
        An array yields task after task, each line behind the task's name: "[12_7] ...".
        With `role`, it yields the lines of that role's workers, and `rank` is a number within the role.
        """
        if role is not None:
            rank = role if rank is None else f"{role}.{rank}"
        status = self.status()
        if status["tasks"] and not follow:
            yield from (line for _, line in logs_of(self._transport, self.id, rank, attempt))
            return
        if status["tasks"]:
            rows = [row for row in self.tasks() if row["attempt"] >= (attempt or 1) or row["state"] in _ACTIVE]
            yield from (line for _, line in follow_all(self._transport, rows, rank, attempt))
            return
        if attempt is not None:
            yield from self._lines(attempt, rank, follow)
            return
        last = 0
        while True:
            later = [one["number"] for one in status.get("attempts") or [] if one["number"] > last]
            if later:
                last = min(later) if last else max(later)
                yield from self._lines(last, rank, follow)
            if not follow or not later and status["state"] not in _ACTIVE:
                return
            asked_at, goal = time.monotonic(), status.get("attempt", last) + 1
            wait = 0 if later else math.inf
            status = self._transport.request("GET", self._path, wait=wait, goal=f"attempt={goal}")["status"]
            if not later and status["state"] in _ACTIVE and status.get("attempt", last) < goal:
                _pause(asked_at)

    def _lines(
        self, attempt: int, rank: int | str | None, follow: bool, first_page: dict[str, Any] | None = None
    ) -> Iterator[str]:
        groups = [RankGroup({"attempt": attempt, "rank": rank})]
        while groups:
            asked_at, moved = time.monotonic(), False
            for group in list(groups) if follow else groups[:1]:
                # Only the first group waits, and not for ever while there are others.
                longest = _GROUP_SECONDS if len(groups) > 1 else math.inf
                wait = 0 if not follow else longest if group is groups[0] else _LOOK_SECONDS
                page, first_page = first_page or self._page(group, wait), None
                if page is None:
                    groups.remove(group)
                    continue
                groups += group.next_group(page)
                yield from group.lines(page)
                done = group.is_done(page, follow)
                moved = moved or done or page["more"] or follow and bool(page["items"])
                if done:
                    groups.remove(group)
                    yield from group.unfinished.values()
                    for one in group.missing(page):
                        warnings.warn(f"log of job {self.id}, rank {one['rank']}: {one['message']}", stacklevel=3)
            if groups and not moved:
                _pause(asked_at)

    def _page(self, group: RankGroup, wait: float) -> dict[str, Any] | None:
        """Returns None for a group behind the job's last rank."""
        try:
            path = with_query(self._path + "/lines", group.query)
            page: dict[str, Any] = self._transport.request("GET", path, wait=wait, headers=AS_BYTES)
        except ApiError as refused:
            if group.first_rank and refused.code == "invalid_parameter":
                return None
            raise
        add_texts(page, [page])
        return page

    def save(self, name: str, *, checkpoint: bool = False) -> Result:
        """Makes its result, or its newest checkpoint, the next version of `name`. Returns when a copy exists."""
        return save(self._transport, self.id, name, checkpoint)

    def result(self) -> Result:
        """Returns the newest version that the job's key `result` has made of its files."""
        job = self._transport.request("GET", self._path)
        if not (name := job["spec"].get("result")):
            raise StokerError(f"job {self.id} has no key `result`; save(NAME) names its result, and download() gets it")
        if job["status"]["state"] != "COMPLETED":
            raise StokerError(f"job {self.id} is {job['status']['state']}, and only a completed job saves {name}")
        named = f"{job['spec']['user']}/{name}"
        for version in Result(self._transport, named).get()["versions"]:
            if version["job"] == self.id and not version["checkpoint"]:
                return Result(self._transport, f"{named}:{version['version']}")
        raise StokerError(f"{name} has no version of job {self.id}; it was deleted, or the job has written no file")

    def download(
        self,
        path: str = "",
        to: str | os.PathLike[str] = ".",
        *,
        rank: int | None = None,
        attempt: int | None = None,
        partial: bool = False,
    ) -> Path:
        """Copies a file or folder of the job's outputs, by default all, and returns the local path.

        As with `cp`, an existing folder `to` gets it under its own name. A file is replaced only once it is whole.
        An array copies each task that has run into `to`/INDEX. If some lack `path`, the others are copied first.
        A partial result is an error, unless `partial` asks for what can be read of it.
        """
        to = os.path.expanduser(to)
        path = "/".join(part for part in path.split("/") if part not in ("", "."))
        name = local_name(posixpath.basename(path))
        query = {"path": path, "rank": rank, "attempt": attempt, "partial": "true" if partial else None}
        target = Path(to)
        if self.status()["tasks"]:
            source = with_query(self._path + "/task-files", query)
            failed = self._transport.tunnel(source, lambda tunnel: unpack_tasks(tunnel, target, name))
            if failed:
                failures = [f"{self.id}_{index}: {why}" for index, why in failed.items()]
                raise StokerError("\n".join([f"tasks not copied: {len(failures)}", *failures[:_FAILURE_LINES]]))
            return target
        if target.is_dir() or os.fspath(to).endswith(("/", os.sep)):
            target = target.resolve() / name
        target.parent.mkdir(parents=True, exist_ok=True)
        source = with_query(self._path + "/files", query)
        self._transport.tunnel(source, lambda tunnel: Receiver(tunnel).unpack(target))
        return target


def logs_of(
    transport: Transport,
    jobs: int | str,
    rank: int | str | None = None,
    attempt: int | None = None,
    follow: bool = False,
) -> Generator[tuple[int, str], None, int | None]:
    """Yields the lines of an array or a workflow's run, each with the id of its job or array.

    Only a long log takes requests of its own. With `follow`, it returns the first job that has not ended, unread.
    """
    query = {"jobs": jobs, "rank": rank, "attempt": attempt, "ended": follow or None}
    while True:
        reply = transport.request("GET", with_query("/api/v1/lines", query), headers=AS_BYTES)
        add_texts(reply, [item["page"] for item in reply["items"]])
        for item in reply["items"]:
            page, label = item["page"], f"[{item['task']}] " if item["task"] else ""
            lines = Job(transport, {"id": page["job"], "name": ""})._lines(page["attempt"], rank, follow, page)
            yield from ((item["job"], label + line) for line in lines)
        if not reply["cursor"]:
            unfinished: int | None = reply.get("unfinished")
            return unfinished
        query["cursor"] = reply["cursor"]


def follow_all(
    transport: Transport, rows: list[dict[str, Any]], rank: int | str | None = None, attempt: int | None = None
) -> Iterator[tuple[int, str]]:
    """Follows an array's tasks or a run's steps in turn, and yields as `logs_of`, which reads those that have ended."""
    first = 0
    while ids := [row["id"] for row in rows[first : first + _MAX_SET_JOBS]]:
        unfinished = yield from logs_of(transport, ",".join(map(str, ids)), rank, attempt, follow=True)
        first += len(ids) if unfinished is None else ids.index(unfinished) + 1
        if unfinished is not None:
            row = rows[first - 1]
            label = f"[{row['name']}] " if "index" in row else ""
            lines = Job(transport, row).logs(True, rank=rank, attempt=attempt)
            yield from ((row["id"], label + line) for line in lines)


class BestTask(Job):
    """The best task of a sweep, with its `value` of the metric and its `values` of the matrix."""

    def __init__(self, transport: Transport, name: str, best: dict[str, Any]) -> None:
        super().__init__(transport, {"id": best["id"], "name": name})
        self.value: float | None = best["value"]
        self.values: dict[str, str] = best["values"]
