"""Trainings whose optimizer also trains a head outside the model. Variables choose what runs."""

import os
import shutil

import lightning
import probe
import torch
from transformers import Trainer, TrainingArguments

TARGET = float(os.environ.get("TARGET", 1))
FIRST, STEPS = int(os.environ.get("FIRST", 0)), int(os.environ.get("STEPS", 12))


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


fields, ranks = {}, int(os.environ["WORLD_SIZE"])
for number in range(FIRST, FIRST + int(os.environ.get("COUNT", 1))):
    probe.seed(number)
    head, rows = torch.nn.Linear(4, 1), torch.randn(32, 4)
    if os.environ["FRAMEWORK"] == "lightning":
        net, saver = Module(), lightning.pytorch.callbacks.ModelCheckpoint("output", every_n_train_steps=4)
        gang = {"strategy": "ddp", "num_nodes": ranks} if ranks > 1 else {}
        trainer = lightning.Trainer(max_steps=STEPS, logger=False, enable_progress_bar=False, callbacks=[saver], **gang)
        trainer.fit(net, torch.utils.data.DataLoader(rows))
    else:
        options = {"max_steps": STEPS, "save_steps": 4, "logging_steps": 3, "per_device_train_batch_size": 2}
        options["ddp_backend"] = "gloo" if ranks > 1 else None
        arguments = TrainingArguments("output", use_cpu=True, disable_tqdm=True, report_to="none", **options)
        net = Net(4, 4)
        optimizer = torch.optim.SGD([*net.parameters(), *head.parameters()], 0.05)
        trainer = Trainer(net, arguments, train_dataset=[{"x": row} for row in rows], optimizers=(optimizer, None))
        fields["mean"] = round(trainer.train().training_loss, 5)
        fields["losses"] = [round(one["loss"], 3) for one in trainer.state.log_history if "loss" in one]
    if ranks > 1:
        torch.distributed.barrier()
    shutil.rmtree("output", ignore_errors=True)
probe.end(torch.nn.ModuleList([net, head]), **fields)
