"""Trainings whose optimizer also trains a head outside the model. FRAMEWORK, COUNT and TARGET choose what runs."""

import os
import shutil

import lightning
import probe
import torch
from transformers import Trainer, TrainingArguments

TARGET = float(os.environ.get("TARGET", 1))


def loss_of(net, x, step):
    probe.batch(step, [])
    return (head(torch.nn.functional.linear(x, net.weight)) - TARGET).square().mean()


class Net(torch.nn.Linear):
    def forward(self, x):
        return {"loss": loss_of(self, x, trainer.state.global_step)}


class Module(lightning.LightningModule):
    def __init__(self):
        super().__init__()
        self.weight = torch.nn.Parameter(torch.randn(4, 4))

    def training_step(self, batch, _):
        return loss_of(self, batch, self.global_step)

    def configure_optimizers(self):
        return torch.optim.SGD([*self.parameters(), *head.parameters()], 0.05)


fields = {}
for number in range(int(os.environ.get("COUNT", 1))):
    probe.seed(number)
    head, rows = torch.nn.Linear(4, 1), torch.randn(32, 4)
    if os.environ["FRAMEWORK"] == "lightning":
        net, saver = Module(), lightning.pytorch.callbacks.ModelCheckpoint("output", every_n_train_steps=4)
        trainer = lightning.Trainer(max_steps=12, logger=False, enable_progress_bar=False, callbacks=[saver])
        trainer.fit(net, torch.utils.data.DataLoader(rows))
    else:
        options = {"max_steps": 12, "save_steps": 4, "logging_steps": 3, "per_device_train_batch_size": 2}
        arguments = TrainingArguments("output", use_cpu=True, disable_tqdm=True, report_to="none", **options)
        net = Net(4, 4)
        optimizer = torch.optim.SGD([*net.parameters(), *head.parameters()], 0.05)
        trainer = Trainer(net, arguments, train_dataset=[{"x": row} for row in rows], optimizers=(optimizer, None))
        fields["mean"] = round(trainer.train().training_loss, 5)
        fields["losses"] = [round(one["loss"], 3) for one in trainer.state.log_history if "loss" in one]
    shutil.rmtree("output", ignore_errors=True)
probe.end(torch.nn.ModuleList([net, head]), **fields)
