"""An Accelerate loop that can resume from a checkpoint, with the three lines for stoker.warm."""

import probe
import torch
from accelerate import Accelerator, DistributedDataParallelKwargs
from stoker import warm

accelerator = Accelerator(cpu=True, kwargs_handlers=[DistributedDataParallelKwargs(find_unused_parameters=True)])
probe.seed(probe.RANK)
net = probe.network()
loader = torch.utils.data.DataLoader(probe.Samples(4), 2, shuffle=True)
model, optimizer, loader = accelerator.prepare(net, torch.optim.AdamW(net.parameters(), 0.01), loader)
step = 0
if saved := warm.resumed:
    net.load_state_dict(saved["net"])
    optimizer.load_state_dict(saved["optimizer"])
    step = saved["step"]
for _ in range(step // len(loader), probe.EPOCHS):
    for numbers, rows in accelerator.skip_first_batches(loader, step % len(loader)) if step % len(loader) else loader:
        probe.batch(step, numbers)
        if step == 2:
            net[1].requires_grad_(False)
        optimizer.zero_grad()
        accelerator.backward((model(rows) - rows.cos()).pow(2).mean())
        probe.reach(f"update{step}")
        optimizer.step()
        step += 1
        warm.mark(step, {"net": net.state_dict(), "optimizer": optimizer.state_dict(), "step": step}, net)
probe.end(net)
