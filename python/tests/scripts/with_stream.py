"""A Trainer subclass on a shuffled stream, with bf16, Adafactor, gradient checkpointing and a plateau schedule."""

import random

import probe
import torch
from transformers import GPT2Config, GPT2LMHeadModel, Trainer, TrainerCallback, TrainingArguments


class Stream(torch.utils.data.IterableDataset):
    def __iter__(self):
        for number in random.sample(range(12), 12):
            yield dict.fromkeys(("input_ids", "labels"), torch.arange(number, number + 4))


class Counter(TrainerCallback):
    def __init__(self):
        self.steps = 0

    def on_step_end(self, *_, **__):
        self.steps += 1


class Own(Trainer):
    def training_step(self, model, inputs, *rest):
        probe.batch(self.state.global_step, inputs["input_ids"][:, 0])
        return super().training_step(model, inputs, *rest)


probe.seed(0)
model = GPT2LMHeadModel(GPT2Config(vocab_size=16, n_positions=4, n_embd=4, n_layer=1, n_head=1))
arguments = TrainingArguments(
    "output",
    use_cpu=True,
    ddp_backend="gloo",
    max_steps=8,
    per_device_train_batch_size=2,
    bf16=True,
    optim="adafactor",
    gradient_checkpointing=True,
    learning_rate=0.01,
    lr_scheduler_type="reduce_lr_on_plateau",
    lr_scheduler_kwargs={"patience": 0, "threshold": 0.9},
    eval_strategy="steps",
    logging_steps=2,
    save_steps=2,
    disable_tqdm=True,
)
trainer = Own(model, arguments, train_dataset=Stream(), eval_dataset=list(Stream())[:4], callbacks=[Counter()])
trainer.train()
trainer.save_model()
logged = [(one.get("grad_norm"), one["learning_rate"]) for one in trainer.state.log_history if "loss" in one]
probe.end(model, loss=trainer.evaluate()["eval_loss"], logged=logged)
