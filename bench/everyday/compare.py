"""Measures each system on a test host of its own, and prints the table. bench/everyday.sh installs them first."""

import argparse
import json
import os
import random
import re
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path
from statistics import median
from typing import NamedTuple

from systems import CONTROLLER_USER, SLEEP, SLOTS, USER, Nomad, Slurm, Stoker, System, install, until

TEST_HOST = Path(__file__).resolve().parents[2] / "tests/system/test-host"
SYSTEMS = {"stoker": "Stoker", "older": "older Stoker", "slurm": "tuned Slurm", "nomad": "Nomad"}
# In the order of measuring: the array warms a JVM up, and the last two leave the slots full.
ROWS = {
    "array": "array of {tasks:,} tasks until all have ended, s",
    "memory": "idle agent's memory, MiB",
    "controller": "controller's memory a minute after the array, MiB",
    "sbatch": "the array again, through `sbatch`, s",
    "run": "run `true` and wait, ms",
    "srun": "`srun true`, ms",
    "start": "submission until the process starts, ms",
    "upload": "unchanged upload of {megabytes} MiB, ms",
    "submit": "submit, ms",
    "jobs": "list {tasks:,} waiting jobs, ms",
}


class Sizes(NamedTuple):
    tasks: int
    megabytes: int
    samples: int
    idle_seconds: int
    array_seconds: int


FULL, QUICK = Sizes(1000, 200, 9, 10, 45), Sizes(16, 8, 1, 0, 20)


