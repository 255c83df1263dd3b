"""Data-parallel training that continues while workers fail, join and leave. Stoker's lines are numbered."""

import os
import time

import torch
from stoker import worker  # 1
from stoker.torch import Training  # 2
from torch.nn.functional import binary_cross_entropy_with_logits

STEPS = int(os.environ.get("STEPS", 1000))
PAUSE = int(os.environ.get("STEP_MILLIS", 0)) / 1000  # stands for a larger model
BATCH = 64  # of all ranks together, so that the result does not depend on their number

torch.manual_seed(0)
points = torch.rand(4096, 2) * 2 - 1
inside_circle = (points.pow(2).sum(dim=1, keepdim=True) < 0.6).float()
model = torch.nn.Sequential(torch.nn.Linear(2, 32), torch.nn.Tanh(), torch.nn.Linear(32, 1))
optimizer = torch.optim.SGD(model.parameters(), lr=0.5, momentum=0.9)


def export() -> None:
    torch.save(model.state_dict(), worker.output_dir() / "model.pt")  # 3


training = Training(model, optimizer, save_every=500)  # 4
for step in training.steps(STEPS, finish=export):  # 5
    batch = torch.arange(step * BATCH, (step + 1) * BATCH) % len(points)
    batch = batch[training.rank :: training.world_size]  # 6
    optimizer.zero_grad()
    loss = binary_cross_entropy_with_logits(model(points[batch]), inside_circle[batch], reduction="sum") / BATCH
    time.sleep(PAUSE)
    if training.backward(loss * training.world_size):  # 7: it takes the mean over the ranks
        optimizer.step()
        if training.rank == 0 and (step + 1) % 50 == 0:  # 8
            print(f"step {step + 1} loss {training.loss:.6f} workers {training.world_size}", flush=True)
