"""Three controllers with two faults at once, and with disks that take two seconds for each sync."""

import time
from collections.abc import Iterable
from pathlib import Path

import cluster
import faults
import machines
from cluster import TOP
from fixture import until

HEADS = ("head", "head2", "head3")


def set_up() -> None:
    cluster.shell(f"gcc -shared -fPIC -o slow-sync.so {Path(__file__).with_name('slow-sync.c')}")
    faults.install(head2="10.0.0.2", head3="10.0.0.3")
    machines.VARIABLES.update(LD_PRELOAD=f"{TOP}/slow-sync.so", SLOW_SYNC=f"{TOP}/slow")
    faults.start_cluster("n1", "n2")
    for head in HEADS[1:]:
        faults.start_controller(head, faults.invitation("--controller"))


def url(head: str) -> str:
    return f"https://{machines.ADDRESSES[head]}:8000"


def leaders(heads: Iterable[str]) -> list[str]:
    call = f"curl -s -m 2 --cacert {cluster.AUTHORITY}"
    return [head for head in heads if '"leader"' in machines.run("head", f"{call} {url(head)}/readyz").stdout]


def await_leader(heads: Iterable[str]) -> str:
    until("a controller leads", lambda: leaders(heads))
    cluster.SERVER = url(leader := leaders(heads)[0])
    return leader


def kill(machine: str) -> None:
    machines.daemons[machine].kill()
    machines.daemons.pop(machine).wait()


def start_job(node: str) -> str:
    """The job prints a line at each start, and ends once the file `end-JOB` exists."""
    job = faults.submit(f"echo started; until [ -e {TOP}/end-$STOKER_JOB_ID ]; do sleep 0.2; done", node)
    faults.await_state("RUNNING", job)
    return job


def assert_ran_once(*jobs: str) -> None:
    for job in jobs:
        (TOP / f"end-{job}").touch()
    faults.await_state("COMPLETED", *jobs)
    for job in jobs:
        assert len(faults.status(job)["attempts"]) == 1, faults.status(job)
        assert cluster.output("ada", "logs", job).split() == ["started"]


def a_leader_dies_while_a_node_is_cut_off() -> None:
    jobs = [start_job("n1"), start_job("n2")]
    old = await_leader(HEADS)
    with faults.cut_off("n2"):
        kill(old)
        await_leader([head for head in HEADS if head != old])
        faults.await_state("COMPLETED", faults.submit("true", "n1"))
    faults.start_controller(old)
    assert_ran_once(*jobs)


def a_job_ends_while_the_leader_is_frozen_and_a_follower_is_dead() -> None:
    ending, lasting = start_job("n1"), start_job("n2")
    old = await_leader(HEADS)
    dead, left = (head for head in HEADS if head != old)
    with faults.paused(machines.daemons[old]):
        kill(dead)
        (TOP / f"end-{ending}").touch()
        until("the last controller misses its majority", lambda: "No leader for" in faults.log(left))
        faults.start_controller(dead)
        await_leader([dead, left])
        faults.await_state("COMPLETED", ending)
    assert_ran_once(ending, lasting)
    until("only one controller leads", lambda: len(leaders(HEADS)) == 1)


def slow_disks_elect_a_leader_and_keep_the_jobs() -> None:
    job = faults.submit("sleep 999")
    faults.await_state("RUNNING", job)
    (old,) = leaders(HEADS)
    others = [head for head in HEADS if head != old]
    (TOP / "slow").touch()

    with faults.paused(machines.daemons[old]):
        started = time.monotonic()
        until("another controller leads", lambda: leaders(others))
        print(f"a new leader after {time.monotonic() - started:.1f} s")
        (new,) = leaders(others)
        cluster.SERVER = url(new)
        until("both nodes register", lambda: all(f"node {node} registered" in faults.log(new) for node in ("n1", "n2")))
        assert leaders(others) == [new]

    faults.await_state("COMPLETED", faults.submit("true"))
    assert (faults.status(job)["state"], len(faults.status(job)["attempts"])) == ("RUNNING", 1), faults.status(job)


faults.run_checks(
    set_up,
    a_leader_dies_while_a_node_is_cut_off,
    a_job_ends_while_the_leader_is_frozen_and_a_follower_is_dead,
    slow_disks_elect_a_leader_and_keep_the_jobs,
)
