"""Rank 0 starts NCCL alone, then asks for a second worker and sums with it. BACKEND=gloo runs it on CPUs."""

import os
import subprocess
import sys

import torch
import torch.distributed as dist

BACKEND = os.environ.get("BACKEND", "nccl")
DEVICE = "cuda:0" if BACKEND == "nccl" else "cpu"


def add_up(store: dist.Store, rank: int, size: int) -> None:
    dist.init_process_group(BACKEND, store=store, rank=rank, world_size=size)
    values = torch.full((1 << 20,), float(rank + 1), device=DEVICE)
    dist.all_reduce(values)
    if not bool((values == size * (size + 1) / 2).all()):
        sys.exit(f"rank {rank}: wrong sum of {size} ranks")
    dist.destroy_process_group()


def main() -> None:
    rank = int(os.environ["RANK"])
    if rank == 0:
        add_up(dist.HashStore(), 0, 1)
        subprocess.run(["stoker", "update", os.environ["STOKER_JOB_ID"], "--workers", "2"], check=True)
    add_up(dist.TCPStore(os.environ["MASTER_ADDR"], int(os.environ["MASTER_PORT"]), 2, rank == 0), rank, 2)
    print(f"ok: rank {rank} with {BACKEND}", flush=True)


if __name__ == "__main__":
    main()
