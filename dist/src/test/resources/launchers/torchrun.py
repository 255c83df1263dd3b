# Starts ranks as torchrun does when it is given no option: its PET_* variables say how many there are and where they meet.
import os
import subprocess
import sys

env = os.environ
each, node = int(env["PET_NPROC_PER_NODE"]), int(env["PET_NODE_RANK"])
ranks = []
for local in range(each):
    own = dict(
        env,
        RANK=str(node * each + local),
        LOCAL_RANK=str(local),
        WORLD_SIZE=str(int(env["PET_NNODES"]) * each),
        MASTER_ADDR=env["PET_MASTER_ADDR"],
        MASTER_PORT=env["PET_MASTER_PORT"],
    )
    ranks.append(subprocess.Popen([sys.executable] + sys.argv[1:], env=own))
sys.exit(max(rank.wait() for rank in ranks))
