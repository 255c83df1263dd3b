"""A search whose trials differ only in a value that no setting of the Trainer shows."""

import os

import optuna
import probe
import torch
from transformers import Trainer, TrainingArguments

STEPS = 4


class Net(torch.nn.Module):
    def __init__(self, trial):
        super().__init__()
        self.net, self.first = probe.network(), trial.number * STEPS
        scale = trial.suggest_float("scale", 0.5, 2)
        self.target = lambda rows: rows.cos() * scale

    def forward(self, input_ids, labels):
        probe.batch(self.first + trainers[-1].state.global_step, labels)
        return {"loss": (self.net(input_ids) - self.target(input_ids)).square().mean()}


def objective(trial):
    probe.seed(0)
    data = [{"input_ids": torch.arange(number, number + 8).sin(), "labels": number} for number in range(8)]
    options = {"use_cpu": True, "per_device_train_batch_size": 2, "report_to": "none", "save_strategy": "no"}
    trainers.append(Trainer(Net(trial), TrainingArguments("output", max_steps=STEPS, **options), train_dataset=data))
    return round(trainers[-1].train().training_loss, 5)


trainers = []
seed = int(os.environ.get("SAMPLER", "0") or os.environ["STOKER_EPOCH"])
study = optuna.create_study(sampler=optuna.samplers.RandomSampler(seed))
study.optimize(objective, n_trials=3)
probe.end(torch.nn.ModuleList(one.model for one in trainers), losses=[one.value for one in study.trials])
