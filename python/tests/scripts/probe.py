"""Records what the scripts beside it do, and causes the faults that a test asks for. It takes no part in the rescue."""

import hashlib
import json
import os
import random
import signal
import time

import numpy
import torch

RANK = int(os.environ.get("RANK", 0))
EPOCHS = int(os.environ.get("EPOCHS", 2))
WIDTH = int(os.environ.get("WIDTH", 16))
VARIANT = os.environ.get("VARIANT", "")
PAUSED = False


def note(kind, **fields):
    with open("events", "a") as events:
        events.write(
            json.dumps({"kind": kind, "rank": RANK, "pid": os.getpid(), "at": time.monotonic()} | fields) + "\n"
        )


def reach(point):
    """A file named after the point and the rank holds a fault, which happens once."""
    if os.path.exists(name := f"fault-{point}-{RANK}"):
        with open(name) as file:
            fault = file.read()
        if fault != "always":
            os.remove(name)
        note("fault", point=point)
        if fault in ("error", "always"):
            raise RuntimeError("a planted error")
        if fault == "notice":
            with open(os.environ["STOKER_NOTICE_FILE"], "w") as notice:
                return json.dump({"action": "checkpoint-and-exit"}, notice)
        if fault == "wait":
            open("waiting", "w").close()
            while os.path.exists("waiting"):
                time.sleep(0.01)
            return None
        if fault == "hang":
            time.sleep(3600)
        os.kill(os.getppid() if fault == "worker" else os.getpid(), signal.SIGKILL)
        time.sleep(3600)


def batch(step, samples):
    reach(step)
    note("batch", step=step, samples=[int(one) for one in samples])
    time.sleep(float(os.environ.get(f"PAUSE_{RANK}", os.environ.get("PAUSE", 0))))


def pauses(step):
    """Returns whether the script is to stop its training, as before a time limit. Then it asks for another attempt."""
    global PAUSED
    if os.path.exists(name := f"pause-{step}"):
        os.remove(name)
        PAUSED = True
    return PAUSED


def seed(number):
    for function in (torch.manual_seed, random.seed, numpy.random.seed):
        function(number)


def end(model, **fields):
    if PAUSED:
        raise SystemExit(75)
    reach("end")
    shards = [one.to_local() if hasattr(one, "to_local") else one for one in model.parameters()]
    shards = [getattr(one, "ds_tensor", one) for one in shards]
    weights = b"".join(one.detach().float().numpy().tobytes() for one in shards)
    total = sum(float(one.detach().abs().sum()) for one in shards)
    note("end", result={"weights": hashlib.sha256(weights).hexdigest()} | fields, total=total)


class Samples(torch.utils.data.Dataset):
    """Each sample is its number and a row with noise from all three generators."""

    def __init__(self, batches):
        self.size = batches * 2 * int(os.environ.get("WORLD_SIZE", 1))

    def __len__(self):
        return self.size

    def __getitem__(self, index):
        noise = 0 if torch.utils.data.get_worker_info() else torch.rand(8) + random.random() + numpy.random.rand()
        return index, torch.arange(index, index + 8).sin() + noise / 10


def network():
    nn = torch.nn
    hidden = nn.Sequential(nn.Tanh(), nn.Linear(WIDTH, WIDTH), nn.Tanh())
    return nn.Sequential(nn.Linear(8, WIDTH), nn.LayerNorm(WIDTH), nn.Dropout(0.2), hidden, nn.Linear(WIDTH, 8))
