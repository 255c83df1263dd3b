"""Follows `stoker certs rotate` in the user's CA file, as the CLI's `ServerTrust` and `Rollover` do."""

from __future__ import annotations

import hashlib
import os
import re
import ssl
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from ._config import read_text
from ._login import replace_file

_PEM = re.compile(r"-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----")


class _Certificate(NamedTuple):
    serial: int
    """A successor's is higher."""
    subject: bytes
    key: bytes
    der: bytes

    def is_root(self) -> bool:
        """A root has its key's identifier as the issuer's too; a link has that of the previous key."""
        return self.der.count(hashlib.sha256(self.key).digest()[:20]) == 2


def follow_rotation(ca: Path, controller: Any) -> None:
    """Stores the authorities that a verified controller presented on this TLS socket."""
    tls = getattr(controller, "_sslobj", None)  # The chains are here from Python 3.10, and public only from 3.13.
    if tls is None or not hasattr(tls, "get_verified_chain"):
        return
    # If the file stays, the links still lead from the old authority to the new one.
    with suppress(OSError, ValueError, IndexError):
        file = ca.resolve()
        text, status = read_text(file), file.stat()
        of_daemon = file.name == "ca.pem" and file.with_name("revoked").exists()
        of_other_user = hasattr(os, "geteuid") and status.st_uid != os.geteuid()
        if of_daemon or of_other_user or not os.access(file, os.W_OK) or _PEM.sub("", text).strip():
            return
        trusted = [_parse(pem) for pem in _PEM.findall(text)]
        verified, presented = (
            [_parse(one.public_bytes()) for one in chain[1:]]
            for chain in (tls.get_verified_chain(), tls.get_unverified_chain())
        )
        keys = {one.key for one in trusted + verified}
        roots = sorted({one for one in presented if one.key in keys and one.is_root()}, reverse=True)
        # A controller that lags behind must not take the newest authority away.
        if not roots or any(one.subject == roots[0].subject and one.serial > roots[0].serial for one in trusted):
            return
        roots += [one for one in trusted if one.subject != roots[0].subject]
        if set(roots) != set(trusted):
            replace_file(file, "".join(ssl.DER_cert_to_PEM_cert(one.der) for one in roots).strip(), status.st_mode)


def _parse(pem: str) -> _Certificate:
    """Reads the start of an X.509 version 3 certificate."""
    der = ssl.PEM_cert_to_DER_cert(pem)
    _version, serial, _algorithm, _issuer, _validity, subject, key, *_ = _children(_children(der)[0])
    return _Certificate(int.from_bytes(serial[2:], "big"), subject, key, der)


def _children(sequence: bytes) -> list[bytes]:
    rest, children = sequence[_bounds(sequence)[0] :], []
    while rest:
        end = _bounds(rest)[1]
        children.append(rest[:end])
        rest = rest[end:]
    return children


def _bounds(der: bytes) -> tuple[int, int]:
    """Where the content of the first DER value starts and ends."""
    if der[1] < 0x80:
        return 2, 2 + der[1]
    start = 2 + der[1] - 0x80
    return start, start + int.from_bytes(der[2:start], "big")
