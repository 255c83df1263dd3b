"""A usual Transformers script: it loads a model, trains 12 steps, evaluates and saves.

Its argument is `bars`, `lines` or `deepspeed`. It leaves the Trainer's own record of its metrics in `expected.json`.
"""

import json
import os
import sys
import time
from pathlib import Path
from typing import Any

if sys.argv[1] == "deepspeed":
    import deepspeed_on_cpus  # noqa: F401

import torch
from transformers import GPT2Config, GPT2LMHeadModel, Trainer, TrainingArguments


def samples(count: int) -> Any:
    rows = [{"input_ids": row, "labels": row} for row in torch.randint(16, (count, 8))]
    if not os.environ.get("WITH_DATASETS"):
        return rows
    from datasets import Dataset

    return Dataset.from_list(rows).map(lambda row: row)


def accuracy(found: Any) -> dict[str, float]:
    return {"accuracy": float((found.predictions.argmax(-1) == found.label_ids).mean())}


torch.manual_seed(0)
sizes = {"vocab_size": 16, "n_positions": 8, "n_embd": 8, "n_layer": 1, "n_head": 1}
GPT2LMHeadModel(GPT2Config(**sizes, bos_token_id=0, eos_token_id=0, use_cache=False)).save_pretrained("base")
model = GPT2LMHeadModel.from_pretrained("base")
model.register_forward_pre_hook(lambda *_: time.sleep(float(os.environ.get("PAUSE", 0))))
zero = {"train_micro_batch_size_per_gpu": "auto", "zero_optimization": {"stage": 2}}
options = {
    "bars": {},
    "lines": {"disable_tqdm": True, "log_level": "info"},
    "deepspeed": {"deepspeed": zero, "ddp_backend": "gloo", "optim": "adamw_torch"},
}
arguments = TrainingArguments(
    "output",
    use_cpu=True,
    num_train_epochs=2,
    per_device_train_batch_size=2,
    per_device_eval_batch_size=2,
    learning_rate=0.01,
    logging_steps=2,
    eval_strategy="epoch",
    save_steps=8,
    report_to=[],
    **options[sys.argv[1]],
)
trainer = Trainer(model, arguments, train_dataset=samples(12), eval_dataset=samples(6), compute_metrics=accuracy)
trainer.train()
trainer.save_model()
trainer.evaluate(samples(6), metric_key_prefix="test")
Path("expected.json").write_text(json.dumps(trainer.state.log_history))
