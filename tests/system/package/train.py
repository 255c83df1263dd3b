"""Trains with DDP until the file `stop` appears in the given folder; each rank notes its process there."""

import os
import sys
import time
from pathlib import Path

import torch
import torch.distributed as dist


def main(folder: Path) -> None:
    dist.init_process_group("gloo")
    rank = dist.get_rank()
    with (folder / f"starts.{rank}").open("a") as starts:
        starts.write(f"{os.getpid()} {os.environ['STOKER_NODE']}\n")
    model = torch.nn.parallel.DistributedDataParallel(torch.nn.Linear(4, 1))
    optimizer = torch.optim.SGD(model.parameters(), lr=0.01)
    stop = torch.zeros(1)
    while not stop.item():
        optimizer.zero_grad()
        model(torch.randn(8, 4)).square().mean().backward()
        optimizer.step()
        (folder / f"step.{rank}").touch()
        stop.fill_(float((folder / "stop").exists()))
        dist.all_reduce(stop)
        time.sleep(0.1)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
