"""Three faults at once: n1 has no network, the agent of n2 is paused, and the disk of n3 is stalled."""

import itertools
import time
from contextlib import AbstractContextManager
from pathlib import Path

import faults
import machines
from cluster import output
from faults import DISK, HOME, await_in_service, await_state, cut_off, frozen_disk, log, metric, paused, status, submit
from fixture import until

FAULTY = ("n1", "n2", "n3")


def set_up() -> None:
    """With n4, enough witnesses are left for the leader to give up n1 and n2."""
    faults.install(n3="10.0.0.13", n4="10.0.0.14")
    faults.on("n3", f"mount -o bind,X-mount.mkdir {DISK} /var/lib/stoker-agent")
    faults.start_cluster(*FAULTY, "n4")


def ticking(name: str) -> str:
    return f"while sleep 0.2; do echo $$ >> {HOME}/{name}; done"


def writers(name: str) -> list[str]:
    """Each change of the process that ticks."""
    file = HOME / name
    return [pid for pid, _ in itertools.groupby(file.read_text().split())] if file.exists() else []


def a_bad_minute_restarts_no_program() -> None:
    jobs = [submit(ticking(node), node) for node in FAULTY]
    jobs.append(submit("/bin/busybox sleep 999", "n2", image="small"))
    step = ["--parsable", "-w", "n2", "--wrap", f"srun sh -c '{ticking('step')}'"]
    jobs.append(output("ada", "compat", "slurm", "--", "sbatch", *step))
    stubborn = f"set +e; exec 2>/dev/null; trap 'touch {HOME}/term' TERM; while :; do {ticking('unwanted')}; done"
    unwanted = submit(stubborn, "n3", checkpoint={"grace": "10s"})
    await_state("RUNNING", *jobs)
    until("all tick", lambda: all(map(writers, (*FAULTY, "step", "unwanted"))))

    with cut_off("n1"), paused(machines.daemons["n2"]), frozen_disk():
        end = time.monotonic() + 60
        late = submit("true", "n3", retries=0)
        until("n3 is drained", lambda: "node n3 is drained: automatic: disk stalled" in log("head"))
        await_state("PENDING", late)
        assert metric('stoker_stalled_agents{cause="disk"}') == 1
        output("ada", "cancel", unwanted)
        until("the cancelled job gets TERM", (HOME / "term").exists)
        until("it is killed", lambda: not Path("/proc", writers("unwanted")[0]).exists())
        time.sleep(max(0, end - time.monotonic()))

    healed = time.monotonic()
    await_in_service(*FAULTY)
    print(f"all nodes took work again after {time.monotonic() - healed:.1f} s")
    await_state("COMPLETED", late)
    until("the pause is counted", lambda: metric('stoker_stalled_agents{cause="pause"}') >= 1)
    for job in jobs:
        assert (status(job)["state"], len(status(job)["attempts"])) == ("RUNNING", 1), status(job)
    for name in (*FAULTY, "step"):
        assert len(writers(name)) == 1 and Path("/proc", writers(name)[0]).exists(), name
    assert "this agent was paused for" in log("n2") and "disk stalled" not in log("n2")
    assert "node n1 is suspected" in log("head") and "node -1" not in log("head")
    output("ada", "cancel", *jobs)


def never_runs_twice(name: str, fault: AbstractContextManager[None]) -> None:
    output("root", "drain", "n4")
    job = submit(f"trap '' TERM; {ticking(name)}", retries={"lostAfter": "1s"})
    until("it ticks on n3", lambda: writers(name))
    output("root", "undrain", "n4")
    with frozen_disk(), fault:
        until("it runs on n4", lambda: len(writers(name)) > 1)
        assert not Path("/proc", writers(name)[0]).exists()
    await_in_service("n3")
    assert len(writers(name)) == 2, writers(name)
    assert "node n3 is lost" in log("head") and "node n3 has returned" in log("head")
    output("ada", "cancel", job)


def no_job_runs_twice_beside_a_stalled_disk() -> None:
    for node in ("n1", "n2"):
        output("root", "drain", node)
    never_runs_twice("cut-off", cut_off("n3"))
    never_runs_twice("paused", paused(machines.daemons["n3"]))


faults.run_checks(set_up, a_bad_minute_restarts_no_program, no_job_runs_twice_beside_a_stalled_disk)
