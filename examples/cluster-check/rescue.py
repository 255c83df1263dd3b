"""Trains through two faults under `stoker.warm`, and compares the weights with those of an undisturbed run."""

import os
import signal
from typing import Any

import torch
import torch.distributed as dist
from stoker import warm

STEPS, KILL_AT, ERROR_AT = 30, 10, 20
on_gpu = torch.cuda.is_available()
device = torch.device("cuda", int(os.environ["LOCAL_RANK"])) if on_gpu else torch.device("cpu")
if on_gpu:
    torch.cuda.set_device(device)
dist.init_process_group("nccl" if on_gpu else "gloo")


def build() -> tuple[Any, Any]:
    torch.manual_seed(0)
    model = torch.nn.parallel.DistributedDataParallel(torch.nn.Linear(1024, 1024).to(device))
    return model, torch.optim.AdamW(model.parameters())


def train(model: Any, optimizer: Any, step: int) -> None:
    optimizer.zero_grad()
    loss = model((torch.arange(1024.0, device=device) * (step + dist.get_rank())).sin()).square().mean()
    loss.backward()
    loss.item()  # Like most scripts, the survivor waits inside CUDA while its state is copied.
    optimizer.step()


model, optimizer = build()
first = 0
if saved := warm.resumed:
    model.load_state_dict(saved["model"])
    optimizer.load_state_dict(saved["optimizer"])
    first = saved["step"]
for step in range(first, STEPS):
    if dist.get_rank() == 1 and first < step == KILL_AT:
        os.kill(os.getpid(), signal.SIGKILL)
    if dist.get_rank() == 1 and first < step == ERROR_AT:
        raise RuntimeError("an error that this check raises on purpose")
    train(model, optimizer, step)
    warm.mark(step + 1, {"model": model.state_dict(), "optimizer": optimizer.state_dict(), "step": step + 1}, model)

reference = build()
for step in range(STEPS):
    train(*reference, step)
torch.testing.assert_close(model.state_dict(), reference[0].state_dict())
print(f"rank {dist.get_rank()} continued after step {first} on {device}, and has the weights of an undisturbed run")
