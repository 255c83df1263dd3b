"""Forward proxies, by the rules of `Proxies` and `ProxyRoutes` in Java."""

from __future__ import annotations

import base64
import http.client
import ipaddress
import os
import queue
import re
import socket
import ssl
import threading
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import unquote_to_bytes, urlsplit

from ._errors import StokerError

Dial = Callable[[], socket.socket]
Connect = Callable[[Dial], http.client.HTTPConnection]
_LOOPBACK = "localhost,127.0.0.0/8,::1,0.0.0.0,::"
_URL = re.compile(r"(?i:http://)?(?:((?:(?!://).)*)@)?(\[[0-9a-fA-F:.]+]|[\w.-]+)(?::(\d{1,5}))?/?")
_HEAD_START_SECONDS = 0.25
_TUNNEL_SECONDS = 5
_NO_TUNNELS = (403, 405, 501)


@dataclass(frozen=True)
class Proxy:
    variable: str
    host: str = ""
    """Empty if the variable's value is no http:// URL."""
    port: int = 0
    headers: dict[str, str] = field(default_factory=dict, repr=False)

    def __str__(self) -> str:
        return f"the proxy {self.host}:{self.port} of {self.variable}" if self.host else f"the proxy of {self.variable}"

    def dial(self) -> socket.socket:
        if not self.host:
            raise OSError("expected a URL such as http://proxy.example.org:3128")
        return socket.create_connection((self.host.strip("[]"), self.port), _TUNNEL_SECONDS)


def endpoint(url: str) -> tuple[str, int]:
    parts = urlsplit(url)
    return parts.hostname or "", parts.port or (443 if parts.scheme == "https" else 80)


def proxy_for(url: str) -> Proxy | None:
    variable, value = _variable(f"{urlsplit(url).scheme}_proxy")
    host, port = endpoint(url)
    direct = re.split(r"[,\s]+", f"{_LOOPBACK},{_variable('no_proxy')[1]}")
    if not value or any(_covers(entry, _bare(host), port) for entry in direct):
        return None
    if not (parts := _URL.fullmatch(value)) or int(parts[3] or 80) > 65535:
        return Proxy(variable)
    headers = {}
    if parts[1]:
        credentials = unquote_to_bytes(parts[1] if ":" in parts[1] else parts[1] + ":")
        headers["Proxy-Authorization"] = "Basic " + base64.b64encode(credentials).decode()
    return Proxy(variable, parts[2], int(parts[3] or 80), headers)


def _variable(lower_case: str) -> tuple[str, str]:
    name = lower_case if os.environ.get(lower_case, "").strip() else lower_case.upper()
    return name, os.environ.get(name, "").strip()


def _bare(host: str) -> str:
    return re.sub(r"[\[\]]|^\*?\.|\.$", "", host.lower())


def _covers(entry: str, host: str, port: int) -> bool:
    if with_port := re.fullmatch(r"(\[.*]|[^:]*):(\d+)", entry):
        return with_port[2] == str(port) and _covers(with_port[1], host, port)
    name = _bare(entry)
    try:
        address = ipaddress.ip_address(host)
    except ValueError:
        return entry == "*" or host == name or host.endswith("." + name)
    with suppress(ValueError):
        return (getattr(address, "ipv4_mapped", None) or address) in ipaddress.ip_network(name, strict=False)
    return entry == "*"


class _Forwarding(http.client.HTTPConnection):
    """Sends requests with whole URLs to a proxy that opens no tunnels."""

    def __init__(self, url: str, proxy: Proxy, timeout: float) -> None:
        super().__init__(*endpoint(url))
        self._origin, self._proxy = f"http://{urlsplit(url).netloc}", proxy
        self.sock = proxy.dial()
        self.sock.settimeout(timeout)

    def putrequest(self, method: str, url: str, *arguments: Any, **options: Any) -> None:
        super().putrequest(method, self._origin + url, *arguments, **options)
        for name, value in self._proxy.headers.items():
            self.putheader(name, value)


class Routes:
    """The proxy may be unable to reach the cluster, so it only gets a head start on a direct connection."""

    def __init__(self, url: str, proxy: Proxy) -> None:
        self._url, self._proxy = url, proxy
        self._direct_first = self._no_tunnels = False

    def connect(self, connect: Connect, direct: Dial, timeout: float) -> http.client.HTTPConnection:
        tunnel = self._tunnel
        results: queue.SimpleQueue[tuple[Dial, Any]] = queue.SimpleQueue()
        first_place = threading.Lock()

        def attempt(dial: Dial) -> None:
            try:
                connection = connect(dial)
                if first_place.acquire(blocking=False):
                    results.put((dial, connection))
                else:
                    connection.close()
            except Exception as failed:  # noqa: BLE001 - raised by the waiting thread
                results.put((dial, failed))

        waiting = [direct, tunnel] if self._direct_first else [tunnel, direct]
        failures: dict[Dial, Exception] = {}
        while len(failures) < 2:
            if waiting:
                threading.Thread(target=attempt, args=(waiting.pop(0),), daemon=True).start()
            with suppress(queue.Empty):
                dial, result = results.get(timeout=_HEAD_START_SECONDS if waiting else None)
                if isinstance(result, http.client.HTTPConnection):
                    self._direct_first = dial is direct
                    return result
                failures[dial] = result
        if self._no_tunnels and self._url.startswith("http:"):
            return _Forwarding(self._url, self._proxy, timeout)
        for failure in (failures[direct], failures[tunnel]):
            if isinstance(failure, (ssl.SSLError, StokerError)):
                raise failure
        raise OSError(f"through {self._proxy}: {failures[tunnel]}; directly: {failures[direct]}")

    def _tunnel(self) -> socket.socket:
        host, port = endpoint(self._url)
        target = f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
        headers = "".join(f"{name}: {value}\r\n" for name, value in {"Host": target, **self._proxy.headers}.items())
        connection = self._proxy.dial()
        try:
            connection.sendall(f"CONNECT {target} HTTP/1.1\r\n{headers}\r\n".encode())
            # The server says nothing before the client has, so the reader's buffer takes no byte of the tunnel.
            with http.client.HTTPResponse(connection, method="CONNECT") as response:
                response.begin()
            self._no_tunnels = response.status in _NO_TUNNELS
            if response.status // 100 != 2:
                remedy = ", so check USER:PASSWORD@ in its URL" if response.status == 407 else ""
                raise OSError(f"status {response.status}{remedy}")
        except BaseException:
            connection.close()
            raise
        return connection
