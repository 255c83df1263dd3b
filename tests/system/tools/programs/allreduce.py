"""Rank 0 prints one line of JSON: each rank's host, neighbours on it and variables. An argument names a fault."""

import json
import os
import socket
import sys
import time
from pathlib import Path

from mpi4py import MPI

world = MPI.COMM_WORLD
fault = sys.argv[1] if sys.argv[1:] and world.rank == world.size - 1 else ""
if fault == "abort":
    world.Abort(7)
if fault == "kill":
    os.kill(os.getpid(), 9)
if fault == "exit":
    os._exit(0)
if fault == "wait":
    Path("waiting").touch()
while sys.argv[1:] == ["wait"] and not Path("go").exists():
    time.sleep(0.1)

assert world.allreduce(world.rank) == sum(range(world.size))
names = ("RANK", "LOCAL_RANK", "WORLD_SIZE", "CUDA_VISIBLE_DEVICES", "STOKER_NODE", "MINE")
own = {"host": socket.gethostname(), "local": world.Split_type(MPI.COMM_TYPE_SHARED).size}
own["notify"] = Path(os.environ["STOKER_NOTIFY"]).exists()
ranks = world.gather(own | {name: os.environ.get(name) for name in names})
if ranks:
    print(json.dumps(ranks), flush=True)
if fault == "late":
    time.sleep(600)
