"""Lets a later start of Lightning keep the run's folders, logs and best checkpoints."""

from __future__ import annotations

import contextlib
import csv
import functools
import os
from collections.abc import Iterator
from typing import Any

from .._ranks import log
from . import _trackers
from ._states import local, portable

_WITH_FILES = ("CSVLogger", "TensorBoardLogger")
_PATHS = ("dirpath", "best_model_path", "kth_best_model_path", "last_model_path")


@contextlib.contextmanager
def or_else(consequence: str) -> Iterator[None]:
    """For what Lightning does not promise to keep. The training goes on without it."""
    try:
        yield
    except (AttributeError, KeyError, TypeError) as error:
        log(f"this release of Lightning differs ({error!r}), so {consequence}")


def _replace(logger: Any, **fields: Any) -> None:
    """Only a logger's constructor takes these, and the script holds the logger that it has made."""
    for name in fields:
        getattr(logger, name)
    vars(logger).update(fields)


def _loggers(trainer: Any, *kinds: str) -> list[Any]:
    return [one for one in trainer.loggers if set(kinds) & {kind.__name__ for kind in type(one).__mro__}]


def _savers(trainer: Any) -> list[Any]:
    return [one for one in trainer.checkpoint_callbacks if hasattr(one, "best_k_models")]


def describe(trainer: Any) -> dict[str, Any]:
    """Every rank calls it. Only rank 0 knows the loggers' versions."""
    loggers = [[portable(one.save_dir), one.name, one.version] for one in _loggers(trainer, *_WITH_FILES)]
    savers = [[one.dirpath, portable(one.dirpath)] for one in _savers(trainer)]
    run = {"loggers": loggers, "savers": savers, "trackers": _trackers.open_runs()}
    run["mlflow"] = [one.version for one in _loggers(trainer, "MLFlowLogger")]
    return dict(trainer.strategy.broadcast(run))


def folders(trainer: Any) -> list[object]:
    """Returns what the script has chosen. Asking a logger for its version would choose one."""
    fields = [vars(one) for one in _loggers(trainer, *_WITH_FILES)]
    parts = [one.get(name) for one in fields for name in ("_root_dir", "_name", "_version")]
    parts = [part for part in parts if not isinstance(part, int)]  # A counted version differs in each start.
    return [trainer.default_root_dir, *filter(None, [*parts, *(one.dirpath for one in _savers(trainer))])]


def best_files(trainer: Any) -> list[str]:
    return [one.best_model_path for one in _savers(trainer) if one.monitor and one.best_model_path]


def stopped_early(trainer: Any) -> bool:
    """A script may also stop before a time limit, or on a signal, and expect its next start to go on."""
    states = [one.state_dict() for one in trainer.early_stopping_callbacks]
    return bool(trainer.should_stop) and any(one.get("stopped_epoch") or one.get("stopping_reason") for one in states)


def continue_run(trainer: Any, run: dict[str, Any]) -> None:
    for index, saver in enumerate(_savers(trainer)[: len(run.get("savers", ()))]):
        saver.dirpath = local(run["savers"][index][1])
    for index, logger in enumerate(_loggers(trainer, *_WITH_FILES)[: len(run.get("loggers", ()))]):
        with or_else(f"{type(logger).__name__} may start a new log"):
            folder, name, version = run["loggers"][index]
            _replace(logger, _root_dir=local(folder), _name=name, _version=version, _experiment=None)
            if hasattr(logger, "_save_dir"):
                _replace(logger, _save_dir=local(folder))
            if os.path.isfile(file := os.path.join(logger.log_dir, "metrics.csv")) and _is_first_rank(trainer):
                with open(file, newline="") as text:  # The logger deletes the file when it begins.
                    rows = [row for row in csv.DictReader(text) if None not in row.values()]
                _continue_table(logger.experiment, [row for row in rows if int(row["step"]) < run.get("step", 0)])
    for index, logger in enumerate(_loggers(trainer, "MLFlowLogger")[: len(run.get("mlflow", ()))]):
        with or_else("MLflow gets a new run"):
            _replace(logger, _run_id=run["mlflow"][index], _initialized=False)
    for callback in trainer.callbacks if run else ():
        if hasattr(callback, "config_filename"):  # LightningCLI refuses to replace the run's own config.yaml.
            callback.overwrite = True


def _continue_table(writer: Any, rows: list[dict[str, str]]) -> None:
    writer.metrics += rows
    writer.save()
    last = [(row["step"], {name for name in row if row[name]}) for row in rows if row["step"] == rows[-1]["step"]]
    writer.log_metrics = functools.partial(_log_once, type(writer).log_metrics, writer, last)


def _log_once(write: Any, writer: Any, logged: list[Any], metrics: dict[str, Any], step: int | None = None) -> None:
    """The validation after the last finished step may run a second time."""
    if (row := (str(step), {*metrics, "step"})) in logged:
        logged.remove(row)
    else:
        write(writer, metrics, step)


def plateaus(trainer: Any) -> list[int]:
    """Returns the position of each scheduler that steps after an epoch's own save."""
    return [one.scheduler.last_epoch for one in _on_plateau(trainer)]


def _on_plateau(trainer: Any) -> list[Any]:
    configs = trainer.lr_scheduler_configs if trainer.lightning_module.automatic_optimization else ()
    return [one for one in configs if one.reduce_on_plateau and one.interval == "epoch"]


def step_plateaus(trainer: Any, saved: list[int]) -> None:
    """Lightning omits that step when it resumes at the end of an epoch."""
    for index, config in enumerate(_on_plateau(trainer)[: len(saved)]):
        metric = trainer.callback_metrics.get(config.monitor)
        is_due = config.scheduler.last_epoch == saved[index] and trainer.current_epoch % config.frequency == 0
        if is_due and metric is not None:
            trainer.lightning_module.lr_scheduler_step(config.scheduler, metric)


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


def logged(trainer: Any) -> dict[str, Any]:
    """The public `callback_metrics` may begin a collective, which the other ranks would not join."""
    return dict(getattr(trainer._logger_connector, "_callback_metrics", {}))


def total_steps(trainer: Any) -> int | None:
    steps = -(-trainer.num_training_batches // trainer.accumulate_grad_batches) * (trainer.max_epochs or 0)
    limits = [trainer.max_steps, steps if trainer.lightning_module.automatic_optimization else 0]
    return min((int(limit) for limit in limits if limit > 0), default=None)
