"""What the forked process has from its supervisor: the round's plan, and the channel whose other end is `Child`."""

from __future__ import annotations

import json
import socket
import threading

from .._ranks import log
from ._child import REFUSE
from ._messages import Plan

_OTHER_RANK = "another rank differs"


class SupervisorLink:
    def __init__(self, plan: Plan, rank: int, records: dict[str, str], channel: socket.socket) -> None:
        self.plan, self.rank, self.records = plan, rank, records
        self.refusal = ""
        self._channel = channel
        self._sending = threading.Lock()

    def report(self, **fields: object) -> None:
        with self._sending:
            self._channel.sendall(json.dumps(fields).encode() + b"\n")

    def refuse(self, reason: str) -> None:
        if self.refusal in ("", _OTHER_RANK):  # The supervisor may have heard of this rank's difference first.
            self.refusal = reason
            self.report(refusal=reason)
            log(
                f"stoker.warm cannot rescue this training: {reason}. After a fault the job restarts from its checkpoint"
            )

    def next_command(self) -> bytes:
        while (command := self._channel.recv(1)) == REFUSE:
            self.refusal = self.refusal or _OTHER_RANK
        return command
