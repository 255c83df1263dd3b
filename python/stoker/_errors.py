"""The package's exceptions."""

from __future__ import annotations

from typing import Any


class StokerError(Exception):
    """The base of all errors of this package."""


class Unavailable(StokerError):
    """No controller answered in time."""


class JobFailed(StokerError):
    """A job, or a workflow's run, ended in a state other than COMPLETED."""


class RolloutFailed(StokerError):
    """The new revision of a service did not become ready."""


class ApiError(StokerError):
    """A controller refused a request. `problem` is its reply, and `code` a name such as `unknown_job`."""

    def __init__(self, status: int, problem: dict[str, Any]) -> None:
        super().__init__(status, problem)
        self.status = status
        self.problem = problem
        self.code: str = problem.get("code", "")

    def __str__(self) -> str:
        fields = [f"{one['pointer'].lstrip('/')}: {one['message']}" for one in self.problem.get("errors") or []]
        lines = fields or [self.problem.get("detail") or f"HTTP status {self.status}", self.problem.get("help", "")]
        return "\n".join(filter(None, lines))
