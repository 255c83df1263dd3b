"""Takes the counts of the cost budget, one function for each group."""

import contextlib
import http.client
import json
import os
import re
import shutil
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from statistics import median_low
from typing import Any

from fixture import Daemons, until

# Only the optimizing compiler removes allocations, and when it does depends on timing. Pools grow with the cores.
JAVA_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=2"
STRACE = ["strace", "--follow-forks", "--seccomp-bpf", "--successful-only", "--quiet=all", "--signal=none"]
TASKS = 7
ACCOUNT = "daemon"  # Every Linux has it.


class Unavailable(Exception):
    """This machine cannot measure a group."""


def require_test_host() -> None:
    if "TEST_HOST" not in os.environ:
        raise Unavailable("needs root and tests/system/test-host")


def install(work: Path) -> None:
    """Installs the current build without its start-up caches, which change what is loaded and allocated."""
    build = Path("target/stoker/current").resolve()
    (work / "bin").mkdir()
    (work / "current").mkdir()
    shutil.copy("stoker", work / "bin")
    for name in "runtime", "lib", "lib.list":
        (work / "current" / name).symlink_to(build / name)


def variables(work: Path, java_options: str = "") -> dict[str, str]:
    return {
        "HOME": str(work),
        "TMPDIR": str(work),
        "PATH": "/usr/sbin:/usr/bin:/sbin:/bin",
        "LANG": "C.UTF-8",
        "STOKER_HEAP": "1g",
        "STOKER_JAVA_OPTS": f"{JAVA_OPTIONS} {java_options}",
    }


class Cluster:
    """A `stoker up` that runs under strace."""

    def __init__(self, url: str, token: str, trace: Path) -> None:
        self.url = url
        self.token = token
        self.trace = trace

    def request(self, path: str, body: object = None) -> Any:
        with contextlib.closing(http.client.HTTPConnection(self.url.removeprefix("http://"), timeout=120)) as link:
            headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"}
            link.request("POST" if body else "GET", f"/api/v1/{path}", json.dumps(body) if body else None, headers)
            reply = link.getresponse()
            assert reply.status < 300, (path, reply.status, reply.read())
            return json.load(reply)

    def await_state(self, job: int, state: str) -> None:
        until(f"job {job} is {state}", lambda: self.request(f"jobs/{job}")["status"]["state"] == state)

    def calls(self) -> list[str]:
        return self.trace.read_text().splitlines()


@contextlib.contextmanager
def cluster(work: Path, name: str, *flags: str) -> Iterator[Cluster]:
    trace = work / f"{name}.trace"
    # With --daemonize the started process is Stoker itself, and gets the signal that stops it.
    strace = [*STRACE, "--daemonize", "--decode-fds=path", "--trace=execve,fsync,fdatasync", f"--output={trace}"]
    with Daemons(work, variables(work, "-XX:+UseSerialGC")) as daemons:
        url = daemons.start_controller(name, *strace, work / "bin/stoker", "up", "--gpus=1", "--gateway=off", *flags)
        started = Cluster(url, (work / name / "token").read_text().strip(), trace)
        until("the node has joined", lambda: started.request("cluster")["gpus"]["total"])
        yield started


def command(work: Path) -> dict[str, int]:
    counts = {}
    with cluster(work, "command") as up:

        def run(name: str, *words: str, polls: bool = False) -> None:
            classes, writes = work / f"{name}.classes", work / f"{name}.writes"
            environment = variables(work, f"-Xlog:class+load:file={classes}:none")
            environment |= {"STOKER_SERVER": up.url, "STOKER_TOKEN": up.token}
            traced = [*STRACE, "--trace=write,writev,sendto,sendmsg", f"--output={writes}"]
            traced += [f"{work}/bin/stoker", *words]
            done = subprocess.run(traced, env=environment, cwd=work, input=b"", capture_output=True, timeout=180)
            assert done.returncode == 0, done
            # The JDK's own archive decides how many classes it generates for method handles.
            counts[f"{name}.classes"] = sum("LambdaForm$" not in line for line in classes.read_text().splitlines())
            if not polls:
                counts[f"{name}.requests"] = len(re.findall(r'"(GET|HEAD|POST|PUT|PATCH|DELETE) /', writes.read_text()))

        run("run", "run", "--", "echo", "line", polls=True)
        run("logs", "logs", "--follow", "1")
        run("jobs", "jobs", "--all")
        (work / "job.yaml").write_text("run: 'true'\n")
        run("submit", "submit", "job.yaml")
    return counts


