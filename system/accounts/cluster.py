"""A controller and two agents on loopback, with accounts that exist only in the caller's mount namespace."""

import contextlib
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

STOKER = sys.argv[1]
TOP = Path(tempfile.mkdtemp(prefix="stoker-accounts", dir="/var/tmp"))
UIDS = {"root": 0, "ada": 42001, "bob": 42002, "cleo": 42003}
SHARED_GID = 42000
daemons: dict[str, subprocess.Popen[bytes]] = {}


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


HTTP, RAFT, AGENTS = free_port(), free_port(), free_port()


def shell(text: str) -> None:
    subprocess.run(["sh", "-ec", text], cwd=TOP, check=True)


def make_accounts() -> None:
    """All share one primary group. Only ada is in the group vision, and n2 does not know cleo."""
    TOP.chmod(0o755)
    people = [name for name in UIDS if name != "root"]
    lines = [f"{name}:*:{UIDS[name]}:{SHARED_GID}::{TOP}/{name}:/bin/sh\n" for name in people]
    (TOP / "passwd").write_text(Path("/etc/passwd").read_text() + "".join(lines))
    (TOP / "passwd.n2").write_text(Path("/etc/passwd").read_text() + "".join(lines[:2]))
    (TOP / "group").write_text(Path("/etc/group").read_text() + f"lab:x:{SHARED_GID}:\nvision:x:42010:ada\n")
    (TOP / "limits").write_text("ada - nofile 777\nada - memlock 16\n")
    shell("""mount --bind passwd /etc/passwd; mount --bind group /etc/group
        mount --bind limits /etc/security/limits.conf; mount -t tmpfs -o mode=755 tmpfs /run
        mkdir -p images/small/bin; cp "$(command -v busybox)" images/small/bin/busybox
        for name in sh id cat grep; do ln -s busybox images/small/bin/$name; done""")
    for name in people:
        shell(f"install -d -m 700 -o {name} -g lab {name}")


def start(name: str, *words: str, before: tuple[str, ...] = ()) -> None:
    with (TOP / f"{name}.out").open("ab") as log:
        daemons[name] = subprocess.Popen(
            [*before, STOKER, *words, "--data-dir", f"{TOP}/{name}"],
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            env=environment("root"),
        )


def start_controller(name: str, http: int, raft: int, agents: int, *words: str) -> None:
    ports = [f"--{kind}=127.0.0.1:{port}" for kind, port in (("http", http), ("raft", raft), ("agents", agents))]
    start(name, "controller", *ports, "--gateway=off", *words)


def start_agent(name: str) -> None:
    own_accounts = ("unshare", "--mount", "sh", "-c", f'mount --bind {TOP}/passwd.n2 /etc/passwd; exec "$@"', "sh")
    flags = f"--agents=127.0.0.1:{AGENTS} --node-name={name} --gpus=4 --lease=60s --node-images={TOP}/images"
    start(name, "agent", "--job-user=submitter", *flags.split(), before=own_accounts if name == "n2" else ())


def stop(name: str) -> None:
    daemons[name].terminate()
    daemons.pop(name).wait()


def environment(user: str) -> dict[str, str]:
    own = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": f"{TOP}/{user}", "USER": user, "LANG": "C.UTF-8"}
    return own | ({"STOKER_SERVER": f"http://127.0.0.1:{HTTP}"} if user == "root" else {})


def command(user: str, *words: str) -> list[str]:
    become = [] if user == "root" else ["setpriv", f"--reuid={user}", "--regid=lab", "--init-groups"]
    return [*become, STOKER, *words]


def stoker(user: str, *words: str, **variables: str) -> subprocess.CompletedProcess[str]:
    """Only root has a token and knows the controller's address."""
    return subprocess.run(
        command(user, *words),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        cwd=TOP if user == "root" else TOP / user,
        env=environment(user) | variables,
        timeout=60,
        check=False,
    )


def output(user: str, *words: str, **variables: str) -> str:
    done = stoker(user, *words, **variables)
    assert done.returncode == 0, done
    return done.stdout.strip()


def refused(reason: str, user: str, *words: str, **variables: str) -> None:
    done = stoker(user, *words, **variables)
    assert done.returncode != 0 and reason in done.stdout, done


def api(path: str) -> Any:
    token = (TOP / "head/token").read_text().strip()
    request = urllib.request.Request(f"http://127.0.0.1:{HTTP}/api/v1/{path}")
    request.add_header("Authorization", f"Bearer {token}")
    with urllib.request.urlopen(request, timeout=30) as reply:
        return json.load(reply)


def until(what: str, condition: Callable[[], object]) -> None:
    end = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < end, f"timed out: {what}"
        time.sleep(0.1)


def clean_up() -> None:
    """Workers outlive their agents, so those of a failed check are killed here."""
    for name in list(daemons):
        stop(name)
    for note in TOP.glob("n?/agent/workers/**/pid"):
        with contextlib.suppress(OSError, ValueError, IndexError):
            shim = int(note.read_text().split()[0])
            if bytes(TOP) in Path(f"/proc/{shim}/cmdline").read_bytes():
                os.killpg(shim, signal.SIGKILL)
    shutil.rmtree(TOP, ignore_errors=True)
