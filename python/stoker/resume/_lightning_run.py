"""Lets a later start of Lightning keep the run's folders, logs and best checkpoints."""

from __future__ import annotations

import csv
import os
from typing import Any

from ._states import local, portable

_LOGGERS = {"CSVLogger", "TensorBoardLogger"}
_PATHS = ("dirpath", "best_model_path", "kth_best_model_path", "last_model_path")


def _file_loggers(trainer: Any) -> list[Any]:
    return [one for one in trainer.loggers if _LOGGERS & {kind.__name__ for kind in type(one).__mro__}]


def _savers(trainer: Any) -> list[Any]:
    return [one for one in trainer.checkpoint_callbacks if hasattr(one, "best_k_models")]


def describe(trainer: Any) -> dict[str, Any]:
    """Every rank calls it. Only rank 0 knows the loggers' versions."""
    loggers = [[portable(one.save_dir), one.name, one.version] for one in _file_loggers(trainer)]
    savers = [[one.dirpath, portable(one.dirpath)] for one in _savers(trainer)]
    return dict(trainer.strategy.broadcast({"loggers": loggers, "savers": savers}))


def best_files(trainer: Any) -> list[str]:
    return [one.best_model_path for one in _savers(trainer) if one.monitor and one.best_model_path]


def continue_run(trainer: Any, run: dict[str, Any]) -> None:
    for index, saver in enumerate(_savers(trainer)[: len(run.get("savers", ()))]):
        saver.dirpath = local(run["savers"][index][1])
    for index, logger in enumerate(_file_loggers(trainer)[: len(run.get("loggers", ()))]):
        folder, name, version = run["loggers"][index]
        vars(logger).update(_root_dir=local(folder), _save_dir=local(folder), _name=name, _version=version)
        vars(logger)["_experiment"] = None
        if os.path.isfile(file := os.path.join(logger.log_dir, "metrics.csv")) and _is_first_rank(trainer):
            with open(file, newline="") as text:  # The logger deletes the file when it begins.
                rows = [row for row in csv.DictReader(text) if None not in row.values()]
            logger.experiment.metrics += [row for row in rows if int(row["step"]) < run.get("step", 0)]
            logger.experiment.save()
    for callback in trainer.callbacks if run else ():
        if hasattr(callback, "config_filename"):  # LightningCLI refuses to replace the run's own config.yaml.
            callback.overwrite = True


def _is_first_rank(trainer: Any) -> bool:
    return trainer.is_global_zero and all(os.environ.get(name, "0") == "0" for name in ("RANK", "LOCAL_RANK"))


def move_paths(checkpoint: dict[str, Any], run: dict[str, Any]) -> None:
    """A checkpoint callback forgets its best files if its directory is another, as in a new working directory."""
    for state in checkpoint.get("callbacks", {}).values():
        for old, new in run.get("savers", ()):
            if isinstance(state, dict) and state.get("dirpath") == old != local(new):
                state.update({name: state[name].replace(old, local(new), 1) for name in _PATHS if state.get(name)})
                best = state.get("best_k_models", {})
                state["best_k_models"] = {path.replace(old, local(new), 1): score for path, score in best.items()}
