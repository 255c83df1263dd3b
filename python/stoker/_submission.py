"""Sends job files, with the local folders that they name."""

from __future__ import annotations

import functools
import os
import re
import warnings
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from . import _archive, _git, _paths, _platform, _upload
from ._errors import ApiError
from ._result import Result
from ._transport import Transport, with_query

NO_UPLOAD = "sha256:" + "0" * 64
_LOCAL_KEYS = ("upload", "workdir", "user")
"""What a step means on this machine depends on them, also if they are at the top of its workflow."""


def submit(transport: Transport, written: dict[str, Any], idempotency_key: str) -> Any:
    """Returns the controller's reply. Its warnings name the line that has called the caller."""
    check = functools.cache(lambda: _check(transport, written, idempotency_key))
    # Once, so that all steps get the same code.
    send = functools.cache(lambda folder, user: upload(transport, folder, user, check))
    path = with_query("/api/v1/jobs", {"user": login_name()})
    reply = transport.request("POST", path, resolve(written, send), key=idempotency_key)
    for warning in reply.get("warnings") or []:
        warnings.warn(warning, stacklevel=3)
    return reply


def _check(transport: Transport, written: dict[str, Any], idempotency_key: str) -> None:
    """Fails as the submission would, and sends no folder."""
    path = with_query("/api/v1/jobs", {"user": login_name(), "dryRun": "true"})
    try:
        transport.request("POST", path, resolve(written, _checked), key=idempotency_key)
    except ApiError as refused:
        if refused.code != "idempotency_key_reused":  # The first submission had a real upload.
            raise


def upload(
    transport: Transport, folder: str | os.PathLike[str], user: str | None, before_long_read: Callable[[], None]
) -> str:
    target = with_query("/api/v1/uploads", {"user": user or login_name()})
    return _upload.upload(Path(folder).resolve(), lambda use: transport.tunnel(target, use), before_long_read)


def resolve(file: Any, send: Callable[[str, str | None], str]) -> Any:
    """Replaces the keys that name local folders. What is malformed is left for the controller to explain."""
    if not isinstance(file, Mapping):
        return file
    if isinstance(file.get("jobs"), (Mapping, list, tuple)):
        return _resolve_workflow(file, send)
    top = job = metadata = dict(file)
    if isinstance(file.get("spec"), Mapping):
        job = top["spec"] = dict(file["spec"])
        metadata = top["metadata"] = dict(file.get("metadata") or {})
    _expand(job)
    folder = _paths.local("upload", _path(job.get("upload")))
    workdir = _platform.with_slashes(_path(job.get("workdir")))
    if workdir:
        job["workdir"] = workdir
    if folder and not re.fullmatch("sha256:[0-9a-f]{64}", folder):
        job["upload"] = send(folder, str(job["user"]) if job.get("user") else None)
        if file.get("kind") != "Service":  # A new commit would restart its replicas.
            _add(job, "env", _git.commit_variables(Path(folder)))
    elif workdir and not folder and not workdir.startswith("/"):
        workdir = _paths.local("workdir", workdir)
        job["workdir"] = _paths.escaped(_platform.node_path(Path(os.path.abspath(workdir))))
        if os.path.normpath(workdir).split(os.sep)[0] in (".", ".."):
            _add(metadata, "labels", {"stoker/relative-workdir": workdir})
    return top


def _resolve_workflow(file: Mapping[str, Any], send: Callable[[str, str | None], str]) -> dict[str, Any]:
    """The controller gives the steps the other keys at the top."""
    local = {key: file[key] for key in _LOCAL_KEYS if key in file}

    def step(keys: Any) -> Any:
        if not isinstance(keys, Mapping):
            return keys
        if isinstance(keys.get("spec"), Mapping):
            return resolve({**keys, "spec": {**local, **keys["spec"]}}, send)
        return resolve({**local, **keys}, send)

    top = {key: value for key, value in file.items() if key not in local}
    _expand(top)
    jobs = file["jobs"]
    top["jobs"] = {name: step(keys) for name, keys in jobs.items()} if isinstance(jobs, Mapping) else [*map(step, jobs)]
    return top


def _expand(job: dict[str, Any]) -> None:
    _paths.expand(job)
    if isinstance(inputs := job.get("inputs"), Mapping):
        job["inputs"] = {key: str(one) if isinstance(one, Result) else one for key, one in inputs.items()}


def _checked(folder: str, user: str | None) -> str:
    _upload.check(_archive.list_folder(Path(folder).resolve()))
    return NO_UPLOAD


def _path(value: object) -> str:
    return os.fsdecode(value) if isinstance(value, (str, os.PathLike)) else ""


def _add(parent: dict[str, Any], key: str, values: dict[str, str]) -> None:
    if values and isinstance(own := parent.get(key) or {}, Mapping):
        parent[key] = {**own, **values}


def login_name() -> str | None:
    """The default owner, which counts only where the caller may choose one."""
    return os.environ.get("USERNAME" if _platform.WINDOWS else "USER") or None
