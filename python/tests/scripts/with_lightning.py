"""A Lightning script that knows nothing of Stoker: dropout, accumulation, validation, and metrics of an epoch."""

import os

import lightning
import probe
import torch
import torchmetrics
from lightning.pytorch.callbacks import ModelCheckpoint
from torch.utils.data import DataLoader


class Model(lightning.LightningModule):
    def __init__(self):
        super().__init__()
        self.net, self.count = probe.network(), torchmetrics.SumMetric()
        self.losses, self.batches = [], 0

    def training_step(self, batch, _):
        self.batches += 1
        probe.batch(self.global_step, batch[0])
        loss = (self.net(batch[1]) - batch[1].cos()).pow(2).mean()
        self.log("loss", loss, on_epoch=True, sync_dist=True)
        self.count(1)
        self.log("count", self.count, on_step=False, on_epoch=True)
        self.losses.append(loss.detach())
        return loss

    def on_before_optimizer_step(self, _):
        probe.reach(f"update{self.global_step}")

    def validation_step(self, batch, _):
        probe.reach("evaluation")
        self.log("validation", (self.net(batch[1]) - batch[1].cos()).pow(2).mean(), sync_dist=True)

    def on_train_epoch_start(self):
        self.trainer.optimizers[0].param_groups[0]["lr"] *= 0.9

    def on_train_epoch_end(self):
        assert len(self.losses) == 7 and self.trainer.callback_metrics["count"] == 7 * self.trainer.world_size
        self.losses.clear()

    def on_save_checkpoint(self, checkpoint):
        checkpoint["batches"] = self.batches

    def on_load_checkpoint(self, checkpoint):
        self.batches = checkpoint["batches"]

    def configure_optimizers(self):
        optimizer = torch.optim.AdamW(self.parameters(), 0.01)
        plateau = torch.optim.lr_scheduler.ReduceLROnPlateau(optimizer, patience=0, threshold=0.9)
        by_step = torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.99)
        return [optimizer], [
            {"scheduler": by_step, "interval": "step"},
            {"scheduler": plateau, "monitor": "loss_epoch"},
        ]


probe.seed(probe.RANK)
model, best, devices = Model(), ModelCheckpoint(monitor="validation"), int(os.environ["LOCAL_WORLD_SIZE"])
length = {"max_steps": 4 * probe.EPOCHS, "val_check_interval": 3} if probe.VARIANT else {"max_epochs": probe.EPOCHS}
trainer = lightning.Trainer(
    accelerator="cpu",
    strategy="ddp",
    devices=devices,
    num_nodes=int(os.environ["WORLD_SIZE"]) // devices,
    accumulate_grad_batches=2,
    gradient_clip_val=1,
    callbacks=[best],
    **length,
)
loader = DataLoader(probe.Samples(7), 2, shuffle=True, num_workers=1 if probe.VARIANT else 0)
trainer.fit(model, loader, DataLoader(probe.Samples(1), 2))
rate = trainer.optimizers[0].param_groups[0]["lr"]
probe.end(model, batches=model.batches, best=float(best.best_model_score), rate=rate)
