"""Runs a function as every rank of a gang, and replaces the groups of the ranks that fail in `reach`."""

from __future__ import annotations

import contextlib
import json
import os
import sys
import unittest
from collections.abc import Callable
from typing import Any

from gangs import KILL, GangTest

try:
    import torch
except ImportError:
    raise unittest.SkipTest("needs PyTorch") from None

torch.set_num_threads(1)
torch.optim.SGD(torch.nn.Linear(1, 1).parameters(), lr=1)  # The first optimizer imports much more.
SAMPLES = torch.arange(400).double().sin().view(100, 4)


def network(*middle: Any) -> Any:
    torch.manual_seed(0)
    return torch.nn.Sequential(torch.nn.Linear(4, 8), *middle, torch.nn.Tanh(), torch.nn.Linear(8, 3)).double()


def mean_loss(model: Any, batch: Any) -> Any:
    return (model(batch) - batch[:, :3].abs()).pow(2).mean()


def share(training: Any) -> Any:
    return SAMPLES[training.step % 70 :][:24][training.rank :: training.world_size]


def weights(model: Any) -> list[float]:
    whole = (one.full_tensor() if hasattr(one, "full_tensor") else one for one in model.state_dict().values())
    return [number for one in whole for number in one.flatten().tolist()]


def say(kind: str, value: object) -> None:
    sys.stdout.write(f"{kind}: {json.dumps(value)}\n")


class LoopTest(GangTest):
    def rank(self, member: int, index: int, variables: dict[str, str]) -> None:
        os.environ.update(variables)
        sys.stdout = sys.stderr = (self.folder / f"{member}.log").open("a", buffering=1)
        self.member = member
        say("result", self.script())

    def reach(self, point: object) -> None:
        """Fails once, if `faults` has this point and this process's RANK."""
        rank, fault = self.faults.get(point, (-1, 0))
        if rank == int(os.environ["RANK"]):
            with contextlib.suppress(FileExistsError):
                (self.folder / f"{self.first}-{point}.once").touch(exist_ok=False)
                self.write(self.member, "failed", True)
                os.kill(os.getpid(), fault)

    def launch(self, script: Callable[[], object], workers: int, faults: Any = None, least: int = 0) -> None:
        self.tearDown()
        self.peers.clear()
        self.script, self.first = script, len(self.processes)
        self.faults: dict[object, tuple[int, int]] = faults or {}
        self.fields["minWorkers"] = least or workers
        self.begin(workers)

    def write(self, member: int, kind: str, value: object) -> None:
        (new := self.folder / f"new-{os.getpid()}").write_text(json.dumps(value))
        new.replace(self.folder / f"{member}.{kind}")

    def replace_failed(self) -> None:
        size = self.fields.get("group", 1)
        for failed in [member for member in self.peers if self.read(member, "failed")]:
            group = self.peers[failed]["rank"] // size
            ranks = {member: peer["rank"] for member, peer in self.peers.items() if peer["rank"] // size == group}
            self.peers = {member: peer for member, peer in self.peers.items() if member not in ranks}
            for process in (one for member in ranks if member != failed for one in self.processes[member]):
                process.kill()
            for new in [self.add(rank, member) for member, rank in ranks.items()]:
                self.start(new)

    def ended(self) -> bool:
        """Returns whether all ranks have finished, or one has failed unasked."""
        codes = [process.exitcode for member in self.peers for process in self.processes[member]]
        if any(self.read(member, "failed") for member in self.peers):
            self.replace_failed()
            return False
        return None not in codes or any(codes)

    def logs(self, kind: str = "log") -> str:
        return "".join(self.read(member, kind) for member in range(self.first, len(self.processes)))

    def said(self, kind: str) -> list[Any]:
        return [json.loads(line[len(kind) + 2 :]) for line in self.logs().split("\n") if line.startswith(kind + ": ")]

    def result(self) -> Any:
        self.until(self.ended)
        results = self.said("result")
        self.assertEqual(len(results), sum(len(self.processes[member]) for member in self.peers), self.logs()[-4000:])
        self.assertEqual(results, results[:1] * len(results))
        self.assertEqual(len(list(self.folder.glob(f"{self.first}-*.once"))), len(self.faults))
        return results[0]

    def train(self, script: Callable[[], object], workers: int, faults: Any = None, least: int = 0) -> Any:
        self.launch(script, workers, faults, least)
        return self.result()

    def close_to(self, found: list[float], expected: list[float]) -> None:
        self.assertEqual(len(found), len(expected))
        self.assertTrue(all(abs(one - expected[index]) < 1e-10 for index, one in enumerate(found)), (found, expected))

    def survives(self, script: Callable[[], object], *steps: int) -> None:
        """Kills the two ranks in turns, so that in the end no original worker is left."""
        expected = self.train(script, 2)
        self.assertEqual(self.train(script, 2, {step: (n % 2, KILL) for n, step in enumerate(steps)}), expected)

    def refuses(self, script: Callable[[], object], text: str, faults: Any = None, workers: int = 2) -> None:
        self.launch(script, workers, faults)
        self.until(self.ended)
        self.assertRegex(self.logs(), f"StokerError: .*{text}")
