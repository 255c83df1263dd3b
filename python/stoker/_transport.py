"""HTTP requests and tunnels, repeated while controllers restart or change their leader."""

from __future__ import annotations

import http.client
import json
import math
import os
import re
import socket
import ssl
import struct
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any, TypeVar
from urllib.parse import urlencode, urlsplit

from ._config import read_text
from ._connections import Connection, IdleConnections
from ._discovery import Server
from ._errors import ApiError, StokerError, Unavailable
from ._listener import require_listener
from ._login import renew
from ._platform import time_zone
from ._proxy import Proxy, endpoint, proxy_for
from ._rotation import follow_rotation

T = TypeVar("T")
Dial = Callable[[], socket.socket]
MAX_FRAME_BYTES = 1 << 20
PING, DATA, END, START, READY, EXIT, FAILED = 0, 1, 3, 4, 5, 7, 8  # See io.stoker.model.edge.Frames.
_MAX_REPLY_BYTES = 256 << 20
_READ_SECONDS = 30
_WAIT_SECONDS = 20
_FIRST_CONTACT_SECONDS = 10
_STRICT = {"Prefer": "handling=strict"}  # A controller then refuses an unknown query parameter before it acts.
_NOT_DONE = ("no_leader", "not_leader", "not_ready", "too_many_requests", "overloaded")


class _Closed(ConnectionError):
    """The connection ended before a reply began."""


class Tunnel:
    def __init__(self, connection: socket.socket, response: http.client.HTTPResponse) -> None:
        self._socket = connection
        self._input = response.fp
        self._sent_at = time.monotonic()

    def send(self, kind: int, data: bytes = b"") -> None:
        self._socket.sendall(struct.pack(">BI", kind, len(data)) + data)
        self._sent_at = time.monotonic()

    def expect(self, wanted: int) -> bytes:
        kind, data = self.receive()
        if kind == FAILED:
            raise StokerError(data.decode(errors="replace"))
        if kind != wanted:
            raise StokerError(f"expected a frame of type {wanted}, found type {kind} with {len(data)} bytes")
        return data

    def receive(self) -> tuple[int, bytes]:
        """Returns the type and the bytes of the next frame that is no ping."""
        while True:
            if time.monotonic() - self._sent_at > 5:
                self.send(PING)
            kind, length = struct.unpack(">BI", self._read(5))
            if length > MAX_FRAME_BYTES:
                raise StokerError(f"expected a frame of at most 1 MiB, found type {kind} with {length} bytes")
            data = self._read(length)
            if kind != PING:
                return kind, data

    def _read(self, count: int) -> bytes:
        data = self._input.read(count)
        if len(data) < count:
            raise ConnectionError("the connection was closed")
        return data


