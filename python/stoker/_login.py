"""Renews the OpenID Connect sign-in of `stoker login`, as the CLI's `OidcRenewal` does."""

from __future__ import annotations

import os
import tempfile
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

from . import _platform
from ._config import read_text
from ._discovery import Server

_THREADS = threading.Lock()  # A file lock excludes only other processes.


def renew(refused: Server, post: Callable[[dict[str, str]], Any]) -> None:
    """Replaces the refused token in its file, unless another program has: a refresh token may work only once."""
    token_file = refused.token_file
    if token_file is None or not (refresh_file := Path(f"{token_file}.refresh")).exists():
        return
    with _THREADS, open(token_file.with_name(".lock"), "a") as lock:
        _platform.lock(lock.fileno())
        if read_text(token_file).strip() == refused.token:
            reply = post({"refreshToken": read_text(refresh_file).strip()})
            replace_file(refresh_file, reply["refreshToken"])
            replace_file(token_file, reply["token"])


def replace_file(path: Path, text: str, mode: int = 0o600) -> None:
    descriptor, name = tempfile.mkstemp(dir=path.parent, prefix=".")
    with open(descriptor, "w", newline="\n") as file:
        os.chmod(descriptor if os.chmod in os.supports_fd else name, mode)
        print(text, file=file, flush=True)
        os.fsync(descriptor)
    os.replace(name, path)
