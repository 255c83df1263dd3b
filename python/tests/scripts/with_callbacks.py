"""Lightning with a DataModule and callbacks that have state. Like Hydra, it turns an exception into an exit code."""

import os
import sys
import traceback

import lightning
import probe
import torch
from lightning.pytorch import callbacks
from torch.utils.data import DataLoader

RANKS = int(os.environ["WORLD_SIZE"])


class Data(lightning.LightningDataModule):
    def train_dataloader(self):
        if RANKS == 1:
            return [DataLoader(probe.Samples(3), 2, shuffle=True, num_workers=1, persistent_workers=True)]
        return [DataLoader(probe.Samples(batches), 2, shuffle=True) for batches in (3, 2)]

    def val_dataloader(self):
        return DataLoader(probe.Samples(1), 2)

    test_dataloader = val_dataloader


class Model(lightning.LightningModule):
    def __init__(self, rate):
        super().__init__()
        self.save_hyperparameters()
        self.first, self.net = torch.nn.BatchNorm1d(8), probe.network()

    def forward(self, rows):
        return (self.net(self.first(rows)) - rows.cos()).pow(2).mean()

    def training_step(self, batches, _):
        probe.batch(self.global_step, torch.cat([numbers for numbers, _ in batches]))
        return sum(self(rows) for _, rows in batches)

    def validation_step(self, batch, _):
        self.log("validation", self(batch[1]), sync_dist=True)

    test_step = validation_step

    def on_save_checkpoint(self, checkpoint):
        if "loops" in checkpoint:
            probe.reach(f"save{self.global_step}")

    def configure_optimizers(self):
        return torch.optim.AdamW(self.net.parameters(), self.hparams.rate)


class Finetuning(callbacks.BaseFinetuning):
    def freeze_before_training(self, module):
        self.freeze(module.first, train_bn=False)

    def finetune_function(self, module, epoch, optimizer):
        if epoch == 1:
            module.net[2].eval()
            if RANKS == 1:  # DDP would not average these gradients.
                self.unfreeze_and_add_param_group(module.first, optimizer)


class Averaging(callbacks.WeightAveraging):
    def should_update(self, step_idx=None, epoch_idx=None):
        return epoch_idx is not None


class Epochs(lightning.Callback):
    def __init__(self):
        self.begun = []

    def on_train_epoch_start(self, trainer, _):
        self.begun.append(trainer.current_epoch)

    def state_dict(self):
        return {"begun": self.begun}

    def load_state_dict(self, state):
        self.begun = state["begun"]


probe.seed(0)
model, epochs, stopping = Model(0.01), Epochs(), callbacks.EarlyStopping("validation", min_delta=10, patience=2)
saving = [
    callbacks.ModelCheckpoint("output", "{step}", monitor="step", mode="max", save_top_k=3, every_n_train_steps=2),
    callbacks.ModelCheckpoint("output", "{epoch}"),
]
trainer = lightning.Trainer(
    accelerator="cpu",
    strategy="ddp" if RANKS > 1 else "auto",
    num_nodes=RANKS,
    max_epochs=9,
    callbacks=[Finetuning(), Averaging(use_buffers=False), epochs, stopping, *saving],
)
try:
    trainer.fit(model, Data())
except Exception:
    traceback.print_exc()
    sys.exit(3)
tested = trainer.test(model, Data(), verbose=False)
probe.end(model, tested=tested, epochs=epochs.begun, files=sorted(os.listdir("output")))
