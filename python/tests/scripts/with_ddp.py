"""Plain DDP that can resume from a checkpoint, with the three lines for stoker.warm."""

import itertools
import resource

import probe
import torch
import torch.distributed as dist
from stoker import warm
from torch.utils.data import DataLoader, DistributedSampler

dist.init_process_group("gloo")
probe.seed(probe.RANK)
net = probe.network().append(torch.nn.BatchNorm1d(8))
if probe.VARIANT == "sharded":
    from torch.distributed.fsdp import fully_shard

    fully_shard(net)
if probe.VARIANT == "full disk":
    resource.setrlimit(resource.RLIMIT_FSIZE, (8192, 8192))
model = net if probe.VARIANT in ("no replicas", "sharded") else torch.nn.parallel.DistributedDataParallel(net)
target = torch.compile(lambda rows: rows.cos(), disable=probe.VARIANT != "compiled")
optimizer = torch.optim.AdamW(model.parameters(), 0.01)
scaler = torch.amp.GradScaler("cpu", growth_interval=2, enabled=probe.VARIANT != "sharded")
parts = {"net": net, "optimizer": optimizer, "scaler": scaler}
data, step = probe.Samples(4), 0
loader = DataLoader(data, 2, sampler=DistributedSampler(data))
if saved := probe.VARIANT != "no resume" and warm.resumed:
    for name, part in parts.items():
        part.load_state_dict(saved[name])
    step = saved["step"]
for epoch in range(step // len(loader), probe.EPOCHS):
    loader.sampler.set_epoch(epoch)
    for numbers, rows in itertools.islice(loader, step % len(loader), None):
        if step == 2 and probe.VARIANT in ("swap", "drift"):
            net[-1].bias.data += 1 + probe.RANK
            dist.barrier()
        probe.batch(step, numbers)
        optimizer.zero_grad()
        scaler.scale((model(rows) - target(rows)).pow(2).mean()).backward()
        probe.reach(f"update{step}")
        scaler.step(optimizer)
        scaler.update()
        step += 1
        if probe.VARIANT != "no marks":
            warm.mark(step, {name: part.state_dict() for name, part in parts.items()} | {"step": step}, net)
if probe.VARIANT == "compiled":
    probe.note("compiled", **torch._dynamo.utils.counters["inductor"])
probe.end(net, scale=scaler.get_scale(), batches=int(net[-1].num_batches_tracked))
