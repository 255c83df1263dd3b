"""One training in four ways: `stoker`, `sharded`, `ddp`, and `plain` alone. It appends its steps to the file `steps`.

usage: train.py WAY STEPS
"""

import json
import os
import sys
import time

import torch
from stoker import worker
from stoker.torch import Training, init_group

BATCH = 48
way, total = sys.argv[1], int(sys.argv[2])
identity = [os.getpid(), worker.gang().member, int(os.environ.get("STOKER_RANK", 0)), os.environ.get("STOKER_NODE")]
torch.manual_seed(0)
torch.set_default_dtype(torch.float64)
points = torch.randn(4099, 8)
model = torch.nn.Sequential(torch.nn.Linear(8, 32), torch.nn.Tanh(), torch.nn.Linear(32, 1))
if way == "sharded":
    from torch.distributed.fsdp import fully_shard

    fully_shard(model, mesh=init_group("cpu"))
optimizer = torch.optim.SGD(model.parameters(), lr=0.002, momentum=0.9)


def compute(step: int, rank: int, size: int) -> torch.Tensor:
    if way != "plain":
        time.sleep(0.05)  # Stands for a GPU's work, and leaves the cores to the cluster.
    optimizer.zero_grad()
    batch = points[torch.arange(step * BATCH + rank, (step + 1) * BATCH, size) % len(points)]
    return (model(batch) - batch.norm(dim=1, keepdim=True)).pow(2).sum() * size / BATCH


def record(step: int, size: int, began: float, loss: float | None) -> None:
    with open("steps", "a") as file:
        file.write(json.dumps([*identity, step, size, began, time.monotonic(), loss]) + "\n")


if way in ("stoker", "sharded"):
    training = Training(model, optimizer, save_every=100)
    for step in training.steps(total):
        began = time.monotonic()
        if counts := training.backward(compute(step, training.rank, training.world_size)):
            optimizer.step()
        record(step, training.world_size, began, training.loss if counts else None)
else:
    rank, size = 0, 1
    if way == "ddp":
        torch.distributed.init_process_group("gloo")
        rank, size = torch.distributed.get_rank(), torch.distributed.get_world_size()
        model = torch.nn.parallel.DistributedDataParallel(model)
    for step in range(total):
        began = time.monotonic()
        loss = compute(step, rank, size)
        loss.backward()
        optimizer.step()
        record(step, size, began, loss.item())
