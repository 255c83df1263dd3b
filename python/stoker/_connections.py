"""Connections that stay open between requests."""

from __future__ import annotations

import os
import time
from collections import deque
from contextlib import suppress
from dataclasses import dataclass
from http.client import HTTPConnection

_MAX_IDLE = 8
_MAX_IDLE_SECONDS = 5  # A firewall may drop a connection that was idle for longer, and tell nobody.
_MAX_AGE_SECONDS = 600  # Only a new connection learns of a new certificate authority.


@dataclass
class Connection:
    http: HTTPConnection
    route: object
    pid: int
    opened_at: float
    used_at: float = 0


class IdleConnections:
    """A connection is here or with one thread. There is no lock, which a fork could copy while it is held."""

    def __init__(self) -> None:
        self._idle: deque[Connection] = deque()

    def __reduce__(self) -> tuple[type[IdleConnections], tuple[()]]:
        return IdleConnections, ()

    def __del__(self) -> None:
        for one in self._idle:
            one.http.close()

    def take(self, route: object) -> Connection | None:
        with suppress(IndexError):
            while True:
                one, now = self._idle.pop(), time.monotonic()
                fresh = now - one.used_at < _MAX_IDLE_SECONDS and now - one.opened_at < _MAX_AGE_SECONDS
                if fresh and one.route == route and one.pid == os.getpid():
                    return one
                one.http.close()  # This sends nothing while a parent process still has the socket.
        return None

    def keep(self, connection: Connection) -> None:
        connection.used_at = time.monotonic()
        self._idle.append(connection)
        if len(self._idle) > _MAX_IDLE:
            with suppress(IndexError):
                self._idle.popleft().http.close()
