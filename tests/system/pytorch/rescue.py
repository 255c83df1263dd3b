"""Unchanged scripts under `stoker.warm` on a cluster. Times are printed, never asserted.

usage: rescue.py CHECK...
"""

import json
import sys
from pathlib import Path
from signal import SIGKILL
from typing import Any

from cluster import PROGRAMS, Cluster, Run, send, until

SCRIPTS = PROGRAMS.parents[2] / "python/tests/scripts"
ENDLESS = {"EPOCHS": "100000", "PAUSE": "0.05"}
cluster = Cluster()


def start(script: str, variables: dict[str, str], **keys: Any) -> Any:
    command = ["python", "-m", "stoker.warm", SCRIPTS / f"with_{script}.py"]
    variables = {"OMP_NUM_THREADS": "1"} | variables
    return cluster.run(*command, **{"workers": 2, "launcher": "ranks", "env": variables} | keys)


def events(run: Run, kind: str, rank: int | None = None) -> list[Any]:
    path = run.folder / "events"
    found = map(json.loads, path.read_text().split("\n")[:-1] if path.exists() else [])
    return [event for event in found if event["kind"] == kind and rank in (None, event["rank"])]


def step(run: Run) -> int:
    return int(until("a step", lambda: events(run, "batch"))[-1]["step"])


def fault(run: Run, rank: int, kind: str, ahead: int = 6) -> float:
    """Returns the seconds from a fault to the end of the next step."""
    at = (step(run) + ahead) // 4 * 4 + 1  # No evaluation follows this step.
    before = len(events(run, "fault"))
    (run.folder / f"fault-{at}-{rank}").write_text(kind)
    began = until("the fault", lambda: events(run, "fault")[before:])[0]["at"]

    def finished() -> list[Any]:
        later = [event for event in events(run, "batch", rank) if event["at"] > began]
        return [event for event in later if event["step"] > later[0]["step"]]

    return float(until("the next step", finished)[0]["at"] - began)


def no_step_lost(run: Run) -> None:
    steps = [event["step"] for event in events(run, "batch", 0)]
    assert steps == sorted(steps), steps


def faults() -> None:
    with start("lightning", ENDLESS, retries={"scope": "worker", "hangTimeout": "20s"}) as run:
        for rank, kind in ((0, "process"), (0, "worker"), (1, "hang")):
            print(f"{kind} of rank {rank}: {fault(run, rank, kind, 20):.1f} s")
        log = "\n".join(run.job.logs())
        assert "in training_step" in log, "the log lacks the hung rank's stack"
        assert run.attempt() == 1 and "2 in all" in cluster.cli("job", run.job.id)
        no_step_lost(run)


def preemption() -> None:
    with start("ddp", ENDLESS, gpus=2) as run:
        fault(run, 3, "worker", 20)
        assert "saved" in cluster.cli("checkpoint", run.job.id)
        cluster.cli("requeue", run.job.id)
        until("the second attempt", lambda: run.attempt() == 2)
        goal = step(run) + 5
        until("more steps", lambda: step(run) > goal)
        no_step_lost(run)


def spares() -> None:
    """A spare of two ranks takes over twice, outlives its agent afterwards, and leaves no process."""
    with start("ddp", ENDLESS, gpus=2, topology={"spares": 1}, time={"limit": "1h"}) as run:
        for rank in (3, 0):
            fault(run, rank, "worker", 120)
        assert sum("of a warm spare" in line for line in run.job.logs()) == 2
        # Both workers came from spares by now.
        node = next(one["node"] for one in run.job.status()["workers"] if one["state"] == "RUNNING")
        log = Path(f"{node}.out")
        registered = log.read_text().count("registered as node")
        cluster.restart(node)
        until("the new agent", lambda: log.read_text().count("registered as node") > registered)
        fault(run, 2, "process", 20)
        assert run.attempt() == 1 and "2 in all" in cluster.cli("job", run.job.id)
        no_step_lost(run)
    until(
        "the end of the spare", lambda: not [p for p in Path().glob("n?/agent/workers/*.1??????") if not p.is_symlink()]
    )


def straggler() -> None:
    with start("ddp", ENDLESS | {"PAUSE_1": "0.4"}, workers=3) as run:
        until("the move", lambda: "rank 1 continues after" in "".join(run.job.logs()))
        goal = step(run) + 5
        until("more steps", lambda: step(run) > goal)
        assert run.attempt() == 1 and "1 (m3)" in cluster.cli("job", run.job.id)
        no_step_lost(run)


def groups() -> None:
    """Each group has a torchrun of its own, as torchft wants."""
    variables = ENDLESS | {"OMP_NUM_THREADS": "1", "STOKER_RENDEZVOUS": "group"}
    with cluster.run(
        "torchrun", SCRIPTS / "with_ddp.py", env=variables, retries={"scope": "worker", "group": 2}
    ) as run:

        def pids() -> set[int]:
            return {event["pid"] for event in events(run, "batch")}

        until("two groups", lambda: len(pids()) == 4)
        first = pids()
        send(SIGKILL, min(first))
        until("the new group", lambda: len(pids()) == 6)
        assert sum(Path(f"/proc/{pid}").exists() for pid in first) == 2 and run.attempt() == 1
        assert {event["rank"] for event in events(run, "batch")} == {0, 1}


def times() -> None:
    for script in ("transformers", "lightning"):
        with start(script, ENDLESS, topology={"spares": 1}) as run:
            in_place, spare = fault(run, 1, "process", 40), fault(run, 1, "worker", 20)
            assert run.attempt() == 1 and "repeated at each restart" not in "".join(run.job.logs())
            no_step_lost(run)
        with start(script, ENDLESS, retries={}) as run:
            until("the third step", lambda run=run: step(run) > 2)  # type: ignore[misc]
            cluster.cli("checkpoint", run.job.id)
            restart = fault(run, 1, "worker", 20)
            assert run.attempt() == 2
        print(f"{script}: in place {in_place:.2f} s, warm spare {spare:.2f} s, restart {restart:.2f} s")


if __name__ == "__main__":
    checks = [globals()[name] for name in sys.argv[1:]]
    with cluster:
        cluster.open()
        for check in checks:
            print(f"-- {check.__name__}")
            check()
