"""Takes steps with all ranks until the file `stop` exists. On USR1 it saves and ends with 75."""

import os
import signal
import subprocess
import time
from pathlib import Path

import torch
import torch.distributed as dist


def save(step: int) -> None:
    path = Path(os.environ["STOKER_CHECKPOINT_DIR"], f"step-{step}.pt")
    torch.save(step, path)
    subprocess.run(["stoker-notify", "checkpoint", "--step", str(step), "--path", path], check=True)


def main() -> int:
    signals: list[int] = []
    signal.signal(signal.SIGUSR1, lambda number, _: signals.append(number))
    dist.init_process_group("gloo")
    step = 0
    if os.environ["STOKER_RESUME_FROM"]:
        step = torch.load(os.environ["STOKER_RESUME_FROM"])
        Path("resumed").write_text(str(step))
    while True:
        step += 1
        totals = torch.tensor([1, len(signals), int(Path("stop").exists())])
        dist.all_reduce(totals)
        size, asked, stop = totals.tolist()
        if dist.get_rank() == 0:
            Path("size").write_text(str(size))
            if asked:
                save(step)
        if asked or stop:
            dist.barrier()
            dist.destroy_process_group()
            return 75 if asked else 0
        time.sleep(0.2)


if __name__ == "__main__":
    # Gloo's threads may still be releasing tensors, which aborts the process while Python shuts down.
    os._exit(main())
