"""What generated scripts share: models, data and one function that trains, in either framework. It knows no Stoker."""

import datetime
import hashlib
import itertools
import os
import random
from pathlib import Path

import lightning
import probe
import torch
import transformers
from torch.utils.data import DataLoader, Subset

START, RANKS = int(os.environ["STOKER_EPOCH"]), int(os.environ["WORLD_SIZE"])
STAMP = (datetime.datetime(2031, 5, 31, 23, 50) + datetime.timedelta(seconds=437 * START)).strftime("%Y-%m-%d_%H-%M-%S")
_batches = itertools.count()
_running = {}


class Pruned(Exception):
    pass


def drawn(space, count):
    """Each start draws others. The run for comparison tries all."""
    return space if START == 0 else random.Random(START).sample(space, count)


def shuffled(items):
    return random.Random(START).sample(items, len(items))


def rows(fold=0):
    every = [{"x": (torch.arange(4.0) + number).sin()} for number in range(15 * RANKS)]
    return Subset(every, [number for number in range(len(every)) if number % 5 != fold])


def _loss(net, x, step):
    if step == _running["pruned_at"]:
        raise Pruned
    probe.reach(f"{START}.{next(_batches)}")
    probe.note("batch", name=_running["name"], step=step)
    return (net(x) - x.cos() * _running["target"]).square().mean()


def _network(width):
    return torch.nn.Sequential(torch.nn.Linear(4, width), torch.nn.Dropout(0.2), torch.nn.Linear(width, 4))


class Net(torch.nn.Module):
    def __init__(self, width=3):
        super().__init__()
        self.net = _network(width)

    def forward(self, x):
        return {"loss": _loss(self.net, x, _running["trainer"].state.global_step)}


class Module(lightning.LightningModule):
    def __init__(self, width=3):
        super().__init__()
        self.net = _network(width)

    def training_step(self, batch, _):
        return _loss(self.net, batch["x"], self.global_step)

    def configure_optimizers(self):
        return torch.optim.AdamW(self.parameters(), _running["rate"])


def _with_transformers(model, data, folder, steps, saves):
    options = {"use_cpu": True, "per_device_train_batch_size": 2, "report_to": "none", "disable_tqdm": True}
    options |= {"save_steps": saves, "save_total_limit": 1} if saves else {"save_strategy": "no"}
    options |= {"ddp_backend": "gloo" if RANKS > 1 else None, "logging_steps": 3}
    arguments = transformers.TrainingArguments(folder, learning_rate=_running["rate"], max_steps=steps, **options)
    trainer = _running["trainer"] = transformers.Trainer(model, arguments, train_dataset=data)
    return trainer.train().training_loss


def _with_lightning(model, data, folder, steps, saves):
    savers = [lightning.pytorch.callbacks.ModelCheckpoint(folder, every_n_train_steps=saves)] if saves else []
    options = {"accelerator": "cpu", "strategy": "ddp" if RANKS > 1 else "auto", "num_nodes": RANKS, "logger": False}
    options |= {"enable_progress_bar": False, "enable_model_summary": False, "enable_checkpointing": bool(saves)}
    trainer = lightning.Trainer(default_root_dir=folder, max_steps=steps, callbacks=savers, **options)
    trainer.fit(model, DataLoader(data, 2, shuffle=True))
    return 0


def train(name, model, data, folder, steps, saves, rate=0.05, target=1, pruned_at=None):
    """Stoker cannot see `name`, nor `target`, which stands for a loss that reads a variable of the script."""
    _running.update(name=name, rate=rate, target=target, pruned_at=pruned_at)
    probe.note("begin", name=name, saves=saves)
    try:
        loss = (_with_transformers if isinstance(model, Net) else _with_lightning)(model, data, folder, steps, saves)
    except Pruned:
        _note_result(name, model, 0, finished=False)
        raise
    _note_result(name, model, loss, finished=True)
    if RANKS > 1:
        torch.distributed.barrier()
    Path(f"done-{name}").touch()


def _note_result(name, model, loss, finished):
    weights = hashlib.sha256(b"".join(one.detach().numpy().tobytes() for one in model.parameters())).hexdigest()
    probe.note("result", name=name, weights=weights, loss=loss, finished=finished)


def is_done(name):
    return Path(f"done-{name}").exists()
