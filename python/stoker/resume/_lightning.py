"""Saves and resumes Lightning's `Trainer.fit`, through a callback, `save_checkpoint` and `ckpt_path`.

A requested save is made before a batch, when every validation, schedule and callback of the last one is done.
"""

from __future__ import annotations

import functools
import importlib
import inspect
import sys
from pathlib import Path
from typing import Any

from torch.utils.data import DataLoader, Dataset, IterableDataset

from .. import _random_states
from . import _lightning_run, _metrics, _selection, _training
from ._carried import Unsaved, load_outside, save_outside, trained_outside
from ._fingerprints import attributes, plain
from ._lightning_run import or_else
from ._loaders import RepeatableBatches, SkippingStream
from ._selection import Description
from ._training import Training, requeue


def install(lightning: Any) -> None:
    fit, save = lightning.Trainer.fit, lightning.Trainer.save_checkpoint
    process = lightning.strategies.Strategy.process_dataloader

    @functools.wraps(fit)
    def fit_from_state(trainer: Any, model: Any, *arguments: Any, **options: Any) -> Any:
        finders = (lightning.callbacks.LearningRateFinder, lightning.callbacks.BatchSizeFinder)
        if _training.current or trainer.fast_dev_run or any(isinstance(one, finders) for one in trainer.callbacks):
            return fit(trainer, model, *arguments, **options)
        call = inspect.signature(fit).bind(trainer, model, *arguments, **options)
        training = Training(_describe(trainer, model, call.arguments))
        if training.state:
            call.arguments["ckpt_path"] = str(training.state.path)
            if "weights_only" in call.signature.parameters:
                call.arguments["weights_only"] = False  # The job wrote it.
        _lightning_run.continue_run(trainer, training.run)
        trainer.callbacks.insert(0, _callback(lightning.__name__, training))
        try:
            with training.running():
                return fit(*call.args, **call.kwargs)
        finally:
            trainer.callbacks[:] = [one for one in trainer.callbacks if not isinstance(one, _Hooks)]

    @functools.wraps(save)
    def save_and_keep(trainer: Any, filepath: Any, weights_only: Any = False, *arguments: Any, **options: Any) -> None:
        if _hooks(trainer) and not sys.exc_info()[0]:
            _training.before_save(Path(filepath))
        save(trainer, filepath, weights_only, *arguments, **options)
        for hooks in () if weights_only else _hooks(trainer):
            hooks.saved(trainer, str(filepath))

    @functools.wraps(process)
    def process_dataloader(strategy: Any, dataloader: Any) -> Any:
        loader, trainer = process(strategy, dataloader), strategy.lightning_module.trainer
        return next((hooks.follow(loader) for hooks in _hooks(trainer) if trainer.training), loader)

    lightning.Trainer.fit, lightning.Trainer.save_checkpoint = fit_from_state, save_and_keep
    lightning.strategies.Strategy.process_dataloader = process_dataloader
    lightning.Trainer.validate = _with_report(lightning.Trainer.validate, "val_loss")
    lightning.Trainer.test = _with_report(lightning.Trainer.test, "test_loss")


def _with_report(evaluate: Any, loss: str) -> Any:
    """An evaluation after the training has no callback of Stoker's."""

    @functools.wraps(evaluate)
    def evaluate_and_report(trainer: Any, *arguments: Any, **options: Any) -> Any:
        results = evaluate(trainer, *arguments, **options)
        if _selection.begun and trainer.global_step and trainer.is_global_zero:
            for logged in results or ():
                _metrics.report(trainer.global_step, None, _with_loss_as(loss, logged))
        return results

    return evaluate_and_report


def _with_loss_as(loss: str, logged: dict[str, Any]) -> dict[str, Any]:
    """A module may log its evaluation's loss under the training's name."""
    return {loss if name == "loss" else name: value for name, value in logged.items()}


def _describe(trainer: Any, model: Any, given: dict[str, Any]) -> Description:
    hparams = dict(getattr(model, "hparams", {}))
    numbers = sorted((str(name), one) for name, one in hparams.items() if type(one) is float)
    basic = [type(model).__name__, numbers, trainer.max_steps]
    data = [given.get("train_dataloaders"), given.get("datamodule"), attributes(vars(model), Dataset, DataLoader)]
    own = attributes({name: one for name, one in vars(model).items() if name[0] != "_"} | hparams, int, float, str)
    details = [trainer.max_epochs, *((name, plain(one)) for name, one in own if name != "training")]
    return Description(model, basic, _lightning_run.folders(trainer), data, details, trainer.world_size, basic)


def _outside(trainer: Any) -> list[Any]:
    """A sharding strategy gives its optimizers flat copies of the model."""
    sharded = type(trainer.strategy).__name__.startswith(("FSDP", "DeepSpeed", "ModelParallel"))
    return [] if sharded else trained_outside(trainer.lightning_module, trainer.optimizers)


