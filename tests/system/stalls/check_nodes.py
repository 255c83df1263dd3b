"""Nodes that answer, but cannot do all of their work."""

import subprocess

import faults
import machines
from cluster import TOP, output, shell
from faults import DISK, HOME, await_state, node_status, on, status, submit
from fixture import until


def set_up() -> None:
    faults.install(n3="10.0.0.13")
    on("n1", "mount -t tmpfs -o size=32m tmpfs /dev/shm")
    faults.start_cluster("n1", "n2", "n3")


def shared_memory_ends_with_its_job() -> None:
    for name in ("first", "second"):
        await_state("COMPLETED", submit(f"dd if=/dev/zero of=/dev/shm/{name} bs=1M count=24", "n1", retries=0))


def a_hung_share_blocks_no_other_start() -> None:
    shell("mkdir served hung; cp /bin/true served/train")
    server = subprocess.Popen([*machines.entries["n1"], "bindfs", "-f", TOP / "served", TOP / "hung"])
    until("the share is mounted", lambda: "train" in on("n1", "ls hung"))
    with faults.paused(server):
        hung = submit([f"{TOP}/hung/train"], "n1", gpus=0, cpus=0.1, array="1-8")
        await_state("COMPLETED", submit("true", "n1"))
        assert status(hung)["state"] != "COMPLETED"
    await_state("COMPLETED", hung)


def an_unkillable_worker_drains_its_node_until_it_ends() -> None:
    DISK.chmod(0o777)
    script = f"echo $$ > {HOME}/stuck; until [ -e {HOME}/go ]; do sleep 0.1; done; rm {HOME}/go; echo > {DISK}/result"
    job = submit(script, "n2", gpus=4, checkpoint={"grace": "1s"})
    await_state("RUNNING", job)
    with faults.frozen_disk():
        (HOME / "go").touch()
        until("it writes", lambda: not (HOME / "go").exists())
        output("ada", "cancel", job)
        await_state("COMPLETED", submit("true", gpus=4))
        until("n2 is drained", lambda: node_status("n2").get("drainReason"))
        assert f"process {(HOME / 'stuck').read_text().strip()}" in node_status("n2")["drainReason"], node_status("n2")
    faults.await_in_service("n2")


def a_node_without_its_mount_fails_no_task() -> None:
    shell("mkdir -p projects/vision")
    on("n3", "mount -t tmpfs tmpfs projects")
    array = submit("sleep 1", workdir=f"{TOP}/projects/vision", array="1-60", retries=0)
    await_state("COMPLETED", array)
    assert status(array)["tasks"]["failed"] == 0, status(array)


def a_node_on_which_programs_fail_gets_no_further_tasks() -> None:
    shell("mkdir libraries; touch libraries/cuda")
    on("n2", "mount -t tmpfs tmpfs libraries")
    array = submit(f"test -e {TOP}/libraries/cuda && sleep 2", array="1-80", retries=0)
    await_state("FAILED", array)
    assert status(array)["tasks"]["failed"] <= 8, status(array)
    until("n2 is avoided", lambda: "n2" in output("root", "events", "--type", "NodeAvoided"))
    assert "accepts jobs again" in output("root", "undrain", "n2")


faults.run_checks(
    set_up,
    a_node_on_which_programs_fail_gets_no_further_tasks,
    a_hung_share_blocks_no_other_start,
    an_unkillable_worker_drains_its_node_until_it_ends,
    a_node_without_its_mount_fails_no_task,
    shared_memory_ends_with_its_job,
)