class Measurement:
    """Each row is a method, which returns None for a system that lacks the command."""

    def __init__(self, system: System, sizes: Sizes) -> None:
        self.system, self.sizes = system, sizes
        self.extrapolated: list[str] = []
        self.notes: list[str] = []
        self.sleeping = 0

    def _wall_ms(self, command: list[str]) -> float:
        begun = time.monotonic()
        self.system.call(*command)
        return 1000 * (time.monotonic() - begun)

    def _median(self, sample: Callable[[], float], idle: bool = True) -> float:
        values = []
        for _ in range(self.sizes.samples):
            until(lambda: not idle or not self.system.tasks_left())
            time.sleep(random.uniform(0.1, 0.3))  # Out of step with the schedulers' timers.
            values.append(sample())
        return median(values)

    def start_ms(self) -> float:
        stamp = self.system.home / "stamp"
        stamp.unlink(missing_ok=True)
        script = self.system.write("stamp.sh", f"echo $EPOCHREALTIME >{stamp}\n")
        begun = time.time()
        self.system.call(*self.system.submit(["bash", script]))
        until(lambda: stamp.exists() and stamp.read_text())
        return 1000 * (float(stamp.read_text()) - begun)

    def _fill(self, jobs: int) -> None:
        for _ in range(self.sleeping, jobs):
            self.system.add_waiting_job()
        self.sleeping = jobs
        time.sleep(2)

    def array(self) -> float:
        return self._array("array", self.system.array(self.sizes.tasks))

    def sbatch(self) -> float | None:
        tasks = [f"--array=1-{self.sizes.tasks}", "--wrap", "exec true"]
        return self._array("sbatch", self.system.sbatch + tasks) if self.system.sbatch else None

    def _array(self, row: str, command: list[str]) -> float:
        begun = time.monotonic()
        self.system.call(*command)
        while (left := self.system.tasks_left()) and time.monotonic() < begun + self.sizes.array_seconds:
            time.sleep(0.2)
        seconds = time.monotonic() - begun
        if left >= self.sizes.tasks:
            raise TimeoutError(f"no task has ended after {seconds:.0f} s")
        if left:
            self.extrapolated.append(row)
            self.system.cancel()
            until(lambda: not self.system.tasks_left())
        return seconds * self.sizes.tasks / (self.sizes.tasks - left)

    def memory(self) -> float:
        time.sleep(self.sizes.idle_seconds)
        return resident_kib(self.system.agent.pid) / 1024

    def controller(self) -> float:
        time.sleep(5 * self.sizes.idle_seconds)
        return resident_kib(self.system.controller.pid) / 1024

    def run(self, name: str = "run") -> float | None:
        command = self.system.interactive.get(name)
        return self._median(partial(self._wall_ms, command)) if command else None

    def srun(self) -> float | None:
        return self.run("srun")

    def start(self) -> float:
        return self._median(self.start_ms)

    def upload(self) -> float | None:
        if not isinstance(self.system, Stoker):
            return None
        for number in range(25 * self.sizes.megabytes):
            file = self.system.home / f"code/{number // 50}/{number}"
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(os.urandom((1 << 20) // 25))
        os.sync()
        # The job waits, so that no node unpacks the folder meanwhile.
        command = self.system.submit(["true"], "--upload", "code", "--begin", "+1h")
        rsync = ["rsync", "-a", "code/", "copy"]
        first, *again = (self._wall_ms(command) for _ in range(4))
        _, *copies = (self._wall_ms(rsync) for _ in range(4))
        self.system.cancel()
        self.notes.append(f"the first upload took {first:,.0f} ms, and an unchanged `rsync` {median(copies):,.0f} ms")
        return median(again)

    def submit(self) -> float:
        self._fill(SLOTS)
        self.sleeping += self.sizes.samples
        return self._median(partial(self._wall_ms, self.system.submit(SLEEP)), idle=False)

    def jobs(self) -> float:
        self._fill(SLOTS + self.sizes.tasks)
        lines = self.system.call(*self.system.listing).count("\n")
        if lines < self.sizes.tasks:
            raise RuntimeError(f"expected a list of {self.sizes.tasks} jobs, found {lines} lines")
        return self._median(partial(self._wall_ms, self.system.listing), idle=False)


def resident_kib(pid: int) -> int:
    """Includes the descendants."""
    own = re.findall(r"VmRSS:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())
    children = subprocess.run(["pgrep", "-P", str(pid)], capture_output=True).stdout.split()
    return sum(map(int, own)) + sum(resident_kib(int(child)) for child in children)


def prepare_host(work: Path) -> None:
    os.umask(0o022)
    work.chmod(0o755)
    socket.sethostname("localhost")
    # Name lookups only return IPv4 addresses on a host that has another than 127.0.0.1.
    subprocess.run(["ip", "address", "add", "127.0.0.2/8", "dev", "lo"], check=True)
    for database, entry in {"passwd": "{0}:*:{1}:{1}::{2}/home:/bin/bash", "group": "{0}:x:{1}:"}.items():
        lines = [entry.format(name, number, work) for name, number in (("ada", USER), ("stoker", CONTROLLER_USER))]
        (work / database).write_text("\n".join([*lines, Path("/etc", database).read_text()]))
        subprocess.run(["mount", "--bind", work / database, f"/etc/{database}"], check=True)


class Column(NamedTuple):
    values: dict[str, float | None]
    extrapolated: list[str]
    notes: list[str]


def measure(options: argparse.Namespace) -> Column:
    work = Path(os.environ["TEST_HOST"])
    prepare_host(work)
    start: dict[str, Callable[[], System]] = {
        "stoker": lambda: Stoker(work, options.installed / "stoker"),
        "older": lambda: Stoker(work, options.installed / "older"),
        "slurm": lambda: Slurm(work),
        "nomad": lambda: Nomad(work),
    }
    try:
        measurement = Measurement(start[options.inside](), options.sizes)
        os.sync()
        measurement.start_ms()
        until(lambda: not measurement.system.tasks_left())
        values = {row: getattr(measurement, row)() for row in options.rows}
    except Exception:
        for log in work.glob("*.log"):
            print(f"{log.name}:", *log.read_text(errors="replace").splitlines()[-10:], sep="\n", file=sys.stderr)
        raise
    return Column(values, measurement.extrapolated, [measurement.system.version, *measurement.notes])


def print_table(runs: list[dict[str, Column]], options: argparse.Namespace) -> None:
    """A ratio is the median of the runs' ratios, because the machine's speed varies between them."""

    def cell(row: str, name: str, peer: str = "") -> str:
        pairs = [(run[name].values[row], run[peer].values[row] if peer else 1) for run in runs]
        values = [value / divisor for value, divisor in pairs if value is not None and divisor is not None]
        if not values:
            return ""
        value = median(values)
        mark = "~" if any(row in run[one].extrapolated for run in runs for one in (name, peer or name)) else ""
        return f"{mark}{value:,.{2 if value < 10 else 1 if value < 100 else 0}f}"

    columns = runs[-1]
    peers = [name for name in columns if name != "stoker" and "stoker" in columns]
    heads = [SYSTEMS[name] for name in columns] + [f"Stoker / {SYSTEMS[peer]}" for peer in peers]
    table = [["work", *heads], ["---", *["---:"] * len(heads)]]
    for row in options.rows:
        cells = [cell(row, name) for name in columns] + [cell(row, "stoker", peer) for peer in peers]
        table.append([ROWS[row].format(**options.sizes._asdict()), *cells])
    print(*(f"| {' | '.join(line)} |" for line in table), "", sep="\n")
    print(*(f"- {SYSTEMS[name]}: {'; '.join(column.notes)}" for name, column in columns.items()), sep="\n")


def compare(options: argparse.Namespace, installed: Path) -> None:
    os.umask(0o022)
    installed.chmod(0o755)
    names = options.systems + (["older"] if options.older else [])
    for name, archive in {"stoker": os.environ.get("STOKER_ARCHIVE", ""), "older": options.older}.items():
        if name in names:
            install(archive, installed / name)

    def on_host(name: str) -> Column:
        print(f"measuring {SYSTEMS[name]}", file=sys.stderr)
        inside = ["--inside", name, "--installed", str(installed)]
        command = [str(TEST_HOST), sys.executable, "-B", __file__, *sys.argv[1:], *inside]
        return Column(*json.loads(subprocess.check_output(command, stdin=subprocess.DEVNULL)))

    runs: list[dict[str, Column]] = []
    for number in range(1, options.runs + 1):
        runs.append({name: on_host(name) for name in names})
        if options.runs > 1:
            print(f"Run {number}:\n")
            print_table(runs[-1:], options)
            print("\nMedians:\n" if number == options.runs else "", flush=True)
    print_table(runs, options)


def subset(known: Iterable[str], text: str) -> list[str]:
    if not set(text.split(",")) <= set(known):
        raise argparse.ArgumentTypeError(f"expected some of {','.join(known)}, found {text}")
    return [name for name in known if name in text.split(",")]


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/everyday.sh")
    add = parser.add_argument
    add("--quick", dest="sizes", action="store_const", const=QUICK, default=FULL, help="small counts, to try it")
    usual = [name for name in SYSTEMS if name != "older"]
    add("--systems", type=partial(subset, usual), default=usual, help="some of " + ",".join(usual))
    add("--rows", type=partial(subset, ROWS), default=list(ROWS), help="some of " + ",".join(ROWS))
    add("--older", metavar="ARCHIVE", help="also measures this archive of Stoker")
    add("--runs", type=int, choices=range(1, 10), default=1, metavar="N", help="also prints the medians of N runs")
    add("--installed", type=Path, help=argparse.SUPPRESS)
    add("--print-systems", action="store_true", help=argparse.SUPPRESS)
    add("--inside", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.print_systems:
        print(*options.systems)
    elif options.inside:
        print(json.dumps(measure(options)))
    else:
        with tempfile.TemporaryDirectory(prefix="stoker-everyday-") as folder:
            compare(options, Path(folder))


if __name__ == "__main__":
    main()
