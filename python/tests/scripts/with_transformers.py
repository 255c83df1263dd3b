"""A Transformers script that knows nothing of Stoker: dropout, random masks, accumulation, evaluation, checkpoints."""

import probe
import torch
from transformers import EarlyStoppingCallback, GPT2Config, GPT2LMHeadModel, Trainer, TrainerCallback, TrainingArguments


class Probe(TrainerCallback):
    def on_train_begin(self, *_, **__):
        probe.seed(probe.RANK)

    def on_pre_optimizer_step(self, args, state, control, **_):
        probe.reach(f"update{state.global_step}")

    def on_prediction_step(self, *_, **__):
        probe.reach("evaluation")


def collate(samples):
    tokens = torch.stack([torch.cat([torch.tensor([number]), (row.abs() * 30).long()]) for number, row in samples])
    return {"input_ids": tokens, "labels": tokens}


def seen(module, _, inputs):
    if module.training:
        probe.batch(trainer.state.global_step, inputs["input_ids"][:, 0])


probe.seed(0)
sizes = {"vocab_size": 64, "n_positions": 9, "n_embd": probe.WIDTH // 4, "n_layer": 1, "n_head": 1}
model = GPT2LMHeadModel(GPT2Config(**sizes, bos_token_id=0, eos_token_id=0))
model.register_forward_pre_hook(seen, with_kwargs=True)
strategy = "steps" if probe.VARIANT else "epoch"
arguments = TrainingArguments(
    "output",
    use_cpu=True,
    ddp_backend="gloo",
    num_train_epochs=probe.EPOCHS,
    per_device_train_batch_size=2,
    gradient_accumulation_steps=2,
    dataloader_num_workers=1 if probe.VARIANT else 0,
    learning_rate=0.01,
    eval_strategy=strategy,
    save_strategy=strategy,
    eval_steps=3,
    save_steps=3,
    save_total_limit=2,
    load_best_model_at_end=True,
    disable_tqdm=True,
)
stopping = EarlyStoppingCallback(10**6, early_stopping_threshold=10)
trainer = Trainer(model, arguments, collate, probe.Samples(7), probe.Samples(1), callbacks=[Probe(), stopping])
trainer.train()
evaluations = [entry["eval_loss"] for entry in trainer.state.log_history if "eval_loss" in entry]
probe.end(model, evaluations=evaluations, patience=stopping.early_stopping_patience_counter)
