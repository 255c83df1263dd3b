"""Puts the submitter's home and variables into the paths of a job, by the rule of `PathText`."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from . import _platform

_REFERENCE = re.compile(r"\$(?:\$|([A-Za-z_]\w*)|\{(\w+)\}|[{(])", re.ASCII)
_NESTED = (("output", "file"), ("checkpoint", "path"), ("map", "inputs"), ("map", "output"))


def expand(job: dict[str, Any]) -> None:
    """Changes the keys of one job. The controller refuses the variables that are left."""
    for key in job.keys() & {"workdir", "upload", "image", "output"}:
        job[key] = _expanded(job[key])
    for key in job.keys() & {"mounts", "outputs"}:
        job[key] = [*map(_expanded, job[key])] if isinstance(job[key], (list, tuple)) else _expanded(job[key])
    if isinstance(job.get("roles"), (list, tuple)):
        job["roles"] = [*map(_of_role, job["roles"])]
    for parent, key in _NESTED:
        if isinstance(members := job.get(parent), Mapping) and key in members:
            job[parent] = {**members, key: _expanded(members[key])}


def _of_role(role: object) -> object:
    return {**role, "image": _expanded(role["image"])} if isinstance(role, Mapping) and "image" in role else role


def escaped(path: str) -> str:
    """Returns a path of this machine, written so that nothing in it is replaced."""
    return re.sub(r"\$(?=[$A-Za-z_{(])", "$$", path)


def local(key: str, path: str) -> str:
    """Returns an expanded path as a file's name on this machine."""
    if path.startswith("~") or any(found[0] != "$$" for found in _REFERENCE.finditer(path)):
        raise ValueError(f"{key}: expected variables that are set, found {path}; write the full path, or $$ for a $")
    return path.replace("$$", "$")


def _expanded(value: object) -> object:
    if not isinstance(value, (str, os.PathLike)):
        return value
    path = os.fsdecode(value)
    if path == "~" or path.startswith("~/"):
        return escaped(_platform.node_path(Path.home())) + _REFERENCE.sub(_value, path[1:])
    return _REFERENCE.sub(_value, path)


def _value(found: re.Match[str]) -> str:
    name = found[1] or found[2] or ""
    # A submitter inside a job has the values of that job.
    return found[0] if name.startswith(("STOKER_", "SLURM_")) else escaped(os.environ.get(name, "")) or found[0]
