"""Each rank reads its neighbor's GPU memory directly, as fused kernels of tensor parallelism do."""

import os
import sys

import torch
import torch.distributed as dist
from torch.distributed import _symmetric_memory as symmetric


def main() -> None:
    device = torch.device("cuda", int(os.environ["LOCAL_RANK"]))
    torch.cuda.set_device(device)
    dist.init_process_group("nccl", device_id=device)
    rank, size = dist.get_rank(), dist.get_world_size()
    own = symmetric.empty(1024, dtype=torch.float32, device=device).fill_(rank)
    peers = symmetric.rendezvous(own, dist.group.WORLD)
    peers.barrier()
    neighbor = (rank + 1) % size
    if not bool((peers.get_buffer(neighbor, (1024,), torch.float32) == neighbor).all()):
        sys.exit(f"rank {rank}: wrong values from rank {neighbor}")
    peers.barrier()
    print(f"ok: rank {rank} of {size}", flush=True)
    dist.destroy_process_group()


if __name__ == "__main__":
    main()
