# Trains a tiny model with DistributedDataParallel, each rank on data of its own, and compares the weights.
import torch
import torch.distributed as dist
from torch.nn.parallel import DistributedDataParallel

dist.init_process_group("gloo")
rank, size = dist.get_rank(), dist.get_world_size()
torch.manual_seed(rank)
model = DistributedDataParallel(torch.nn.Linear(4, 1))
optimizer = torch.optim.SGD(model.parameters(), lr=0.1)
for _ in range(3):
    data = torch.randn(8, 4)
    optimizer.zero_grad()
    ((model(data) - data.sum(1, keepdim=True)) ** 2).mean().backward()
    optimizer.step()
mine = model.module.weight.detach().clone()
dist.all_reduce(mine)
same = torch.allclose(mine / size, model.module.weight)
print("rank %d of %d: %s" % (rank, size, "the same weights" if same else "other weights"), flush=True)
dist.destroy_process_group()
