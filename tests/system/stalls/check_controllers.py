"""Three controllers whose disks take two seconds for each sync."""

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


faults.run_checks(set_up, slow_disks_elect_a_leader_and_keep_the_jobs)
