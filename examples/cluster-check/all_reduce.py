"""Sums a tensor over all ranks, and checks the result. BACKEND=gloo runs it on CPUs."""

import os
import signal
import sys

import torch
import torch.distributed as dist


def main() -> None:
    backend = os.environ.get("BACKEND", "nccl")
    device = "cpu"
    if backend == "nccl":
        device = f"cuda:{os.environ['LOCAL_RANK']}"
        torch.cuda.set_device(device)
    dist.init_process_group(backend)
    rank, size = dist.get_rank(), dist.get_world_size()
    restarts = int(os.environ["STOKER_RESTART_COUNT"])
    for step in range(20):
        if "--kill" in sys.argv and (restarts, step, rank) == (0, 10, size - 1):
            os.kill(os.getpid(), signal.SIGKILL)
        values = torch.full((1 << 20,), float(rank + 1), device=device)
        dist.all_reduce(values)
        if not bool((values == size * (size + 1) / 2).all()):
            sys.exit(f"rank {rank}: wrong sum in step {step}")
    print(f"ok: rank {rank} of {size} with {backend}, restarts: {restarts}", flush=True)
    dist.destroy_process_group()


if __name__ == "__main__":
    main()
