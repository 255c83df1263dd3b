"""A Transformers script whose options come from the seed in DRAW."""

import importlib
import os
import random
import time
from pathlib import Path

import probe
import torch
from accelerate.state import AcceleratorState, DistributedType, PartialState
from transformers import Seq2SeqTrainer, Seq2SeqTrainingArguments, Trainer, TrainingArguments
from transformers.trainer_utils import get_last_checkpoint


class Net(torch.nn.Module):
    def __init__(self):
        super().__init__()
        self.net = probe.network()

    def forward(self, input_ids, labels):
        if self.training:
            Path(trainer.args.output_dir, "log").touch()
            probe.batch(earlier + trainer.state.global_step, labels)
            trainer.control.should_training_stop |= probe.pauses(trainer.state.global_step)
        return {"loss": (self.net(input_ids) - input_ids.cos()).square().mean()}


def collate(samples):
    numbers = torch.tensor([one["labels"] for one in samples])
    noise = torch.rand(8) + random.random() if noisy else 0
    return {"input_ids": (numbers[:, None] + torch.arange(8) + noise).sin(), "labels": numbers}


class Subclass(Seq2SeqTrainer):
    def train(self, resume_from_checkpoint=None):
        return super().train(resume_from_checkpoint=resume_from_checkpoint)


def last_checkpoint(arguments):
    """Does what the example scripts of Transformers 4 do."""
    if not os.path.isdir(arguments.output_dir) or getattr(arguments, "overwrite_output_dir", False):
        return None
    last = get_last_checkpoint(arguments.output_dir)
    assert last or not os.listdir(arguments.output_dir) or not hasattr(arguments, "overwrite_output_dir")
    return last


def allow_fsdp_on_cpus():
    """Accelerate shards only on GPUs."""
    set_up = AcceleratorState.__init__

    def set_up_sharded(state, *arguments, **options):
        set_up(state, *arguments, **options)
        if plugin := options.get("fsdp_plugin"):
            for shared in (state, PartialState()):
                vars(shared).update(distributed_type=DistributedType.FSDP, fsdp_plugin=plugin)

    AcceleratorState.__init__ = set_up_sharded


dice, ranks = random.Random(int(os.environ["DRAW"])), int(os.environ.get("WORLD_SIZE", 1))
strategy = dice.choice(["no", "steps", "epoch"])
options = {"save_strategy": strategy, "save_steps": 4, "save_total_limit": dice.choice([None, 1, 2])}
options["gradient_accumulation_steps"] = dice.choice([1, 2])
if strategy != "no" and dice.random() < 0.7:
    options |= {"eval_strategy": strategy, "eval_steps": 4, "load_best_model_at_end": dice.random() < 0.5}
if dice.random() < 0.5:
    has_strategies = hasattr(TrainingArguments, "train_sampling_strategy")
    options |= {"train_sampling_strategy": "group_by_length"} if has_strategies else {"group_by_length": True}
folder = Path("output", dice.choice(["run", str(time.time() // 1) if ranks == 1 else "run"]))
noisy, subclass, resumes = dice.random() < 0.7, dice.random() < 0.3, dice.random() < 0.5
options["save_only_model"] = not resumes and dice.random() < 0.5
if probe.VARIANT == "twice":
    folder, resumes = Path("output/run"), False
    options |= {"save_strategy": os.environ["SAVES"], "eval_strategy": "no", "load_best_model_at_end": False}
    options["save_only_model"] = False
print(options, folder, noisy, subclass, resumes, flush=True)

probe.seed(0)
data = [{"input_ids": [0] * (1 + n % 3), "labels": n} for n in range(12 * ranks)]
fixed = {"use_cpu": True, "per_device_train_batch_size": 2, "report_to": "none"}
if probe.VARIANT == "trackers":
    fixed |= {"report_to": ["tensorboard", "wandb", "mlflow"], "logging_steps": 1}
if ranks > 1:
    fixed["ddp_backend"] = "gloo"
if probe.VARIANT == "sharded":
    fixed |= {"fsdp": True, "fsdp_config": {"version": 2, "state_dict_type": "SHARDED_STATE_DICT"}}
    allow_fsdp_on_cpus()
if probe.VARIANT.startswith("zero"):
    importlib.import_module("deepspeed_on_cpus")
    small_buckets = dict.fromkeys(("reduce_bucket_size", "allgather_bucket_size", "prefetch_bucket_size"), 10_000)
    fixed["deepspeed"] = {
        "zero_optimization": {"stage": int(probe.VARIANT[-1]), "param_persistence_threshold": 0} | small_buckets,
        "train_micro_batch_size_per_gpu": "auto",
        "gradient_accumulation_steps": "auto",
    }
kind, settings = (Subclass, Seq2SeqTrainingArguments) if subclass else (Trainer, TrainingArguments)
models, earlier = torch.nn.ModuleList(), 0
for steps in (4, 12) if probe.VARIANT == "twice" else (12,):
    arguments = settings(str(folder), learning_rate=0.05, disable_tqdm=True, max_steps=steps, **fixed, **options)
    trainer = kind(Net(), arguments, collate, data, data[:4])
    trainer.train(last_checkpoint(arguments) if resumes else None)
    trainer.accelerator.wait_for_everyone()
    models.append(trainer.model)
    earlier += steps
evaluations = [(one["step"], one["eval_loss"]) for one in trainer.state.log_history if "eval_loss" in one]
files = [sorted(os.listdir(run)) for run in Path("output").iterdir() if os.listdir(run)]
probe.end(models, evaluations=evaluations, files=files)