class Transport:
    """Threads and forked processes may share an instance: no two of them use the same connection at once."""

    def __init__(self, find: Callable[[], list[Server]], retry_for: float) -> None:
        self._find = find
        self._servers = find()
        self._retry_for = retry_for
        self._connected = False
        self._idle = IdleConnections()

    def request(
        self,
        method: str,
        path: str,
        body: object = None,
        deadline: float = math.inf,
        key: str = "",
        wait: float = 0,
        goal: str = "end",
        headers: Mapping[str, str] | None = None,
    ) -> Any:
        """The controller holds a read for up to `wait` seconds, until its job reaches `goal` or has new lines."""
        headers = {"Accept": "application/json", **(headers or {})}
        if wait > 0:
            headers["Stoker-Wait-Millis"] = str(int(1000 * min(wait, _WAIT_SECONDS)))
            headers["Stoker-Wait-For"] = goal
        if method == "GET":
            headers["Stoker-Consistent"] = "true"
        if method == "POST":
            headers["Idempotency-Key"] = key or os.urandom(16).hex()
        if body is not None:
            headers["Content-Type"] = "application/json"
            if zone := time_zone():
                headers["Stoker-Time-Zone"] = zone
        data = None if body is None else json.dumps(body, default=_as_json, allow_nan=False).encode()
        return self._call(method, path, headers, data, lambda _, response: _body(response), deadline)

    def tunnel(self, path: str, use: Callable[[Tunnel], T]) -> T:
        """Calls `use` again from its start if the tunnel breaks."""

        def upgraded(connection: socket.socket, response: http.client.HTTPResponse) -> T:
            if response.status != 101:
                raise StokerError(f"expected HTTP status 101, found {response.status}; a proxy must pass Upgrade on")
            return use(Tunnel(connection, response))

        return self._call("GET", path, {"Connection": "Upgrade", "Upgrade": "stoker-tunnel"}, None, upgraded, math.inf)

    def _call(
        self,
        method: str,
        path: str,
        headers: dict[str, str],
        body: bytes | None,
        read: Callable[[socket.socket, http.client.HTTPResponse], T],
        deadline: float,
    ) -> T:
        # The journal keeps the idempotency keys of these POSTs; other keys end with their leader.
        repeatable = method in ("GET", "PUT") or re.fullmatch(r"/api/v1/(jobs|workflows|estimates)(\?.*)?", path)
        failed_at, tries = math.inf, 0
        while True:
            server, sent = self._servers[0], False
            try:
                route = server, self._proxy_for(server)
                # Whether the server closed an idle connection before or after it acted cannot be known.
                kept = self._idle.take(route) if repeatable and "Upgrade" not in headers else None
                if kept:
                    with suppress(_Closed):
                        return self._exchange(kept, server, (method, path, body, headers), read, deadline)
                connection = Connection(_connect(server, deadline, route[1]), route, os.getpid(), time.monotonic())
                sent = True
                return self._exchange(connection, server, (method, path, body, headers), read, deadline)
            except ApiError as refused:
                renewed = refused.status == 401 and self._refresh(server)
                if not (renewed or refused.code in _NOT_DONE or repeatable and refused.status in (502, 503, 504)):
                    raise
                failure: Exception = refused
            except (OSError, http.client.HTTPException) as broken:
                if sent and not repeatable:
                    raise Unavailable(f"{server.url}: {broken}; the request may have succeeded") from broken
                failure = broken
            tries += 1
            if tries >= len(self._servers):
                # Controllers may have joined or moved since this client was made.
                asked = {one.url for one in self._servers}
                with suppress(StokerError):
                    found = self._find()
                    if any(one.url in asked for one in found):
                        self._servers = self._servers + [one for one in found if one.url not in asked]
            now = time.monotonic()
            failed_at = min(failed_at, now)
            seconds = self._retry_for if self._connected else min(self._retry_for, _FIRST_CONTACT_SECONDS)
            if now >= deadline or tries >= len(self._servers) and now >= failed_at + seconds:
                raise Unavailable(f"{method} {server.url}{path}: {failure}") from failure
            self._servers = sorted(self._servers, key=lambda one: one.url == server.url)
            if tries >= len(self._servers):
                time.sleep(min(0.1 * tries, 2, deadline - now))

    def _exchange(
        self,
        connection: Connection,
        server: Server,
        request: tuple[str, str, bytes | None, dict[str, str]],
        read: Callable[[socket.socket, http.client.HTTPResponse], T],
        deadline: float,
    ) -> T:
        """Keeps the connection if the reply was read to its end, and otherwise closes it."""
        method, path, body, headers = request
        token = {"Authorization": f"Bearer {server.token}"} if server.token else {}
        raw, reusable = connection.http.sock, False
        try:
            try:
                raw.settimeout(_timeout(deadline))
                connection.http.request(method, path, body, {**headers, **token, **_STRICT})
                response = connection.http.getresponse()
            except (ConnectionError, ssl.SSLError) as closed:
                raise _Closed(str(closed)) from closed
            with response:
                if response.status >= 300:
                    problem = _body(response)
                    raise ApiError(response.status, problem if isinstance(problem, dict) else {})
                if "Stoker-Wait-Millis" in headers and "Stoker-Waited-Millis" not in response.headers:
                    raise StokerError(f"{server.url}: expected a controller of 0.5.0 or later; upgrade it")
                self._connected = True
                result = read(raw, response)
                reusable = "Upgrade" not in headers and connection.http.sock is raw
                return result
        finally:
            if reusable:
                self._idle.keep(connection)
            else:
                connection.http.close()

    def _proxy_for(self, server: Server) -> Proxy | None:
        """None for a direct connection, such as a job's to its own controllers."""
        own = os.environ.get("STOKER_API", "").rstrip("/")
        return None if any(one.url == own for one in self._servers) else proxy_for(server.url)

    def _refresh(self, refused: Server) -> bool:
        """Looks for a newer token of the same controllers, since sign-ins expire."""
        anonymous = replace(refused, token="", token_file=None)
        renew(refused, lambda body: Transport(lambda: [anonymous], 0).request("POST", "/api/v1/oidc/tokens", body))
        found = {one.url: one for one in self._find() if one.token}
        before = self._servers
        self._servers = [found.get(one.url, one) for one in before]
        return self._servers != before


def _as_json(value: object) -> object:
    if isinstance(value, range):
        return list(value)
    if isinstance(value, timedelta):
        return f"PT{value.total_seconds():.3f}S"
    if isinstance(value, datetime):
        return value.astimezone().isoformat()
    if isinstance(value, os.PathLike):
        return os.fsdecode(value)
    raise TypeError(f"expected a JSON value, a path, a timedelta or a datetime, found {value!r}")


