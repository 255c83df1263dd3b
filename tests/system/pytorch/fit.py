"""Fits a small model with Lightning on two devices, and notes each rank in the file `ranks`."""

import os
import sys
import time
from pathlib import Path
from typing import Any

import lightning
import torch


class Model(lightning.LightningModule):  # type: ignore[misc]
    def __init__(self, endless: bool) -> None:
        super().__init__()
        self.endless = endless
        self.layer = torch.nn.Linear(4, 1)

    def on_train_start(self) -> None:
        if self.global_rank == 0:
            Path("first-step").write_text(str(self.global_step))
        self.first_step: int = self.global_step

    def training_step(self, batch: torch.Tensor, index: int) -> Any:
        if self.global_step > self.first_step + 2:
            self.trainer.strategy.barrier()
            Path("training").touch()
            self.trainer.should_stop = not self.endless
            # Lightning saves inside the signal's handler, which deadlocks if another rank is in an all-reduce.
            while self.endless and not self.trainer.received_sigterm:
                time.sleep(0.05)
        time.sleep(0.05)
        return self.layer(batch).square().mean()

    def configure_optimizers(self) -> Any:
        return torch.optim.SGD(self.parameters(), lr=0.01)


def main() -> None:
    endless = "until-requeued" in sys.argv and "SLURM_RESTART_COUNT" not in os.environ
    trainer = lightning.Trainer(
        accelerator="cpu", devices=2, max_epochs=-1, logger=False, enable_checkpointing=False, enable_progress_bar=False
    )
    trainer.fit(Model(endless), torch.utils.data.DataLoader(torch.ones(64, 4), batch_size=8))
    if not endless:
        with open("ranks", "a") as ranks:
            ranks.write(f"{trainer.global_rank}/{trainer.world_size}\n")
    trainer.strategy.barrier()
    # Gloo's threads may still be releasing tensors, which aborts the process while Python shuts down.
    os._exit(0)


if __name__ == "__main__":
    main()
