"""A usual Lightning script: it trains 3 epochs of 4 steps, validates, saves and tests.

The training's loss is 12 at the first step and 1 at the last. The validation's is 100 more, and the test's is 200.
"""

import os
import sys
import time

import lightning
import torch
from torch.utils.data import DataLoader

VALIDATION_LOSS = sys.argv[1] if sys.argv[1:] else "val_loss"


class Model(lightning.LightningModule):
    def __init__(self) -> None:
        super().__init__()
        self.net = torch.nn.Linear(2, 1)

    def forward(self, batch: torch.Tensor) -> torch.Tensor:
        time.sleep(float(os.environ.get("PAUSE", 0)))
        return self.net(batch).sum() * 0

    def training_step(self, batch: torch.Tensor) -> torch.Tensor:
        loss = self(batch) + 12 - self.global_step
        self.log("train_loss", loss, prog_bar=True)
        return loss

    def validation_step(self, batch: torch.Tensor) -> None:
        self.log(VALIDATION_LOSS, self(batch) + 113 - self.global_step, prog_bar=True)
        self.log("val/top 1", 0.5)

    def test_step(self, batch: torch.Tensor) -> None:
        self.log("test_loss", self(batch) + 200)

    def configure_optimizers(self) -> torch.optim.Optimizer:
        return torch.optim.SGD(self.parameters(), 0.1)


def batches(count: int) -> DataLoader:
    return DataLoader(torch.ones(count, 2))


model, trainer = Model(), lightning.Trainer(max_epochs=3, accelerator="cpu", log_every_n_steps=1)
trainer.fit(model, batches(4), batches(3))
trainer.test(model, batches(5))