def with_query(path: str, query: Mapping[str, object]) -> str:
    given = {name: str(one).lower() if isinstance(one, bool) else one for name, one in query.items() if one is not None}
    return path + ("&" if "?" in path else "?") + urlencode(given) if given else path


def pages(transport: Transport, path: str, query: Mapping[str, object]) -> Iterator[list[Any]]:
    """Yields the items of a list, a page at a time."""
    query = {"limit": 1000, **query}
    while True:
        page = transport.request("GET", with_query(path, query))
        yield page["items"]
        if not page["metadata"]["continue"]:
            return
        query = {**query, "continue": page["metadata"]["continue"]}


def _timeout(deadline: float) -> float:
    return max(1, min(_READ_SECONDS, deadline - time.monotonic()))


def _connect(server: Server, deadline: float, proxy: Proxy | None = None) -> http.client.HTTPConnection:
    timeout = _timeout(deadline)

    def dial() -> socket.socket:
        return proxy.tunnel(server.url) if proxy else socket.create_connection(endpoint(server.url), timeout)

    try:
        secure = server.url.startswith("https:")
        connection = _connect_tls(server, dial, timeout) if secure else _open(server.url, dial, timeout, None)
    except ssl.SSLCertVerificationError as failed:
        raise StokerError(f"{server.url}: {failed.verify_message}; set STOKER_CA to its ca.pem") from None
    if server.token and not secure and not proxy:
        try:
            require_listener(connection, server.token)
        except BaseException:
            connection.close()
            raise
    return connection


def _open(url: str, dial: Dial, timeout: float, context: ssl.SSLContext | None) -> http.client.HTTPConnection:
    host, port = endpoint(url)
    plain = dial()
    plain.settimeout(timeout)
    plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    connection = http.client.HTTPConnection(host, port)
    connection.sock = plain
    if context:
        connection = http.client.HTTPSConnection(host, port, context=context)
        connection.sock = context.wrap_socket(plain, server_hostname=host)
    connection.auto_open = 0  # A connection that it opened by itself would reach an unchecked listener.
    return connection


def _connect_tls(server: Server, dial: Dial, timeout: float) -> http.client.HTTPConnection:
    """As in `ServerTrust`: a controller is verified by its role under any name, and a proxy by its host name."""
    address, ca = urlsplit(server.url).netloc, server.ca

    def handshake(authority: Path | None, by_name: bool) -> tuple[http.client.HTTPConnection, bool]:
        context = _tls_context(authority)
        context.check_hostname = by_name
        connection = _open(server.url, dial, timeout, context)
        secured: Any = connection.sock
        certificate = secured.getpeercert()
        uris = (name for kind, name in certificate.get("subjectAltName", ()) if kind == "URI")
        member = next((uri for uri in uris if uri.startswith("stoker://")), "")
        if member and not member.startswith("stoker://controller/"):
            connection.close()
            raise StokerError(f"{address}: expected the certificate of a controller, found {member}")
        return connection, bool(member)

    if ca:
        with suppress(ssl.SSLCertVerificationError):
            connection, is_controller = handshake(ca, by_name=False)
            if is_controller:
                follow_rotation(ca, connection.sock)
                return connection
            connection.close()
    # A job gets the cluster's authority even where its URL names a proxy with a public certificate.
    return handshake(None if str(ca) == os.environ.get("STOKER_API_CA") else ca, by_name=True)[0]


def _tls_context(ca: Path | None) -> ssl.SSLContext:
    if not ca:
        return ssl.create_default_context()
    # Unlike the default context, this trusts nothing else when the file is empty.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    try:
        context.load_verify_locations(cadata=read_text(ca).encode("ascii", "ignore").decode())
    except (ssl.SSLError, ValueError):
        raise StokerError(f"ca: expected a PEM certificate in {ca}, found none") from None
    return context


def _body(response: http.client.HTTPResponse) -> Any:
    data = bytearray()
    while piece := response.read(1 << 16):
        data += piece
        if len(data) > _MAX_REPLY_BYTES:
            raise StokerError("expected a reply of at most 256 MiB, found more")
    if response.length:
        raise ConnectionError("the reply was cut off")
    if response.getheader("Content-Type", "").endswith("+parts"):
        head, *parts = _parts(memoryview(data))
        return {**json.loads(bytes(head)), "parts": parts}
    if data and "json" in response.getheader("Content-Type", ""):
        return json.loads(data)
    return bytes(data) or None


def _parts(body: memoryview) -> Iterator[memoryview]:
    """See io.stoker.api.Parts."""
    while True:
        end = 4 + int.from_bytes(body[:4], "big")
        if end > len(body):
            raise ConnectionError("the reply was cut off")
        yield body[4:end]
        if not (body := body[end:]):
            return
