"""A Lightning script whose options come from the seed in DRAW."""

import importlib
import os
import random
from pathlib import Path

import probe
import torch
from torch.utils.data import DataLoader, default_collate

lightning = importlib.import_module("pytorch_lightning" if int(os.environ["DRAW"]) % 3 == 1 else "lightning.pytorch")
loggers = lightning.loggers


def load_data():
    probe.reach("data")


def collate(samples):
    numbers, rows = default_collate(samples)
    return numbers, rows + (torch.rand(8) + random.random() if noisy else 0)


class Model(lightning.LightningModule):
    def __init__(self):
        super().__init__()
        self.net = probe.network()

    def setup(self, stage):
        load_data()

    def loss(self, name, rows):
        loss = (self.net(rows) - rows.cos()).square().mean()
        self.log(name, loss, sync_dist=not self.training)
        return loss

    def training_step(self, batch, _):
        probe.batch(earlier + self.global_step, batch[0])
        self.trainer.should_stop |= probe.pauses(self.global_step)
        return self.loss("loss", batch[1])

    def validation_step(self, batch, _):
        self.loss("validation", batch[1])

    def configure_optimizers(self):
        optimizer = torch.optim.AdamW(self.parameters(), 0.05)
        if plateau:
            schedule = torch.optim.lr_scheduler.ReduceLROnPlateau(optimizer, factor=0.5, patience=0, threshold=2)
            schedule.best = 1  # No epoch is better, so each step of the schedule shows in the weights.
            return [optimizer], [{"scheduler": schedule, "monitor": "validation"}]
        schedule = torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.9)
        return [optimizer], [{"scheduler": schedule, "interval": interval}]


dice, ranks = random.Random(int(os.environ["DRAW"])), int(os.environ["WORLD_SIZE"])
interval, shuffle, logs = dice.choice(["step", "epoch"]), dice.random() < 0.7, dice.random() < 0.7
options = {"accumulate_grad_batches": dice.choice([1, 2]), "val_check_interval": dice.choice([1.0, 4])}
saves = dice.choice([{}, {"monitor": "validation", "save_top_k": 2}, {"every_n_train_steps": 4}, {"save_top_k": 0}])
options |= dice.choice([{"max_steps": 12}, {"max_epochs": 2 * options["accumulate_grad_batches"]}])
plateau = dice.random() < 0.4
noisy, checkpoints = dice.random() < 0.7, dice.random() < 0.7
if probe.VARIANT == "twice":
    checkpoints = os.environ["SAVES"] != "no"
print(plateau, interval, shuffle, logs, options, saves, noisy, checkpoints, flush=True)

probe.seed(0)
data = [(n, torch.arange(n, n + 8).sin()) for n in range(12 * ranks)]
models, scores, earlier = torch.nn.ModuleList(), [], 0
for first in (True, False) if probe.VARIANT == "twice" else (False,):
    logger = logs and loggers.CSVLogger("output", flush_logs_every_n_steps=1)
    if probe.VARIANT == "trackers":
        mlflow = loggers.MLFlowLogger(tracking_uri=os.environ["MLFLOW_TRACKING_URI"])
        logger = [loggers.TensorBoardLogger("output"), loggers.WandbLogger(), mlflow]
    callbacks = [lightning.callbacks.ModelCheckpoint(**saves)] if checkpoints else []
    if first:
        callbacks.append(lightning.callbacks.EarlyStopping("validation", stopping_threshold=100))
    trainer = lightning.Trainer(
        accelerator="cpu",
        strategy="ddp" if ranks > 1 else "auto",
        num_nodes=ranks,
        default_root_dir="output",
        logger=logger,
        log_every_n_steps=1,
        enable_progress_bar=False,
        enable_checkpointing=checkpoints,
        callbacks=callbacks,
        **options,
    )
    models.append(Model())
    trainer.fit(models[-1], DataLoader(data, 2, shuffle=shuffle, collate_fn=collate), DataLoader(data[:4], 2))
    trainer.strategy.barrier()
    scores += [float(trainer.callback_metrics["validation"])] * first
    earlier += trainer.global_step
files = sorted(str(file) for file in Path("output").rglob("*") if file.is_file())
rows = [len(Path(file).read_text().split()) for file in files if ".csv" in file]
probe.end(models, files=files, rows=rows, scores=scores)
