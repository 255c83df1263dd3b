"""Does the agents' part for real ranks: writes their files, and forks them, so that PyTorch is imported only once."""

from __future__ import annotations

import json
import multiprocessing
import os
import signal
import socket
import tempfile
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

FORK = multiprocessing.get_context("fork")
RELEASED = Path(__file__).resolve().with_name("checkpoints-0.3.0")
KILL, FREEZE = signal.SIGKILL, signal.SIGSTOP


class GangTest(unittest.TestCase):
    seconds = 60

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.peers: dict[int, dict[str, Any]] = {}
        self.processes: list[list[Any]] = []
        self.fields: dict[str, Any] = {"minWorkers": 1}
        self.settings: dict[str, Any] = {}
        self.variables = {"STOKER_CHECKPOINT_DIR": folder.name, "STOKER_WORLD_SIZE": "1", "WORLD_SIZE": "1"}
        self.variables["STOKER_TMPDIR"] = folder.name

    def tearDown(self) -> None:
        for process in sum(self.processes, []):
            process.kill()
            process.join()

    def rank(self, member: int, index: int, variables: dict[str, str]) -> None:
        raise NotImplementedError

    def write(self, member: int, kind: str, value: object) -> None:
        (self.folder / "new").write_text(json.dumps(value))
        (self.folder / "new").replace(self.folder / f"{member}.{kind}")

    def read(self, member: int, kind: str = "log") -> str:
        path = self.folder / f"{member}.{kind}"
        return path.read_text() if path.exists() else ""

    def publish(self, *also: int) -> None:
        peers = list(self.peers.values())
        gang = {"rank": 0, "worldSize": len(peers), "members": list(self.peers), "nodes": [], "peers": peers}
        gang |= {"masterAddress": "127.0.0.1", "masterPort": peers[0]["port"]}
        for member in (*self.peers, *also):
            self.write(member, "gang", gang | self.fields | {"member": member})

    def add(self, rank: int, replaces: int = -1) -> int:
        reserved = socket.socket()  # Bound without listening, so that only the worker can take the port.
        self.addCleanup(reserved.close)
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("127.0.0.1", 0))
        member, port = len(self.processes), reserved.getsockname()[1]
        self.peers[member] = dict(member=member, rank=rank, address="127.0.0.1", port=port, replaces=replaces)
        self.processes.append([])
        self.publish()
        return member

    def start(self, member: int) -> int:
        files = {"STOKER_GANG_FILE": "gang", "STOKER_NOTIFY": "notify", "STOKER_NOTICE_FILE": "notice"}
        variables = self.variables | {name: f"{self.folder}/{member}.{kind}" for name, kind in files.items()}
        ranks = int(variables["WORLD_SIZE"]) // int(variables["STOKER_WORLD_SIZE"])
        for index in range(ranks):
            own = {"RANK": str(self.peers[member]["rank"] * ranks + index), "LOCAL_RANK": str(index)}
            self.processes[member].append(FORK.Process(target=self.rank, args=(member, index, variables | own)))
            self.processes[member][-1].start()
        return member

    def begin(self, workers: int) -> None:
        for member in [self.add(rank) for rank in range(workers)]:
            self.start(member)

    def remove(self, member: int, fault: int = 0) -> int:
        for process in self.processes[member] if fault else ():
            os.kill(process.pid, fault)
        rank: int = self.peers.pop(member)["rank"]
        self.publish()
        return rank

    def until(self, condition: Callable[[], object]) -> None:
        deadline = time.monotonic() + self.seconds
        while not condition():
            if time.monotonic() > deadline:
                self.fail("\n".join(f"-- {member}\n{self.read(member)[-900:]}" for member in self.peers))
            time.sleep(0.01)

    def prints(self, member: int, text: str) -> None:
        self.until(lambda: text in self.read(member))

    def exits(self, member: int, code: int, text: str = "") -> None:
        self.until(lambda: self.processes[member][0].exitcode is not None)
        self.assertEqual(self.processes[member][0].exitcode, code, self.read(member)[-2000:])
        self.assertIn(text, self.read(member))
