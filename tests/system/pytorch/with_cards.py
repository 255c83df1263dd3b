"""Runs the frameworks' own start-up with `torch.cuda` reporting the worker's cards, and prints what each decides."""

import os
import tempfile
import types
from unittest import mock

import torch
import torch.distributed as dist
from accelerate import PartialState
from lightning.pytorch import Trainer
from transformers import TrainingArguments

CARDS = [int(card) for card in os.environ["CUDA_VISIBLE_DEVICES"].split(",")]


def accelerate() -> str:
    state = PartialState()
    return f"{state.distributed_type.value}:{state.num_processes}"


def transformers() -> str:
    arguments = TrainingArguments(tempfile.mkdtemp(), report_to=[])
    return f"{arguments.n_gpu}x{arguments.world_size}"


def lightning() -> str:
    workers = int(os.environ["STOKER_WORLD_SIZE"])
    trainer = Trainer(accelerator="cuda", num_nodes=workers, logger=False, enable_checkpointing=False)
    if trainer.world_size == 1:
        return "alone"
    return "joins" if trainer.strategy.cluster_environment.creates_processes_externally else "starts-ranks"


def main() -> None:
    init = dist.init_process_group
    card = types.SimpleNamespace(name="H100", major=9, minor=0, total_memory=80 << 30)
    answers = {
        "is_available": True,
        "device_count": len(CARDS),
        "current_device": 0,
        "set_device": None,
        "get_device_name": card.name,
        "get_device_capability": (card.major, card.minor),
        "get_device_properties": card,
        "is_bf16_supported": True,
    }
    for name, answer in answers.items():
        mock.patch.object(torch.cuda, name, return_value=answer).start()
    # This build has no NCCL. The ranks still meet where the variables say.
    mock.patch.object(dist, "init_process_group", lambda *_, **__: init("gloo")).start()
    decisions = [accelerate(), transformers(), lightning()]
    with open("decisions", "a") as file:
        print("/".join(decisions), file=file)


main()
