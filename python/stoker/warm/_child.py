"""A forked process that runs the script, as its supervisor sees it."""

from __future__ import annotations

import contextlib
import json
import os
import select
import signal
import socket
from typing import Any

# The supervisor's commands. After SAVE the child holds back its next update until CONTINUE.
EXIT, SAVE, CONTINUE, REFUSE = b"x", b"s", b"c", b"r"


class Child:
    def __init__(self, pid: int, channel: socket.socket) -> None:
        self._pid, self._channel = pid, channel
        self._unread = b""
        self.reports: dict[str, Any] = {}
        self.code: int | None = None

    def poll(self, seconds: float = 0) -> bool:
        """Reads its reports and its exit code. Returns whether there was something new."""
        before = len(self.reports), self.code
        if self.code is None and os.waitid(os.P_PID, self._pid, os.WEXITED | os.WNOHANG | os.WNOWAIT):
            self.kill()
        with contextlib.suppress(ConnectionError):
            while select.select([self._channel], [], [], seconds)[0] and (data := self._channel.recv(1 << 16)):
                *lines, self._unread = (self._unread + data).split(b"\n")
                for line in lines:
                    self.reports |= json.loads(line)
                seconds = 0
        return before != (len(self.reports), self.code)

    def tell(self, command: bytes) -> None:
        with contextlib.suppress(OSError):
            self._channel.sendall(command)

    def handles(self, number: int) -> bool:
        with open(f"/proc/{self._pid}/status") as status:
            return any(line.startswith("SigCgt:") and int(line[7:], 16) >> number - 1 & 1 for line in status)

    def signal(self, number: int) -> None:
        if self.code is None:
            os.kill(self._pid, number)

    def kill(self) -> None:
        """Also ends its loader processes, which would keep its GPU memory and its sockets."""
        if self.code is None:
            self.signal(signal.SIGKILL)
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self._pid, signal.SIGKILL)
            self.code = os.waitstatus_to_exitcode(os.waitpid(self._pid, 0)[1])

    def close(self) -> None:
        self._channel.close()
