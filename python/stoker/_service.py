"""A service: replicas of one job that answer requests."""

from __future__ import annotations

import re
from typing import Any

from ._errors import RolloutFailed, StokerError
from ._job import Job
from ._transport import Transport
from ._waiting import poll

_SETTLED = ("READY", "IDLE", "CANARY")


class Service:
    """A handle from `Client`. Each call asks the cluster, and a change returns before its rollout ends."""

    def __init__(self, transport: Transport, name: str) -> None:
        if not re.fullmatch(r"\w[\w.-]*", name, re.ASCII):
            raise ValueError(f"name: expected that of a service, such as 'chat', found {name!r}")
        self.name = name
        self._transport = transport
        self._path = f"/api/v1/services/{name}"

    def __repr__(self) -> str:
        return f"Service({self.name!r})"

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Service) and self.name == other.name

    def __hash__(self) -> int:
        return hash(self.name)

    @property
    def state(self) -> str:
        return str(self.status()["state"])

    def status(self) -> dict[str, Any]:
        """Returns its `status` in the HTTP API, with `ready`, `desired`, `revision` and `canary`."""
        return dict(self._transport.request("GET", self._path)["status"])

    def wait(self, timeout: float | None = None) -> str:
        """Returns READY, IDLE or CANARY once the rollout has got there. One that fails raises `RolloutFailed`.

        After `timeout` seconds it raises `TimeoutError`, and the rollout goes on.
        """
        status = poll(self._transport, self._path, f"service {self.name}", timeout, _unsettled)["status"]
        if status["rolloutError"]:
            raise RolloutFailed(f"service {self.name}: {status['rolloutError']}")
        return str(status["state"])

    def replicas(self) -> list[Job]:
        """Returns the jobs of its replicas, which have their logs."""
        return [Job(self._transport, {"id": one["job"], "name": self.name}) for one in self.status()["replicas"]]

    def endpoints(self) -> list[str]:
        """Returns `host:port` of each replica that is ready."""
        return [one["address"] for one in self._transport.request("GET", self._path + "/endpoints")["items"]]

    def base_url(self) -> str:
        """Returns a gateway's URL for OpenAI's clients, which ends with /v1."""
        gateways = self._transport.request("GET", "/api/v1/gateways")["items"]
        if not gateways:
            raise StokerError("the cluster has no gateway; start one with `stoker gateway`, or use endpoints()")
        return f"{gateways[0]['url']}/v1"

    def create_key(self, **limits: object) -> str:
        """Returns a new key that can only call this service. Its limits are such as `rate` and `expires`."""
        return str(self._transport.request("POST", "/api/v1/keys", {"models": [self.name], **limits})["secret"])

    def scale(self, replicas: int | None = None, *, min: int | None = None, max: int | None = None) -> None:
        """Fixes the number of replicas, or sets the bounds of autoscaling."""
        self._change("scale", replicas=replicas, min=min, max=max)

    def restart(self) -> None:
        """Replaces all replicas by the rules of a rollout."""
        self._change("restart")

    def canary(self, percent: int) -> None:
        """Sets the share of requests that the new revision gets."""
        self._change("canary", percent=percent)

    def promote(self) -> None:
        """Rolls the canary's revision out to all replicas."""
        self._change("promote")

    def abort(self) -> None:
        """Ends a canary or rollout, and returns to the stable revision."""
        self._change("abort")

    def rollback(self, revision: int | None = None) -> None:
        """Rolls an earlier revision out again, by default the one before the present."""
        self._change("rollback", revision=revision)

    def delete(self) -> None:
        """Its replicas finish their requests, and stop."""
        self._transport.request("DELETE", self._path)

    def _change(self, action: str, **fields: int | None) -> None:
        body = {key: value for key, value in fields.items() if value is not None}
        self._transport.request("POST", f"{self._path}/{action}", body)


def _unsettled(service: Any) -> str:
    status = service["status"]
    if status["rolloutError"] or status["state"] in _SETTLED:
        return ""
    return ": ".join(filter(None, [status["state"], status["message"]]))
