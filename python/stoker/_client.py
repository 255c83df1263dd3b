"""The entry point for programs that use a cluster."""

from __future__ import annotations

import functools
import os
import re
import warnings
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import quote

from . import _archive, _git, _paths, _platform, _upload
from ._discovery import find_servers
from ._errors import ApiError
from ._job import Job
from ._result import Result
from ._transport import Transport, with_query

_NO_UPLOAD = "sha256:" + "0" * 64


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
            raise ValueError("expected one job, found a workflow, schedule or service; use Client.apply")
        return Job(self._transport, self.apply(document, idempotency_key=idempotency_key)["metadata"])

    def apply(self, file: Mapping[str, Any] | None = None, /, *, idempotency_key: str = "", **keys: Any) -> Any:
        """Submits a job, workflow, schedule or service, and returns the controller's reply."""
        written = _document(file, keys)
        check = functools.cache(lambda: self._check(written, idempotency_key))
        document = self._resolve(written, lambda folder, user: self._upload(folder, user, check))
        path = with_query("/api/v1/jobs", {"user": _login_name()})
        reply = self._transport.request("POST", path, document, key=idempotency_key)
        for warning in reply.get("warnings") or []:
            warnings.warn(warning, stacklevel=2)
        return reply

    def _check(self, written: dict[str, Any], idempotency_key: str) -> None:
        """Fails as the submission would, and sends no folder."""
        path = with_query("/api/v1/jobs", {"user": _login_name(), "dryRun": "true"})
        try:
            self._transport.request("POST", path, self._resolve(written, _checked), key=idempotency_key)
        except ApiError as refused:
            if refused.code != "idempotency_key_reused":  # The first submission had a real upload.
                raise

    def estimate(self, file: Mapping[str, Any] | None = None, /, **keys: Any) -> Any:
        """Returns what would happen to a job. Nothing is submitted or uploaded."""
        document = self._resolve(_document(file, keys), lambda folder, user: _NO_UPLOAD)
        return self.request("POST", "/api/v1/estimates", document, user=_login_name())

    def job(self, id: int | str) -> Job:
        """Finds a job by its number, or an array's task by a name such as "12_7"."""
        if not re.fullmatch(r"[0-9]+(_[0-9]+)?", str(id)):
            raise ValueError(f"id: expected a job such as 12 or '12_7', found {id!r}")
        return Job(self._transport, self.request("GET", f"/api/v1/jobs/{id}")["metadata"])

    def jobs(self, **filters: object) -> Iterator[Job]:
        """Yields jobs, newest first. The filters are those of `GET /api/v1/jobs`, such as `state="active"`."""
        query = {"limit": 1000, **filters, "fields": "metadata.id,metadata.name"}
        while True:
            page = self.request("GET", with_query("/api/v1/jobs", query))
            yield from (Job(self._transport, item["metadata"]) for item in page["items"])
            query["continue"] = page["metadata"]["continue"]
            if not query["continue"] or "limit" in filters:
                return

    def result(self, name: str) -> Result:
        """Finds a named result, or one of its versions, by `[USER/]NAME[:VERSION]`."""
        found = Result(self._transport, name, _login_name())
        found.get()
        return found

    def results(self) -> Iterator[Result]:
        """Yields your named results, and those that are shared with you."""
        query: dict[str, object] = {"limit": 1000}
        while True:
            page = self.request("GET", with_query("/api/v1/results", query))
            yield from (Result(self._transport, f"{item['owner']}/{item['name']}") for item in page["items"])
            query["continue"] = page["metadata"]["continue"]
            if not query["continue"]:
                return

    def upload(self, folder: str | os.PathLike[str], *, user: str | None = None) -> str:
        """Sends a folder without what Git ignores, and returns an id that many jobs can name as their `upload`."""
        return self._upload(Path(folder).expanduser(), user, lambda: None)

    def _upload(self, folder: str | os.PathLike[str], user: str | None, before_long_read: Callable[[], None]) -> str:
        target = with_query("/api/v1/uploads", {"user": user or _login_name()})
        return _upload.upload(Path(folder).resolve(), lambda use: self._transport.tunnel(target, use), before_long_read)

    def request(self, method: str, path: str, /, body: object = None, **query: object) -> Any:
        """Calls any route of the HTTP API. Returns parsed JSON, or the bytes of any other reply."""
        if not path.startswith("/"):
            raise ValueError(f"path: expected one such as /api/v1/nodes, found {path!r}")
        return self._transport.request(method.upper(), with_query(quote(path, safe="/?&=%+,:"), query), body)

    def _resolve(self, file: Any, send: Callable[[str, str | None], str]) -> Any:
        """Replaces the keys that name local folders. What is malformed is left for the controller to explain."""
        if not isinstance(file, Mapping):
            return file
        if isinstance(jobs := file.get("jobs"), Mapping):
            return {**file, "jobs": {name: self._resolve(job, send) for name, job in jobs.items()}}
        if isinstance(jobs, (list, tuple)):
            return {**file, "jobs": [self._resolve(job, send) for job in jobs]}
        top = job = metadata = dict(file)
        if isinstance(file.get("spec"), Mapping):
            job = top["spec"] = dict(file["spec"])
            metadata = top["metadata"] = dict(file.get("metadata") or {})
        _paths.expand(job)
        upload = _paths.local("upload", _path(job.get("upload")))
        workdir = _platform.with_slashes(_path(job.get("workdir")))
        if workdir:
            job["workdir"] = workdir
        if upload and not re.fullmatch("sha256:[0-9a-f]{64}", upload):
            job["upload"] = send(upload, job.get("user"))
            if file.get("kind") != "Service":  # A new commit would restart its replicas.
                _add(job, "env", _git.commit_variables(Path(upload)))
        elif workdir and not upload and not workdir.startswith("/"):
            workdir = _paths.local("workdir", workdir)
            job["workdir"] = _paths.escaped(_platform.node_path(Path(os.path.abspath(workdir))))
            if os.path.normpath(workdir).split(os.sep)[0] in (".", ".."):
                _add(metadata, "labels", {"stoker/relative-workdir": workdir})
        return top


def _document(file: Mapping[str, Any] | None, keys: dict[str, Any]) -> dict[str, Any]:
    if file is not None and not isinstance(file, Mapping):
        raise TypeError(f"expected the keys of a job file, found {file!r}; pass a dict, or run='COMMAND'")
    return {key: value for key, value in {**(file or {}), **keys}.items() if value is not None}


def _checked(folder: str, user: str | None) -> str:
    _upload.check(_archive.list_folder(Path(folder).resolve()))
    return _NO_UPLOAD


def _path(value: object) -> str:
    return os.fsdecode(value) if isinstance(value, (str, os.PathLike)) else ""


def _add(parent: dict[str, Any], key: str, values: dict[str, str]) -> None:
    if values and isinstance(own := parent.get(key) or {}, Mapping):
        parent[key] = {**own, **values}


def _login_name() -> str | None:
    """The default owner, which counts only where the caller may choose one."""
    return os.environ.get("USERNAME" if _platform.WINDOWS else "USER") or None
