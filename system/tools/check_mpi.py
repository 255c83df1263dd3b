"""Open MPI and MPICH over two nodes: under mpirun, under srun and from a job file."""

import json
import re
from typing import Any

from suite import MPICH, OPEN_MPI, PROGRAMS, Conda, check, sbatch

TWO_NODES = "--nodes=2 --ntasks-per-node=2 --gpus-per-task=2"
PROGRAM = f"python {PROGRAMS}/allreduce.py"


def worlds(text: str) -> list[list[dict[str, Any]]]:
    return [json.loads(line) for line in re.findall(r"\[\{.*\}\]", text)]


def layouts(text: str) -> list[str]:
    """For each run, a letter for each rank: a on the host of rank 0, else b."""
    found = []
    for ranks in worlds(text):
        hosts = [rank["host"] for rank in ranks]
        for rank in ranks:
            assert rank["local"] == hosts.count(rank["host"]), text
            assert rank["notify"] and rank["STOKER_NODE"] == rank["host"], text
        found.append("".join("ab"[host != hosts[0]] for host in hosts))
    return found


def mpirun(conda: Conda) -> None:
    text = sbatch(f"{TWO_NODES} --export=NONE", f"MINE=1 mpirun {PROGRAM}", conda).ends()
    assert layouts(text) == ["aabb"], text
    for rank in worlds(text)[0]:
        assert (rank["RANK"], rank["LOCAL_RANK"], rank["WORLD_SIZE"]) == (None, None, None), text
        assert (rank["CUDA_VISIBLE_DEVICES"], rank["MINE"]) == ("0,1,2,3", "1"), text


@check(OPEN_MPI, short=True)
def mpirun_openmpi() -> None:
    mpirun(OPEN_MPI)


@check(MPICH)
def mpirun_mpich() -> None:
    mpirun(MPICH)
