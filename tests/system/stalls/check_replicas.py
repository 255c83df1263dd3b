"""A service of two replicas on three nodes, each of which has room for one."""

import json
import time
from pathlib import Path

import faults
from cluster import api, output
from faults import HOME, await_in_service, await_state, cut_off, status, submit
from fixture import until

NODES = ("n1", "n2", "n3")


def ready() -> dict[str, str]:
    """The job of each node's ready replica."""
    replicas = api("services/web")["status"]["replicas"]
    return {one["node"]: str(one["job"]) for one in replicas if one["phase"] == "READY"}


def runs(job: str) -> bool:
    (pid,) = (HOME / f"replica-{job}").read_text().split()
    return Path("/proc", pid).exists()


def set_up() -> None:
    faults.install(n3="10.0.0.13")
    faults.start_cluster(*NODES)
    run = f"echo $$ >> {HOME}/replica-$STOKER_JOB_ID; exec busybox httpd -f -p $PORT"
    (HOME / "web.yaml").write_text(json.dumps({"kind": "Service", "name": "web", "gpus": 4, "replicas": 2, "run": run}))
    output("ada", "submit", "web.yaml")
    until("both replicas are ready", lambda: len(ready()) == 2)


def a_silent_replica_is_replaced_while_a_program_waits() -> None:
    node, old = min(ready().items())
    program = submit("sleep 999", node, gpus=0, cpus=0.1)
    await_state("RUNNING", program)
    with cut_off(node):
        started = time.monotonic()
        until("a successor is ready", lambda: ready().keys() == set(NODES) - {node})
        print(f"a successor was ready after {time.monotonic() - started:.1f} s")
        await_state("CANCELLED", old)
    await_in_service(node)
    assert not runs(old)
    assert (status(program)["state"], len(status(program)["attempts"])) == ("RUNNING", 1), status(program)
    output("ada", "cancel", program)


def survive(replicas: dict[str, str]) -> None:
    await_in_service(*NODES)
    until("the same replicas are ready", lambda: ready() == replicas)
    assert all(map(runs, replicas.values()))


def an_outage_of_all_nodes_ends_no_replica() -> None:
    before = ready()
    with cut_off("n1"), cut_off("n2"), cut_off("n3"):
        time.sleep(60)
    survive(before)


def a_silent_replica_stays_while_no_node_has_room() -> None:
    before = ready()
    output("root", "policy", "preemption=off")
    await_state("RUNNING", submit("sleep 999", gpus=4))
    node = min(before)
    with cut_off(node):
        until("it gets no requests", lambda: node not in ready())
        time.sleep(10)
        assert "until another replica has a place" in output("ada", "why", before[node])
    survive(before)


faults.run_checks(
    set_up,
    a_silent_replica_is_replaced_while_a_program_waits,
    an_outage_of_all_nodes_ends_no_replica,
    a_silent_replica_stays_while_no_node_has_room,
)
