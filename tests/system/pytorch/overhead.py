"""Times steps of `stoker.torch` and of plain DDP, in turns and in the same processes.

usage: overhead.py WIDTH STEPS
"""

import copy
import os
import statistics
import sys
import time

import torch
from stoker.torch import Training

ROUNDS = 25  # With a multiple of 4 steps in each, every hundred steps include one comparison of checksums.
width, block = int(sys.argv[1]), int(sys.argv[2])
model = torch.nn.Sequential(*(part for _ in range(8) for part in (torch.nn.Linear(width, width), torch.nn.Tanh())))
batch = torch.randn(64, width)
rank, size = int(os.environ["RANK"]), int(os.environ["WORLD_SIZE"])
torch.distributed.init_process_group("gloo", f"file://{os.getcwd()}/store", rank=rank, world_size=size)
ddp = torch.nn.parallel.DistributedDataParallel(copy.deepcopy(model))
optimizer, ddp_optimizer = (torch.optim.SGD(one.parameters(), lr=0.01) for one in (model, ddp))
training = Training(model, optimizer)
steps = training.steps(10**9)


def stoker_step() -> None:
    next(steps)
    optimizer.zero_grad()
    if training.backward(model(batch).pow(2).mean()):
        optimizer.step()


def ddp_step() -> None:
    ddp_optimizer.zero_grad()
    ddp(batch).pow(2).mean().backward()
    ddp_optimizer.step()


millis = []
for step in (stoker_step, ddp_step) * (ROUNDS + 3):
    began = time.monotonic()
    for _ in range(block):
        step()
    millis.append((time.monotonic() - began) * 1000 / block)
torch.testing.assert_close(model.state_dict(), ddp.module.state_dict())
if rank == 0:
    own, plain = statistics.mean(millis[6::2]), statistics.mean(millis[7::2])
    count = sum(parameter.numel() for parameter in model.parameters())
    print(f"{count:,} parameters: {own:.2f} ms a step, DDP {plain:.2f} ms ({own / plain - 1:+.1%})", flush=True)
torch.distributed.barrier()
os._exit(0)  # See steps.py.