def _hooks(trainer: Any) -> list[_Hooks]:
    return [one for one in trainer.callbacks if isinstance(one, _Hooks)]


def _callback(package: str, training: Training) -> Any:
    """Lightning has two packages, each with its own `Callback`."""
    bases = _Hooks, importlib.import_module(package).Callback
    return type("StokerCallback", bases, {"__module__": __name__})(package, training)


class _Hooks:
    def __init__(self, package: str, training: Training) -> None:
        self._package, self._training = package, training
        self._own: dict[str, Any] = {}
        self._samplers: list[RepeatableBatches] = []
        self._followed: list[RepeatableBatches] = []
        self._logged: dict[str, Any] = {}
        self._folder: Path | None = None
        self._unsaved = Unsaved((), bool)
        self._done, self._step, self._in_batch = 0, -1, False
        self._epoch_ended = self._finished = False

    def __reduce__(self) -> Any:
        """Spawned ranks, and copies of the module, get the trainer with its callbacks."""
        return _callback, (self._package, self._training)

    def setup(self, trainer: Any, pl_module: Any, stage: str) -> None:
        self._own = self._training.begin()

    def on_load_checkpoint(self, trainer: Any, pl_module: Any, checkpoint: dict[str, Any]) -> None:
        _lightning_run.move_paths(checkpoint, self._training.run)
        trainer.should_stop |= self._own.get("stop", False)
        if self._own.get("epoch_ended"):
            with or_else("the saved epoch may end a second time"):
                for counts in checkpoint["loops"]["fit_loop"]["epoch_progress"].values():
                    counts["completed"] = counts["processed"]

    def follow(self, loader: Any) -> Any:
        if hasattr(loader, "load_state_dict"):  # Lightning saves its position.
            return loader
        indexed = isinstance(loader, DataLoader) and not isinstance(loader.dataset, IterableDataset)
        if not indexed or loader.batch_sampler is None:
            return SkippingStream(loader, self._own["done"]) if self._own.get("done") else loader
        if not isinstance(loader.batch_sampler, RepeatableBatches):
            vars(loader)["batch_sampler"] = RepeatableBatches(loader.batch_sampler)
        self._followed.append(loader.batch_sampler)
        self._continue_passes()
        return loader

    def _continue_passes(self) -> None:
        own = self._own
        for index, sampler in enumerate(self._followed[: len(own.get("positions", ()))]):
            sampler.continue_at(own["positions"][index], own["epoch"] + (own["done"] is None), own["done"])

    def on_train_start(self, trainer: Any, pl_module: Any) -> None:
        self._training.run |= _lightning_run.describe(trainer)
        self._restore_extras(trainer, pl_module)
        if trainer.is_global_zero:
            self._unsaved = Unsaved([pl_module, trainer.datamodule, *trainer.callbacks], _has_state)
        if self._own.get("done") is not None:
            _random_states.restore(self._own["random"])
        elif self._own.get("epoch_ended"):
            # Under `max_steps`, Lightning would end the saved epoch again, and so skip the next one's order.
            _end_restart(trainer)
            _random_states.restore(self._own["random"])
            self._continue_passes()

    def _restore_extras(self, trainer: Any, module: Any) -> None:
        load_outside(_outside(trainer), self._own.get("outside", []))
        # Schedulers and callbacks monitor them, and scripts read them after `fit`.
        for name, value in self._own.get("metrics", {}).items():
            trainer.callback_metrics.setdefault(name, value.to(module.device) if hasattr(value, "to") else value)

    def on_fit_end(self, trainer: Any, pl_module: Any) -> None:
        self._finished, complete = True, not trainer.should_stop or _lightning_run.stopped_early(trainer)
        self._training.finished = complete
        if self._own:  # The state had every step.
            self._restore_extras(trainer, pl_module)
            _end_restart(trainer)
            _random_states.restore(self._own["random"])
        elif self._step >= 0 and complete:
            self._save(trainer)  # Otherwise a fault in the rest of the script would repeat the training.

    def on_train_batch_start(self, trainer: Any, pl_module: Any, batch: Any, batch_idx: int) -> None:
        training, self._epoch_ended = self._training, False
        if self._own:
            self._end_resume(trainer)
        self._samplers, self._followed, self._done = self._followed or self._samplers, [], batch_idx
        if trainer.global_step != self._step:  # Otherwise gradients are being accumulated.
            first, self._step = self._step < 0, trainer.global_step
            training.poll()
            self._unsaved.step()
            if training.progress_is_due():
                self._report(trainer)
            if training.wanted and not first:
                self._save(trainer)
        self._in_batch = True

    def on_validation_start(self, trainer: Any, pl_module: Any) -> None:
        if not trainer.sanity_checking:
            self._report(trainer)

    def on_validation_end(self, trainer: Any, pl_module: Any) -> None:
        if not trainer.sanity_checking:
            self._report(trainer, loss="val_loss")

    def on_train_end(self, trainer: Any, pl_module: Any) -> None:
        self._report(trainer)

    def _report(self, trainer: Any, loss: str = "loss") -> None:
        """Lightning keeps each value until it is logged again, which makes a new tensor."""
        earlier, self._logged = self._logged, _lightning_run.logged(trainer) if trainer.is_global_zero else {}
        new = _with_loss_as(loss, {name: one for name, one in self._logged.items() if one is not earlier.get(name)})
        if trainer.local_rank == 0:
            total = _lightning_run.total_steps(trainer)
            self._training.progress(trainer.global_step, total, new | _metrics.training_loss(new))

    def _end_resume(self, trainer: Any) -> None:
        own, self._own = self._own, {}
        if own["requested"]:
            _random_states.restore(own["random"])
            with or_else("the steps in the logs may be off by one"):
                trainer.fit_loop.epoch_loop.on_load_checkpoint(own["loop"])
        elif own["done"] is None:
            _lightning_run.step_plateaus(trainer, own.get("plateaus", []))
        with or_else("ReduceLROnPlateau may miss this epoch"):
            trainer.fit_loop.on_iteration_done()

    def on_train_batch_end(self, trainer: Any, pl_module: Any, outputs: Any, batch: Any, batch_idx: int) -> None:
        self._done, self._in_batch = batch_idx + 1, False
        self._training.run["step"] = trainer.global_step

    def on_train_epoch_end(self, trainer: Any, pl_module: Any) -> None:
        self._epoch_ended = True
        self._continue_passes()  # After a save in the last validation, the next epoch begins another pass.

    def _save(self, trainer: Any) -> None:
        self._folder = self._training.new_folder(trainer.global_step)
        writer = trainer.strategy.checkpoint_io
        if asynchronous := _is_asynchronous(writer):
            trainer.strategy.checkpoint_io = writer.checkpoint_io
        written = False
        with self._training.requested_save():
            trainer.save_checkpoint(self._folder / "state.ckpt")
            written = True
        if not written:
            trainer.strategy.barrier()  # The other ranks wait at the end of their save.
        if asynchronous:
            trainer.strategy.checkpoint_io = writer
        self._commit(trainer, self._folder / "state.ckpt")
        self._folder = None
        if self._training.stopping and not self._finished:
            for logger in trainer.loggers:
                logger.finalize("finished")
            requeue()

    def on_save_checkpoint(self, trainer: Any, pl_module: Any, checkpoint: dict[str, Any]) -> None:
        if self._folder and not self._finished:  # The batch that was fetched has not begun.
            with or_else("a restart may skip one batch"):
                batches = checkpoint["loops"]["fit_loop"]["epoch_loop.batch_progress"]
                for counts in (batches["total"], batches["current"]):
                    counts["ready"] = counts["started"]
                batches["is_last_batch"] = False

    def saved(self, trainer: Any, path: str) -> None:
        """A save from a signal handler or after an error may hold half a step."""
        unfit = self._in_batch or self._step < 0 or sys.exc_info()[0] or "://" in path
        if not (self._folder or self._finished or unfit or _is_asynchronous(trainer.strategy.checkpoint_io)):
            self._commit(trainer, Path(path))

    def _commit(self, trainer: Any, path: Path) -> None:
        training, loop = self._training, {}
        with or_else("the steps in the logs may be off by one after a restart"):
            loop = trainer.fit_loop.epoch_loop.on_save_checkpoint()
        ended = not self._folder and (trainer.is_last_batch or self._done >= trainer.num_training_batches)
        own = {
            "requested": bool(self._folder),
            "epoch": trainer.current_epoch,
            "epoch_ended": self._epoch_ended,
            "done": None if ended else self._done,
            "positions": [sampler.position() for sampler in self._samplers],
            "plateaus": _lightning_run.plateaus(trainer),
            "metrics": dict(trainer.callback_metrics),
            "random": _random_states.capture(),
            "loop": loop,
            "outside": save_outside(_outside(trainer)),
            "stop": _lightning_run.stopped_early(trainer),
        }
        folder = self._folder or training.new_folder(trainer.global_step)
        training.commit(trainer.global_step, folder, path, own, _lightning_run.best_files(trainer))


def _end_restart(trainer: Any) -> None:
    with or_else("the next epoch may have another order"):
        for loop in (trainer.fit_loop, trainer.fit_loop.epoch_loop, trainer.fit_loop.epoch_loop.val_loop):
            loop.on_iteration_done()


def _is_asynchronous(writer: Any) -> bool:
    return any(kind.__name__ == "AsyncCheckpointIO" for kind in type(writer).__mro__)


def _has_state(owner: Any) -> bool:
    own = [kind for kind in type(owner).__mro__ if not kind.__module__.startswith(("lightning", "pytorch_", "torch."))]
    return any("state_dict" in vars(kind) or "on_save_checkpoint" in vars(kind) for kind in own)
