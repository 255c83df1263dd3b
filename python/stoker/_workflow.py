"""One run of a workflow."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ._errors import JobFailed
from ._job import Job, cancellation, follow_all, logs_of, requeueing
from ._transport import Transport
from ._waiting import poll

_ACTIVE = ("PENDING", "RUNNING")


class Workflow:
    """A handle from `Client` for one run, whose `id` is such as "w12". Each call asks the cluster."""

    def __init__(self, transport: Transport, metadata: dict[str, Any]) -> None:
        self.id: str = metadata["id"]
        self.name: str = metadata["name"]
        self._transport = transport
        self._path = f"/api/v1/workflows/{self.id}"

    def __repr__(self) -> str:
        return f"Workflow({self.id!r}, {self.name!r})"

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Workflow) and (self.id, self.name) == (other.id, other.name)

    def __hash__(self) -> int:
        return hash(self.id)

    @property
    def state(self) -> str:
        return str(self._transport.request("GET", self._path)["status"]["state"])

    def steps(self) -> dict[str, dict[str, Any]]:
        """Returns each step's `id`, `state`, `needs` and `message` by its name, each behind those that it needs."""
        return {step["name"]: step for step in self._transport.request("GET", self._path)["jobs"]}

    def job(self, step: str) -> Job:
        """Returns the job of a step."""
        steps = self.steps()
        if step not in steps:
            raise ValueError(f"step: expected one of {', '.join(steps)}, found {step!r}")
        return Job(self._transport, steps[step])

    def wait(self, timeout: float | None = None, *, check: bool = False) -> str:
        """Returns the final state. With `check`, any but COMPLETED raises `JobFailed`.

        After `timeout` seconds it raises `TimeoutError`, and the run goes on.
        """
        run = poll(self._transport, self._path, f"workflow {self.id}", timeout, _unfinished)
        state: str = run["status"]["state"]
        if check and state != "COMPLETED":
            ended = [step for step in run["jobs"] if step["state"] not in ("COMPLETED", "SKIPPED")]
            lines = [f"workflow {self.id} is {state}", *map(_describe, ended)]
            if ended and not ended[0].get("service"):
                lines += Job(self._transport, ended[0])._last_lines()
            raise JobFailed("\n".join(lines))
        return state

    def logs(self, follow: bool = False) -> Iterator[str]:
        """Yields step after step, each line behind the step's name: "[train] ...". `follow` waits for each to end."""
        steps = {step["id"]: step for step in self.steps().values() if not step.get("service")}
        lines = follow_all(self._transport, list(steps.values())) if follow else logs_of(self._transport, self.id)
        yield from (f"[{steps[job]['name']}] {line}" for job, line in lines if job in steps)

    def cancel(self, reason: str | None = None, *, force: bool = False) -> None:
        """Cancels the steps that have not ended. With `force`, their workers get no grace period."""
        self._transport.request("POST", self._path + "/cancel", cancellation(reason, force))

    def requeue(self, *, resume: bool = False, restart: bool = False) -> None:
        """Runs the failed and cancelled steps again, and the steps behind them."""
        self._transport.request("POST", self._path + "/requeue", requeueing(resume, restart))


def _unfinished(run: Any) -> str:
    if run["status"]["state"] not in _ACTIVE:
        return ""
    first = [_describe(step) for step in run["jobs"] if step["state"] in (*_ACTIVE, "SCHEDULED")][:1]
    return "; ".join([run["status"]["state"], *first])


def _describe(step: dict[str, Any]) -> str:
    return ": ".join(filter(None, [f"step {step['name']} is {step['state']}", step.get("message")]))
