"""Sends the requests of `stoker batch` to a gateway, with the job's own token."""

from __future__ import annotations

import http.client
import json
import random
import socket
import threading
import time
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any
from urllib.parse import urlsplit

from ._client import Client
from ._discovery import Server, _is_loopback, find_servers
from ._errors import StokerError
from ._inference_files import MAX_ANSWER, Request
from ._transport import _connect

_TRIES = 6
_GATEWAY_SECONDS = 600
_ANSWER_SECONDS = 3600


@dataclass(frozen=True)
class Answer:
    status: int
    """0 without a whole answer; `data` is then the reason."""
    data: bytes
    request_id: str = ""

    def body(self) -> Any:
        try:
            return json.loads(self.data)
        except (ValueError, RecursionError):
            return self.data[:4096].decode(errors="replace")

    def error(self) -> tuple[str, str]:
        """Returns the code and the message of a failure."""
        body = self.body()
        error = body.get("error") or body if isinstance(body, dict) else body
        fields = error if isinstance(error, dict) else {}
        message = " ".join(str(fields.get("message") or fields.get("detail") or error)[:500].split())
        prefix = f"HTTP {self.status}: " if self.status else ""
        return str(fields.get("code") or "request_failed"), prefix + message


class Gateways:
    """All connections go to the first gateway that takes them, because each gateway fills a replica by itself."""

    def __init__(self) -> None:
        self.waiting_for = ""
        self._controller = find_servers("", "", None, "")[0]
        self._known: list[Server] = []
        self._lock = threading.Lock()
        self.headers = {"Content-Type": "application/json", "X-Stoker-Priority": "background"}
        if self._controller.token:
            self.headers["Authorization"] = f"Bearer {self._controller.token}"

    def connect(self) -> http.client.HTTPConnection:
        with self._lock:
            deadline = time.monotonic() + _GATEWAY_SECONDS
            while time.monotonic() < deadline:
                reason = "this node reaches no gateway; start one with `stoker gateway`"
                try:
                    self._known = self._known or self._list()
                    if self._known:
                        return _keep_alive(_connect(self._known[0], time.monotonic() + 10))
                except (OSError, StokerError) as failed:
                    reason = f"no gateway answers: {failed}"
                self.waiting_for = reason
                del self._known[:1]
                time.sleep(0.5)
            raise StokerError(self.waiting_for)

    def _list(self) -> list[Server]:
        urls = [one["url"] for one in Client().request("GET", "/api/v1/gateways")["items"]]
        # As in the Java client: a remote cluster's loopback address is some other program on this machine.
        local = _is_loopback(urlsplit(self._controller.url).hostname or "")
        return [replace(self._controller, url=url) for url in urls if local or url.startswith("https:")]


def _keep_alive(connection: http.client.HTTPConnection) -> http.client.HTTPConnection:
    """An answer may take long, so TCP finds a gateway whose machine is lost."""
    connection.sock.settimeout(_ANSWER_SECONDS)
    connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL):
        connection.sock.setsockopt(socket.IPPROTO_TCP, option, 10)
    return connection


class Caller:
    """One thread's connection."""

    def __init__(self, gateways: Gateways) -> None:
        self._gateways = gateways
        self._connection: http.client.HTTPConnection | None = None

    def call(self, request: Request) -> Answer:
        """Waits for capacity without a limit. Failures are limited, because the request may cause them."""
        failures, pause = 0, 0.25
        while True:
            answer = self._send(request)
            if 0 < answer.status < 500 and answer.status not in (408, 429):
                return answer
            code, self._gateways.waiting_for = answer.error()
            if answer.status not in (429, 503) and code != "replica_unreachable":
                failures += 1
                if failures == _TRIES:
                    return answer
            time.sleep(pause * random.uniform(0.5, 1.5))
            pause = min(2 * pause, 4)

    def _send(self, request: Request) -> Answer:
        # http.client would reconnect by itself, without the check of the certificate's role.
        if not self._connection or not self._connection.sock:
            self._connection = self._gateways.connect()
        try:
            with suppress(ConnectionError):  # A refusal may come before the body's end.
                self._connection.request("POST", request.url, request.body, self._gateways.headers)
            with self._connection.getresponse() as response:
                data = response.read(MAX_ANSWER + 1)
                if len(data) > MAX_ANSWER or response.length:
                    raise ConnectionError("it was cut off, or exceeds 32 MiB")
                return Answer(response.status, data, response.getheader("X-Request-Id", ""))
        except (OSError, http.client.HTTPException) as broken:
            self._connection.close()
            return Answer(0, f"no whole answer: {broken}".encode())
