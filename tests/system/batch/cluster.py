"""A cluster under TLS with a separate gateway and the service `chat`. Commands run as the submitter `ada`."""

import json
import os
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

import stoker

LAUNCHER = os.environ["STOKER"]
ENGINE = Path(__file__).resolve().with_name("engine.py")
SLOTS = 64


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 300
    while not condition():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.2)


def is_free(port: int) -> bool:
    with socket.socket() as probe, suppress(OSError):
        probe.bind(("127.0.0.1", port))
        return True
    return False


def request(name: object, **body: object) -> str:
    body = {"model": "chat", "prompt": f"é{name}", **body}
    return json.dumps({"custom_id": str(name), "method": "POST", "url": "/v1/completions", "body": body}) + "\n"


def read(name: str) -> list[Any]:
    return [json.loads(line) for line in Path(name).read_bytes().splitlines()]


class Cluster:
    def __init__(self, stack: ExitStack) -> None:
        self.stack = stack
        self.home = stack.enter_context(tempfile.TemporaryDirectory())
        os.chdir(self.home)
        first = int(os.environ.get("BATCH_PORT", 5800))
        http, raft, agents, self.address = [f"127.0.0.1:{p}" for p in range(first, first + 50) if is_free(p)][:4]
        self.env = {"HOME": self.home, "PATH": os.environ["PATH"], "LANG": "C.UTF-8", "STOKER_TLS": "on"}
        self.env |= {"STOKER_HTTP": http, "STOKER_RAFT": raft, "STOKER_AGENTS": agents}
        self.env["STOKER_SIGN_IN_SOCKET"] = f"{self.home}/sign-in.sock"
        self.start("up", "--gpus", "4", "--gateway", "off")
        until(lambda: "Stoker is up" in Path("up.out").read_text())
        data = Path(self.home, ".local/share/stoker")
        self.ca = data / "ca/ca.pem"
        self.admin = stoker.Client(f"https://{http}", token=(data / "token").read_text(), ca=self.ca)
        self.token = self.admin.request("POST", "/api/v1/tokens", {"user": "ada"})["secret"]
        self.start_gateway()
        route = {"maxConcurrency": SLOTS}
        self.admin.apply(
            kind="Service", name="chat", gpus=1, run=["python3", ENGINE], readiness={"http": "/"}, route=route
        )
        stack.callback(self.end_jobs)
        until(lambda: self.admin.request("GET", "/api/v1/services/chat/endpoints")["items"])
        until(lambda: self.admin.request("GET", "/api/v1/gateways")["items"])

    def start(self, *words: str) -> "subprocess.Popen[bytes]":
        with open(f"{self.home}/{words[0]}.out", "w") as out:
            process = subprocess.Popen([LAUNCHER, *words], stdout=out, stderr=out, env=self.env)
        self.stack.callback(process.wait)
        self.stack.callback(process.terminate)
        return process

    def start_gateway(self) -> None:
        self.gateway = self.start("gateway", "--gateway", self.address)

    def end_jobs(self) -> None:
        self.admin.request("DELETE", "/api/v1/services/chat")
        for job in self.admin.jobs(state="active"):
            with suppress(stoker.ApiError):  # It has just ended.
                job.cancel(force=True)
            job.wait(120)

    def batch(self, *flags: str) -> "subprocess.CompletedProcess[str]":
        words = [LAUNCHER, "batch", "in", "--out", "out", *flags]
        env = {**self.env, "STOKER_TOKEN": self.token}
        return subprocess.run(words, env=env, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def detach(self) -> Any:
        return self.admin.job(int(self.batch("--detach").stdout))

    def pid(self, word: str) -> int:
        """Returns this cluster's Python worker that has the word in its command line."""
        for process in Path("/proc").glob("[0-9]*"):
            with suppress(OSError):
                ours = (process / "cwd").readlink().is_relative_to(self.home)
                if ours and "python" in (process / "comm").read_text() and word in (process / "cmdline").read_text():
                    return int(process.name)
        raise LookupError(word)
