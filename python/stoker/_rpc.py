"""Requests between the ranks of an attempt: one line of JSON each way, with waits that the caller can end."""

from __future__ import annotations

import contextlib
import json
import os
import socket
import threading
from collections.abc import Callable, Iterator
from typing import Any

from . import worker

POLL_SECONDS = 0.02
_MAX_REQUEST_BYTES = 1 << 22


class Interrupted(Exception):
    """The ranks must meet again."""


def attempt() -> list[str]:
    return [os.environ.get(name, "") for name in ("STOKER_JOB_ID", "STOKER_EPOCH")]


class Server:
    """Answers the requests that begin with `key`, until the process ends.

    A handler returns its reply, or a function that takes over the connection and its reader.
    """

    def __init__(self, address: str, port: int, key: object, handlers: dict[str, Callable[..., Any]]) -> None:
        self._key, self._handlers = key, handlers
        host = address if address.startswith("127.") else ""
        both = not host and socket.has_dualstack_ipv6()
        family = socket.AF_INET6 if both else socket.AF_INET
        self.listener = socket.create_server((host, port), family=family, backlog=4096, dualstack_ipv6=both)
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        while True:
            with contextlib.suppress(ConnectionError):
                threading.Thread(target=self._serve, args=self.listener.accept()[:1], daemon=True).start()

    def _serve(self, connection: socket.socket) -> None:
        with connection, connection.makefile("rb") as reader:
            with contextlib.suppress(OSError, ValueError, TypeError, KeyError):
                connection.settimeout(60)
                key, name, arguments = json.loads(reader.readline(_MAX_REQUEST_BYTES))
                if key == self._key:
                    if callable(reply := self._handlers[name](**arguments)):
                        reply(connection, reader)
                    else:
                        connection.sendall(json.dumps(reply).encode() + b"\n")


@contextlib.contextmanager
def request(host: worker.Peer, key: object, name: str, arguments: dict[str, Any]) -> Iterator[socket.socket]:
    """Sends a request and yields its connection. Every failure of that connection becomes `Interrupted`."""
    try:
        with socket.create_connection((host.address, host.port), timeout=2) as connection:
            # With a wide ip_local_port_range this end may get a worker's port, even the one that is called.
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            if connection.getsockname() == connection.getpeername():
                raise ConnectionError("nobody listens")
            connection.sendall(json.dumps([key, name, arguments]).encode() + b"\n")
            connection.settimeout(POLL_SECONDS)
            yield connection
    except (OSError, ValueError) as failed:
        raise Interrupted(f"member {host.member} at {host.address}:{host.port} ({failed})") from None


def receive(connection: socket.socket, check: Callable[[], None], size: int = 1 << 16) -> bytes:
    """Returns the next bytes. `check` is called while none arrive, and ends the wait by raising."""
    while True:
        try:
            if not (data := connection.recv(size)):
                raise ConnectionError("connection closed")
            return data
        except socket.timeout:  # noqa: UP041 (not TimeoutError in Python 3.9)
            check()


def call(host: worker.Peer, check: Callable[[], None], name: str, key: object = None, **arguments: Any) -> Any:
    with request(host, key or attempt(), name, arguments) as connection:
        reply = bytearray()
        while not reply.endswith(b"\n"):
            reply += receive(connection, check)
        return json.loads(reply)
