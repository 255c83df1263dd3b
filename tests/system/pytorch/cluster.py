"""Controllers and three agents with two virtual GPUs each: real processes on loopback, with default settings."""

import contextlib
import json
import os
import random
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

import stoker

PROGRAMS = Path(__file__).resolve().parent


def until(what: str, condition: Callable[[], Any]) -> Any:
    deadline = time.monotonic() + 180
    while not (found := condition()):
        assert time.monotonic() < deadline, f"timeout waiting for {what}"
        time.sleep(0.1)
    return found


def send(number: int, *pids: int) -> None:
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def free_addresses() -> Iterator[str]:
    """Yields ports below the ranges of the other tests, of gangs and of outgoing connections."""
    for port in range(random.randrange(6100, 7800), 8000):
        with contextlib.suppress(OSError):
            socket.create_server(("127.0.0.1", port)).close()
            yield f"127.0.0.1:{port}"


class Cluster:
    def __init__(self) -> None:
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.addresses = free_addresses()
        self.servers: list[str] = []

    def open(self) -> None:
        agents = self.add_controller()
        for name in ("n1", "n2", "n3"):
            self.start(name, "agent", "--gpus", "2", "--agents", agents)
        self.await_nodes()

    def start(self, name: str, *words: str) -> None:
        with open(f"{name}.out", "w") as log:
            command = [os.environ["STOKER_LAUNCHER"], *words, "--name", name, "--data-dir", os.path.abspath(name)]
            self.processes[name] = subprocess.Popen(command, stdout=log, stderr=log)

    def restart(self, name: str) -> None:
        old = self.processes[name]
        old.terminate()
        old.wait()
        with open(f"{name}.out", "a") as log:
            self.processes[name] = subprocess.Popen(old.args, stdout=log, stderr=log)

    def add_controller(self) -> str:
        name = f"c{len(self.servers) + 1}"
        http, raft, agents = (next(self.addresses) for _ in range(3))
        join = ["--join", self.servers[0]] if self.servers else []
        self.start(name, "controller", "--insecure-loopback", "--http", http, "--raft", raft, "--agents", agents, *join)
        until(f"controller {name}", lambda: "Stoker is up" in Path(f"{name}.out").read_text())
        self.servers.append(f"http://{http}")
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

    def close(self) -> None:
        for process in reversed(self.processes.values()):
            process.send_signal(signal.SIGCONT)
            process.terminate()
            process.wait()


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
