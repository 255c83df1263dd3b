"""The entry point for programs that use a cluster."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import quote

from . import _submission
from ._discovery import find_servers
from ._errors import StokerError
from ._job import Job
from ._result import Result
from ._service import Service
from ._submission import login_name
from ._transport import Transport, pages, with_query
from ._workflow import Workflow


class Client:
    """Finds server, token and certificate authority as the CLI does, unless arguments name them.

    `server` may list several controllers, separated by commas. A request that is safe to repeat is repeated for
    `retry_for` seconds while none answers; before the first answer, for at most 10.
    """

    def __init__(
        self,
        server: str | None = None,
        *,
        token: str | None = None,
        ca: str | os.PathLike[str] | None = None,
        cluster: str | None = None,
        retry_for: float = 600,
    ) -> None:
        given = (server or "", (token or "").strip(), Path(ca).absolute() if ca else None, cluster or "")
        self._transport = Transport(lambda: find_servers(*given), retry_for)

    def submit(self, file: Mapping[str, Any] | None = None, /, *, idempotency_key: str = "", **keys: Any) -> Job:
        """Submits one job, given by the keys of a job file. The same `idempotency_key` returns the same job."""
        document = _document(file, keys)
        if document.get("kind") == "Service" or {"jobs", "schedule"} & {*document, *document.get("spec", ())}:
            advice = "use Client.submit_workflow, Client.submit_service or Client.apply"
            raise ValueError(f"expected one job, found a workflow, schedule or service; {advice}")
        return Job(self._transport, _submission.submit(self._transport, document, idempotency_key)["metadata"])

    def submit_workflow(
        self, file: Mapping[str, Any] | None = None, /, *, idempotency_key: str = "", **keys: Any
    ) -> Workflow:
        """Starts a run of the steps in `jobs`. The other keys, such as `upload` and `env`, apply to all steps."""
        document = _document(file, keys)
        if "jobs" not in document:
            raise ValueError("jobs: expected the steps of a workflow, found none; for one job, use Client.submit")
        if "schedule" in document:
            raise ValueError("schedule: expected one run, found a schedule; use Client.apply")
        reply = _submission.submit(self._transport, document, idempotency_key)
        if not reply["metadata"].get("id"):
            raise StokerError("the steps were submitted, but a run has no id until all controllers are upgraded")
        return Workflow(self._transport, reply["metadata"])

    def submit_service(
        self, file: Mapping[str, Any] | None = None, /, *, idempotency_key: str = "", **keys: Any
    ) -> Service:
        """Creates a service, or starts a rolling update of the one with its name. `kind` may be left out."""
        document = {"kind": "Service", **_document(file, keys)}
        if document["kind"] != "Service" or "jobs" in document:
            raise ValueError("expected a service, found a job or workflow; use Client.submit or Client.submit_workflow")
        reply = _submission.submit(self._transport, document, idempotency_key)
        return Service(self._transport, reply["metadata"]["name"])

    def apply(self, file: Mapping[str, Any] | None = None, /, *, idempotency_key: str = "", **keys: Any) -> Any:
        """Submits a job, workflow, schedule or service, and returns the controller's reply."""
        return _submission.submit(self._transport, _document(file, keys), idempotency_key)

    def estimate(self, file: Mapping[str, Any] | None = None, /, **keys: Any) -> Any:
        """Returns what would happen to a job. Nothing is submitted or uploaded."""
        document = _submission.resolve(_document(file, keys), lambda folder, user: _submission.NO_UPLOAD)
        return self.request("POST", "/api/v1/estimates", document, user=login_name())

    def job(self, id: int | str) -> Job:
        """Finds a job by its number, or an array's task by a name such as "12_7"."""
        if not re.fullmatch(r"[0-9]+(_[0-9]+)?", str(id)):
            raise ValueError(f"id: expected a job such as 12 or '12_7', found {id!r}")
        return Job(self._transport, self.request("GET", f"/api/v1/jobs/{id}")["metadata"])

    def jobs(self, **filters: object) -> Iterator[Job]:
        """Yields jobs, newest first. The filters are those of `GET /api/v1/jobs`, such as `state="active"`."""
        query = {**filters, "fields": "metadata.id,metadata.name"}
        for page in pages(self._transport, "/api/v1/jobs", query):
            yield from (Job(self._transport, item["metadata"]) for item in page)
            if "limit" in filters:
                return

    def workflow(self, id: str) -> Workflow:
        """Finds a run by its id, such as "w12", or your newest run by the workflow's name."""
        if not isinstance(id, str) or not id:
            raise ValueError(f"id: expected a run such as 'w12', or a workflow's name, found {id!r}")
        path = with_query(f"/api/v1/workflows/{quote(id, safe='')}", {"user": login_name()})
        return Workflow(self._transport, self._transport.request("GET", path)["metadata"])

    def workflows(self, *, user: str | None = None) -> Iterator[Workflow]:
        """Yields the runs of workflows, newest first."""
        for page in pages(self._transport, "/api/v1/workflows", {"user": user}):
            yield from (Workflow(self._transport, item["metadata"]) for item in page)

    def service(self, name: str) -> Service:
        """Finds a service by its name."""
        found = Service(self._transport, name)
        found.status()
        return found

    def services(self) -> Iterator[Service]:
        """Yields the services, by name."""
        for page in pages(self._transport, "/api/v1/services", {}):
            yield from (Service(self._transport, item["metadata"]["name"]) for item in page)

    def result(self, name: str) -> Result:
        """Finds a named result, or one of its versions, by `[USER/]NAME[:VERSION]`."""
        found = Result(self._transport, name, login_name())
        found.get()
        return found

    def results(self) -> Iterator[Result]:
        """Yields your named results, and those that are shared with you."""
        for page in pages(self._transport, "/api/v1/results", {}):
            yield from (Result(self._transport, f"{item['owner']}/{item['name']}") for item in page)

    def upload(self, folder: str | os.PathLike[str], *, user: str | None = None) -> str:
        """Sends a folder without what Git ignores, and returns an id that many jobs can name as their `upload`."""
        return _submission.upload(self._transport, Path(folder).expanduser(), user, lambda: None)

    def request(self, method: str, path: str, /, body: object = None, **query: object) -> Any:
        """Calls any route of the HTTP API. Returns parsed JSON, or the bytes of any other reply."""
        if not path.startswith("/"):
            raise ValueError(f"path: expected one such as /api/v1/nodes, found {path!r}")
        return self._transport.request(method.upper(), with_query(quote(path, safe="/?&=%+,:"), query), body)


def _document(file: Mapping[str, Any] | None, keys: dict[str, Any]) -> dict[str, Any]:
    if file is not None and not isinstance(file, Mapping):
        raise TypeError(f"expected the keys of a job file, found {file!r}; pass a dict, or run='COMMAND'")
    return {key: value for key, value in {**(file or {}), **keys}.items() if value is not None}
