"""Sets the lab up, submits jobs as ada, and causes faults that always end."""

import contextlib
import json
import os
import re
import shutil
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import cluster
import lab
import machines
from cluster import TOP, api, output, shell
from fixture import keep_failure, until

DISK = Path(os.environ["STALLS_DISK"], "mount")
HOME = TOP / "ada"


def on(machine: str, text: str) -> str:
    done = machines.run(machine, text)
    assert done.returncode == 0, done
    return done.stdout


def install(**more: str) -> None:
    """Afterwards the head has its own /opt and /var/lib, which may hide the checkout."""
    shutil.copy(os.environ["STOKER_ARCHIVE"], TOP)
    commands = re.findall(r"^both\$ (.*)", lab.PAGE.read_text(), re.MULTILINE)
    # Five daemons share this machine, and their optimizing compilers would take most of it.
    machines.VARIABLES["STOKER_JAVA_OPTS"] = "-XX:TieredStopAtLevel=1"
    machines.create(services=False, **more)
    for machine, address in machines.ADDRESSES.items():
        on(machine, "\n".join(one for one in commands if not one.endswith("optimize")))
        on(machine, f"echo 'listen: {address}' >> /etc/stoker/controller.yaml")


def invitation(flag: str = "") -> str:
    text = on("head", f"sudo -u stoker stoker certs join {flag}")
    return "--join=" + str(re.findall(r"stoker-join-\S+", text)[0])


def start_controller(head: str, *flags: str) -> None:
    machines.start(head, *flags)
    until(f"{head} is up", lambda: "is up" in log(head))


def start_cluster(*nodes: str) -> None:
    start_controller("head")
    for node in nodes:
        # The machines see each other's processes, and an agent knows its workers by their directory.
        machines.start(node, invitation(), f"--node-labels=at={node}", f"--data-dir=/var/lib/stoker-agent/{node}")
    await_in_service(*nodes)


def log(machine: str) -> str:
    return (TOP / f"{machine}.out").read_text()


def node_status(name: str) -> Any:
    return next((one["status"] for one in api("nodes")["items"] if one["metadata"]["name"] == name), {})


def await_in_service(*nodes: str) -> None:
    def ready(node: Any) -> bool:
        return node.get("state") == "UP" and not node.get("drainReason")

    until(f"{nodes} take work", lambda: all(ready(node_status(name)) for name in nodes))


def metric(series: str) -> float:
    call = f"curl -sSf --cacert {cluster.AUTHORITY} -H 'Authorization: Bearer {cluster.admin_token()}'"
    return float(re.findall(rf"\n{re.escape(series)} (\S+)", on("head", f"{call} {cluster.SERVER}/metrics"))[0])


def submit(run: str | list[str], node: str = "", **keys: object) -> str:
    job = {"run": run, "gpus": 1, "nodeSelector": {"at": node} if node else {}}
    (HOME / "job.yaml").write_text(json.dumps(job | keys))
    return output("ada", "submit", "--parsable", "job.yaml").split()[-1]


def status(job: str) -> Any:
    return api(f"jobs/{job}")["status"]


def await_state(state: str, *jobs: str) -> None:
    until(f"jobs {jobs} are {state}", lambda: all(status(job)["state"] == state for job in jobs))


@contextlib.contextmanager
def _between(begin: str, end: str) -> Iterator[None]:
    shell(begin)
    try:
        yield
    finally:
        shell(end)


def frozen_disk() -> contextlib.AbstractContextManager[None]:
    assert DISK.is_mount()
    return _between(f"fsfreeze -f {DISK}", f"fsfreeze -u {DISK}")


def cut_off(node: str) -> contextlib.AbstractContextManager[None]:
    """The link stays up, so packets vanish without an error."""
    return _between(f"ip link set {node} nomaster", f"ip link set {node} master lab")


def paused(process: subprocess.Popen[bytes]) -> contextlib.AbstractContextManager[None]:
    return _between(f"kill -STOP {process.pid}", f"kill -CONT {process.pid}")


def run_checks(*checks: Callable[[], None]) -> None:
    for check in checks:
        started = time.monotonic()
        try:
            check()
        except Exception:
            keep_failure(TOP)
            print(cluster.stoker("root", "jobs", "--all").stdout)
            raise
        print(f"ok ({time.monotonic() - started:.0f} s):", check.__name__, flush=True)