def one_task(up: Cluster, folder: Path) -> list[str]:
    """Returns the system calls of a task. It runs until its start is journalled, so no sync serves start and end."""
    before = len(up.calls())
    gate = os.open(folder / "gate", os.O_RDWR)
    try:
        spec = {"run": "read line <gate", "gpus": 1, "workdir": str(folder), "user": ACCOUNT}
        # As `stoker submit` marks a job that runs in the directory of its submission.
        spec["labels"] = {"stoker/relative-workdir": "."}
        job = up.request("jobs", spec)["metadata"]["id"]
        up.await_state(job, "RUNNING")
        os.write(gate, b"\n")
        up.await_state(job, "COMPLETED")
    finally:
        os.close(gate)
    time.sleep(0.3)
    return up.calls()[before:]


def tasks(work: Path, name: str, *flags: str) -> dict[str, int]:
    """The median leaves out what is done only at first or now and then, such as the lookup of an account."""
    require_test_host()
    folder = work / f"{name}-workdir"
    folder.mkdir()
    os.mkfifo(folder / "gate")
    for path in work.parent, work, folder, folder / "gate":
        path.chmod(0o755)
    with cluster(work, name, *flags) as up:
        samples = [one_task(up, folder) for _ in range(TASKS)]

    def count(pattern: str) -> int:
        return median_low(sum(bool(re.search(pattern, call)) for call in calls) for calls in samples)

    # The history is synced by a timer, so its share depends on how long the task took.
    return {"programs": count(r"^\d+ +execve\("), "syncs": count(r"^\d+ +f(data)?sync\((?!.*/history\.db)")}


def tasks_as_user(work: Path) -> dict[str, int]:
    require_test_host()
    # As on most nodes, the account's limit of open files is not the agent's. The mount is the test host's own.
    (work / "limits.conf").write_text(f"{ACCOUNT} - nofile 999\n")
    subprocess.run(["mount", "--bind", work / "limits.conf", "/etc/security/limits.conf"], check=True)
    return tasks(work, "task-as-user", "--job-user=submitter", f"--system-users={ACCOUNT}")


def in_java(work: Path, group: str) -> dict[str, int]:
    """Runs CostCounts of the module bench."""
    target = Path("bench/target").resolve()
    libraries = (target / "test-classpath.txt").read_text().strip()
    words = [f"{work}/current/runtime/bin/java", *JAVA_OPTIONS.split(), "-Xmx1g", "-XX:+UseSerialGC"]
    words += ["-XX:+UseCompactObjectHeaders", "--enable-native-access=ALL-UNNAMED"]
    words += ["--sun-misc-unsafe-memory-access=allow", f"-Djava.io.tmpdir={work}"]
    words += ["-cp", f"{target}/test-classes:{target}/classes:{libraries}", "io.stoker.bench.CostCounts"]
    words += [group, f"{work}/bin/stoker", f"{work}/probe"]
    environment = variables(work, f"-javaagent:{work}/probe.jar={work}/probe")
    output = subprocess.check_output(words, env=environment, text=True, timeout=600)
    return {name: int(count) for name, count in re.findall(r"^count (\S+) (\d+)$", output, re.MULTILINE)}


GROUPS: dict[str, Callable[[Path], dict[str, int]]] = {
    "command": command,
    "task": lambda work: tasks(work, "task", "--job-user=shared"),
    "task-as-user": tasks_as_user,
    "controller": lambda work: in_java(work, "controller"),
    "simulation": lambda work: in_java(work, "simulation"),
}
