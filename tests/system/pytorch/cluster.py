"""Controllers and three agents with two virtual GPUs each: real processes on loopback, with default settings."""

import contextlib
import json
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

import fixture
import stoker

PROGRAMS = Path(__file__).resolve().parent
until = partial(fixture.until, seconds=180)


def send(number: int, *pids: int) -> None:
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


class Cluster(fixture.Daemons):
    def __init__(self) -> None:
        super().__init__(Path.cwd())
        self.servers: list[str] = []

    def open(self) -> None:
        agents = self.add_controller()
        for name in ("n1", "n2", "n3"):
            self.start_stoker(name, os.environ["STOKER_LAUNCHER"], "agent", "--gpus", "2", "--agents", agents)
        self.await_nodes()

    def add_controller(self) -> str:
        name = f"c{len(self.servers) + 1}"
        agents = fixture.free_address()
        join = ["--join", self.servers[0]] if self.servers else []
        command = [os.environ["STOKER_LAUNCHER"], "controller", "--insecure-loopback", *join]
        self.servers.append(self.start_controller(name, *command, agents=agents))
        self.client = stoker.Client(",".join(self.servers))
        return agents

    def await_nodes(self) -> None:
        until("three nodes", lambda: self.client.request("GET", "/api/v1/cluster")["nodes"]["up"] == 3)

    def cli(self, *words: object) -> str:
        variables = os.environ | {"STOKER_SERVER": ",".join(self.servers)}
        command = [os.environ["STOKER_LAUNCHER"], *map(str, words)]
        return subprocess.run(command, env=variables, stdout=subprocess.PIPE, text=True, check=True).stdout

    @contextlib.contextmanager
    def run(self, *command: object, **keys: Any) -> Iterator["Run"]:
        folder = tempfile.mkdtemp(dir=os.getcwd())
        defaults = {"workers": 4, "gpus": 1, "retries": {"scope": "worker"}, "env": {"OMP_NUM_THREADS": "1"}}
        job = self.client.submit(run=list(map(str, command)), workdir=folder, **defaults | keys)
        try:
            yield Run(job, Path(folder))
        except BaseException:
            print(*list(job.logs())[-60:], self.cli("job", job.id), sep="\n", file=sys.stderr)
            raise
        finally:
            with contextlib.suppress(stoker.ApiError):
                job.cancel()
            job.wait(120)
            # GPUs that are still held would scatter the next job, and leave no room for its moves.
            until("the release", lambda: not any(worker["holding"] for worker in job.status()["workers"]))


class Step(NamedTuple):
    """A line of train.py. Without a loss, the step was interrupted."""

    pid: int
    member: int
    rank: int
    node: str
    step: int
    size: int
    began: float
    ended: float
    loss: float | None


class Run:
    def __init__(self, job: Any, folder: Path) -> None:
        self.job, self.folder = job, folder
        self._steps: list[Step] = []
        self._offset = 0

    def steps(self) -> list[Step]:
        with contextlib.suppress(FileNotFoundError), open(self.folder / "steps", "rb") as file:
            file.seek(self._offset)
            for line in file.read().split(b"\n")[:-1]:
                self._steps.append(Step(*json.loads(line)))
                self._offset += len(line) + 1
        return self._steps

    def since(self, moment: float) -> list[Step]:
        return [step for step in self.steps() if step.began > moment and step.loss is not None]

    def ranks(self, size: int = 4) -> list[Step]:
        """Waits until that many ranks finish a new step together."""
        now = time.monotonic()

        def together() -> list[Step]:
            steps = [step for step in self.since(now) if step.size == size]
            last = [step for step in steps if step.step == steps[-1].step - 1]
            return last if len(last) == size else []

        return sorted(until(f"{size} ranks", together), key=lambda step: step.rank)

    def advance(self, count: int) -> None:
        goal = self.steps()[-1].step + count
        until(f"step {goal}", lambda: self.steps()[-1].step >= goal)

    def attempt(self) -> int:
        return int(self.job.status()["attempt"])
