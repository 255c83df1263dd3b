"""Lets a later start log to the same run of Weights & Biases or MLflow."""

from __future__ import annotations

import os
import sys
from typing import Any

from .._ranks import log

WANDB, MLFLOW = "WANDB_RUN_ID", "MLFLOW_RUN_ID"


def open_runs() -> dict[str, str]:
    """Returns the ids of this process's runs, by the variable that continues each."""
    runs = {}
    if run := getattr(sys.modules.get("wandb"), "run", None):
        runs[WANDB] = str(run.id)
    if run := getattr(sys.modules.get("mlflow"), "active_run", lambda: None)():
        runs[MLFLOW] = str(run.info.run_id)
    return runs


def offer(run: dict[str, Any]) -> list[str]:
    """Sets the variables for the runs that the framework is about to open, and returns their names."""
    already = open_runs()
    if own := sorted(already.keys() - os.environ.keys()):
        log(f"the script opens its tracker's run itself; a fault starts another unless it has a fixed id ({own[0]})")
    wanted = {name: value for name, value in run.get("trackers", {}).items() if name not in already}
    if WANDB in wanted:
        wanted["WANDB_RESUME"] = "allow"
    added = [name for name in wanted if name not in os.environ]
    os.environ.update({name: wanted[name] for name in added})
    return added


def withdraw(names: list[str]) -> None:
    """The script's next training is another run."""
    for name in names:
        os.environ.pop(name, None)
    if WANDB in names and (wandb := sys.modules.get("wandb")):
        wandb.setup().settings.run_id = None  # It has read the variables once.
