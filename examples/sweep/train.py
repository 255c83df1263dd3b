"""One trial: a plain `Trainer`, which knows nothing of the search."""

import os

import task
from transformers import Trainer, TrainingArguments, set_seed

STEPS = 900

set_seed(0)
trainer = Trainer(
    model=task.new_model(int(os.environ["WIDTH"])),
    args=TrainingArguments(
        learning_rate=float(os.environ["LR"]),
        max_steps=STEPS,
        per_device_train_batch_size=32,
        per_device_eval_batch_size=256,
        eval_strategy="steps",
        eval_steps=STEPS // 30,
        save_strategy="no",
        use_cpu=True,
    ),
    train_dataset=task.examples(8192, seed=1),
    eval_dataset=task.examples(256, seed=2),
)
trainer.train()
trainer.save_model(os.environ["STOKER_OUTPUT_DIR"])
