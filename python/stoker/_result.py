"""Named results: versions of a job's files that outlive the job and its nodes."""

from __future__ import annotations

import os
import re
import time
from pathlib import Path
from typing import Any

from ._archive import Receiver
from ._errors import StokerError
from ._transport import Transport, with_query

_NAME = re.compile(r"(?:(.+)/)?([A-Za-z0-9][A-Za-z0-9._-]{0,62})(?::([1-9][0-9]{0,8}))?")
_POLL_SECONDS = 0.2


class Result:
    """A named result, or one version of it. The job key `inputs` takes it, or its text."""

    def __init__(self, transport: Transport, name: str, user: str | None = None) -> None:
        found = _NAME.fullmatch(name)
        if not found:
            raise ValueError(f"name: expected [USER/]NAME[:VERSION], such as 'model' or 'ada/model:2', found {name!r}")
        self._transport = transport
        self._text = name
        self._query = {"user": user, "owner": found[1], "version": found[3]}
        self._path = f"/api/v1/results/{found[2]}"

    def __str__(self) -> str:
        return self._text

    def __repr__(self) -> str:
        return f"<Result {self}>"

    def _address(self, below: str = "") -> str:
        return with_query(self._path + below, self._query)

    def get(self) -> Any:
        """Returns its owner, whom it is shared with, and its `versions`, the newest first."""
        return self._transport.request("GET", self._address())

    def versions(self) -> list[Result]:
        """Returns each version that it names, the newest first."""
        found = self.get()
        named = f"{found['owner']}/{found['name']}"
        return [Result(self._transport, f"{named}:{one['version']}") for one in found["versions"]]

    def status(self) -> dict[str, Any]:
        """Returns this version, or the newest, with its `version`, `state`, `bytes`, `job` and `commit`."""
        return dict(self.get()["versions"][0])

    def share(self, *readers: str) -> None:
        """Lets users, and queues as "queue:NAME", read all its versions."""
        self._transport.request("POST", self._address("/share"), {"with": list(readers)})

    def unshare(self, *readers: str) -> None:
        """Ends their access."""
        self._transport.request("POST", self._address("/unshare"), {"with": list(readers)})

    def delete(self) -> None:
        """Deletes this version, or all if it names none."""
        self._transport.request("DELETE", self._address())

    def download(self, to: str | os.PathLike[str] = ".") -> Path:
        """Copies its files into the folder `to`, and returns that."""
        self._await_saved()
        target = Path(to).expanduser()
        target.mkdir(parents=True, exist_ok=True)
        self._transport.tunnel(self._address("/files"), lambda tunnel: Receiver(tunnel).unpack(target.resolve()))
        return target

    def _await_saved(self) -> Any:
        while (newest := self.status())["state"] == "saving" and not newest["problem"]:
            time.sleep(_POLL_SECONDS)
        return newest


def save(transport: Transport, job: int | str, name: str, checkpoint: bool) -> Result:
    """Returns the new version once its first copy exists."""
    if "/" in name or ":" in name:
        raise ValueError(f"name: expected one without user or version, such as 'model', found {name!r}")
    path = Result(transport, name)._path + "/versions"
    begun = transport.request("POST", path, {"job": job, "checkpoint": checkpoint})
    version = Result(transport, f"{begun['owner']}/{name}:{begun['versions'][0]['version']}")
    saved = version._await_saved()
    if saved["state"] != "ready":
        outcome = "is not saved yet" if saved["state"] == "saving" else "cannot be saved"
        raise StokerError(f"{version} {outcome}: {saved['problem']}")
    return version
