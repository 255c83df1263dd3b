"""Marks and resumes Lightning's `Trainer.fit`.

Lightning's own resume repeats an epoch's first batches, and omits a validation that was due. So the loop starts the
marked epoch as usual, and its first batch is replaced by a jump to the mark.
"""

from __future__ import annotations

import copy
import dataclasses
import functools
import sys
from types import SimpleNamespace
from typing import Any

import torch
from torch.utils.data import DataLoader, IterableDataset, RandomSampler

from .._ranks import log
from .._replicas import load_optimizer
from ..resume._carried import load_outside, trained_outside
from ..resume._lightning_run import logged, total_steps
from ..resume._metrics import training_loss
from ._hooks import missing
from ._marks import Marks
from ._model import copy_containers, numbers

_NEEDED = dict.fromkeys(
    """fit_loop.on_run_end fit_loop._last_train_dl_reload_epoch fit_loop.epoch_loop._batches_that_stepped
    fit_loop.epoch_loop._results fit_loop.epoch_loop.automatic_optimization.optim_progress
    fit_loop.epoch_loop.manual_optimization.optim_step_progress fit_loop.epoch_loop.scheduler_progress
    fit_loop.is_resuming _logger_connector._callback_metrics _checkpoint_connector._loaded_checkpoint
    _checkpoint_connector.resume_start _checkpoint_connector.restore_model
    _checkpoint_connector.restore_callbacks _checkpoint_connector.restore_lr_schedulers""".split(),
    "",
) | {"fit_loop.epoch_loop.advance": "data_fetcher"}
_NEEDED_CALLBACKS = {"WeightAveraging": "", "ModelCheckpoint._save_last_checkpoint": ""}


def install(lightning: Any, marks: Marks) -> None:
    original = lightning.Trainer.fit

    @functools.wraps(original)
    def fit(trainer: Any, *arguments: Any, **options: Any) -> Any:
        sharded = type(trainer.strategy).__name__.startswith(("FSDP", "DeepSpeed", "ModelParallel"))
        if not marks.begin(_refusal(lightning, trainer), sharded):
            return original(trainer, *arguments, **options)
        adapter = _Adapter(lightning, trainer, marks)
        try:
            return original(trainer, *arguments, **options)
        finally:
            adapter.remove()

    lightning.Trainer.fit = fit
    marks.exclude_wait(lightning.strategies.DDPStrategy, "reduce")


def _refusal(lightning: Any, trainer: Any) -> str:
    if name := missing(trainer, _NEEDED) or missing(lightning.callbacks, _NEEDED_CALLBACKS):
        return f"this release of Lightning has no {name}"
    kind, strategies, callbacks = type(trainer.strategy), lightning.strategies, lightning.callbacks
    if kind not in (strategies.DDPStrategy, strategies.SingleDeviceStrategy):
        return f"expected the strategy ddp or one device, found {kind.__name__}"
    for one in trainer.callbacks:
        if isinstance(
            one, (callbacks.LearningRateFinder, callbacks.BatchSizeFinder, callbacks.StochasticWeightAveraging)
        ):
            return f"{type(one).__name__} changes the loop"
    return ""


def _trackers(part: Any) -> list[Any]:
    """Returns the loop's counters. Their `state_dict` is too slow for every step."""
    return [
        part,
        *(one for inner in vars(part).values() if dataclasses.is_dataclass(inner) for one in _trackers(inner)),
    ]


class _Adapter:
    def __init__(self, lightning: Any, trainer: Any, marks: Marks) -> None:
        self._lightning, self._trainer, self._marks, self._saved = lightning, trainer, marks, marks.load()
        self._loop = loop = trainer.fit_loop.epoch_loop
        steps = loop.automatic_optimization.optim_progress, loop.manual_optimization.optim_step_progress
        parts = *steps, loop.batch_progress, loop.scheduler_progress, loop.val_loop.batch_progress
        counters = [one for part in parts for one in _trackers(part)]
        self._counters = [(vars(one), name) for one in counters for name, v in vars(one).items() if isinstance(v, int)]
        self._step = 0
        self._as_marked: dict[int, Any] = {}
        self._unfinished: list[str] = []
        self._savers: list[Any] = []
        self._after_mark: list[Any] = []
        self._saves: dict[str, tuple[int, Any]] = {}
        self._wrapped: list[tuple[Any, str]] = []
        self._wrap(loop, "advance", self._advance)
        self._wrap(trainer.fit_loop, "on_run_end", self._on_run_end)
        if self._saved:
            self._wrap(trainer._checkpoint_connector, "resume_start", self._resume_start)
            # A state of release 0.3.0 has no other record of the run's folder. For a later one the folder must be
            # as the script has set it, because that identifies the training.
            for callback in () if marks.rescued_run() else trainer.checkpoint_callbacks:
                if getattr(callback, "dirpath", "") is None:
                    callback.dirpath = self._saved["checkpoint"]["callbacks"].get(callback.state_key, {}).get("dirpath")

    def _wrap(self, owner: Any, name: str, wrapper: Any) -> None:
        setattr(owner, name, _Wrapper(wrapper, getattr(owner, name)))
        self._wrapped.append((owner, name))

    def remove(self) -> None:
        for owner, name in self._wrapped:
            delattr(owner, name)

    def _advance(self, original: Any, fetcher: Any) -> None:
        trainer, module = self._trainer, self._trainer.lightning_module
        if not self._marks.model:
            self._marks.watch([module])
            for callback in trainer.callbacks:
                if isinstance(callback, self._lightning.callbacks.ModelCheckpoint):
                    self._savers.append(callback)
                    self._wrap(callback, "file_exists", self._file_exists)
                    self._wrap(callback, "_save_last_checkpoint", self._end_save)
                elif isinstance(callback, self._lightning.callbacks.WeightAveraging):
                    self._wrap(callback, "on_train_epoch_end", self._before_average)
                elif isinstance(callback, self._lightning.callbacks.Timer):  # It broadcasts.
                    self._wrap(callback, "on_train_batch_end", self._defer)
            # A checkpoint has a barrier, in which the update must be over. Only the module's hook comes later.
            if type(module).on_train_batch_end is self._lightning.LightningModule.on_train_batch_end:
                for callback in trainer.checkpoint_callbacks[:1]:
                    self._wrap(callback, "on_train_batch_end", self._before_checkpoint)
        if self._saved:
            return self._jump(fetcher)
        self._step = trainer.global_step
        original(fetcher)
        self._mark()
        while self._after_mark:
            self._after_mark.pop()()

    def _defer(self, original: Any, *arguments: Any) -> None:
        self._after_mark.append(functools.partial(original, *arguments))

    def _before_checkpoint(self, original: Any, *arguments: Any) -> None:
        self._mark()
        original(*arguments)

    def _file_exists(self, original: Any, path: str, trainer: Any) -> bool:
        """An interrupted save takes its name again, and not `-v1`."""
        if not original(path, trainer):
            self._unfinished.append(path)
        return path not in self._unfinished

    def _end_save(self, original: Any, *arguments: Any) -> None:
        """Files that were written or deleted after the mark stay so. Hence a finished save is not repeated."""
        original(*arguments)
        saver = original.__self__
        self._saves[saver.state_key] = saver._last_global_step_saved, copy_containers(saver.state_dict())
        self._unfinished = []

    def _before_average(self, original: Any, *arguments: Any) -> None:
        """The end of the epoch may be repeated, so the marked state needs the average from before it."""
        if (callback := original.__self__).should_update(epoch_idx=self._trainer.current_epoch):
            state = {name: one.to("cpu", copy=True) for name, one in callback._average_model.state_dict().items()}
            with self._marks.unwritten():
                self._as_marked[id(callback)] = marked = copy.copy(callback)
                marked._average_model = SimpleNamespace(state_dict=lambda: state)
        original(*arguments)

    def _numbers(self) -> dict[str, float]:
        return numbers([self._trainer.lightning_module, self._trainer.datamodule, *self._trainer.callbacks])

    def _on_run_end(self, original: Any) -> None:
        self._marks.finish()
        original()

    def _mark(self) -> None:
        trainer, module = self._trainer, self._trainer.lightning_module
        if (step := trainer.global_step) == self._step and not self._marks.updating:
            return
        self._step = step
        as_marked = self._as_marked = {}
        tensors = self._marks.watch([module]).state(trainer.optimizers)
        attributes = dict(vars(module))
        lists = {name: value[:] for name, value in attributes.items() if type(value) is list and name[0] != "_"}
        parts = [part for part in (trainer.precision_plugin, trainer.datamodule) if part is not None]
        small = {type(part).__qualname__: state for part in parts if (state := part.state_dict())}
        small["callbacks"] = {one.state_key: state for one in trainer.callbacks if (state := one.state_dict())}
        small["lr_schedulers"] = [config.scheduler.state_dict() for config in trainer.lr_scheduler_configs]
        shared: list[Any] = []
        small = copy_containers(small, shared=shared) | {"epoch": trainer.current_epoch, "global_step": step}
        loop = {
            "counters": [fields[name] for fields, name in self._counters],
            "stepped": self._loop._batches_that_stepped,
            "stop": trainer.should_stop,
            "metrics": dict(trainer.callback_metrics),
            "numbers": self._numbers(),
            "reloaded": trainer.fit_loop._last_train_dl_reload_epoch,
        }
        results = [(key, one.meta, _sums(one)) for key, one in self._loop._results.items() if one.meta.on_epoch]

        def whole() -> dict[str, Any]:
            weights, optimizers, loop["outside"] = tensors()
            checkpoint = small | {"state_dict": weights, "optimizer_states": optimizers}
            checkpoint["pytorch-lightning_version"] = self._lightning.__version__
            for owner in (module, trainer.datamodule):
                checkpoint |= {owner.CHECKPOINT_HYPER_PARAMS_KEY: dict(owner.hparams)} if owner is not None else {}
            # The hooks may be slow, so they run only now. They see the module's attributes as they were at the mark.
            then = object.__new__(type(module))
            vars(then).update(attributes | lists)
            for callback in trainer.callbacks:
                as_marked.get(id(callback), callback).on_save_checkpoint(trainer, then, checkpoint)
            then.on_save_checkpoint(checkpoint)
            for owner in (module, trainer.datamodule):  # They may be unfit for pickle, and the script sets them again.
                checkpoint.pop(getattr(owner, "CHECKPOINT_HYPER_PARAMS_KEY", ""), None)
            loop["results"] = [(key, dataclasses.replace(m, _sync=None), _sync(m), sums) for key, m, sums in results]
            loop["outputs"] = {name: value for name, value in lists.items() if value and _is_output(value)}
            return {"checkpoint": checkpoint, "loop": loop | {"saves": (dict(self._saves), self._unfinished[:])}}

        self._marks.mark(step, whole, total_steps(trainer), self._metrics, shared)

    def _metrics(self) -> dict[str, float]:
        return {name: float(one) for name, one in training_loss(logged(self._trainer)).items()}

    def _resume_start(self, *_: Any, **__: Any) -> None:
        trainer, checkpoint = self._trainer, self._saved["checkpoint"]
        trainer._checkpoint_connector._loaded_checkpoint = copy_containers(checkpoint)  # Hooks change what they load.
        trainer.num_sanity_val_steps = 0
        for tracker in _trackers(trainer.fit_loop.epoch_progress)[1:]:
            vars(tracker).update(dict.fromkeys(vars(tracker), checkpoint["epoch"]))
        if not 0 <= trainer.max_steps <= checkpoint["global_step"]:  # Otherwise the loop would not start.
            self._set_counters()

    def _set_counters(self) -> None:
        for index, (fields, name) in enumerate(self._counters):
            fields[name] = self._saved["loop"]["counters"][index]
        for tracker in _trackers(self._loop.batch_progress)[1:]:
            tracker.completed = tracker.processed
        self._loop._batches_that_stepped = self._saved["loop"]["stepped"]

    def _jump(self, fetcher: Any) -> None:
        trainer, module, connector = self._trainer, self._trainer.lightning_module, self._trainer._checkpoint_connector
        self._set_counters()
        checkpoint, loop, self._saved = self._saved["checkpoint"], self._saved["loop"], None
        # Once more, because the hooks of the epoch's start have run a second time.
        connector._loaded_checkpoint = checkpoint
        connector.restore_model()
        connector.restore_callbacks()
        connector.restore_lr_schedulers()
        connector._loaded_checkpoint = {}
        for index, optimizer in enumerate(trainer.optimizers):
            load_optimizer(optimizer, checkpoint["optimizer_states"][index])
        load_outside(trained_outside(module, trainer.optimizers), loop.get("outside", []))
        self._marks.restore_flags(module)
        trainer.should_stop = loop["stop"]
        trainer.fit_loop._last_train_dl_reload_epoch = loop["reloaded"]
        self._restore_metrics(loop)
        self._marks.tell_lost(loop["numbers"], self._numbers())
        self._skip_batches(fetcher)
        self._step = trainer.global_step
        # A save has collectives, and only some survivors may have seen its end.
        self._saves, self._unfinished = trainer.strategy.broadcast(loop["saves"])
        for saver in self._savers:
            if saver.state_key in self._saves:
                saver._last_global_step_saved, state = self._saves[saver.state_key]
                saver.load_state_dict(copy_containers(state))
            # A subclass's hook might need the batch.
            self._lightning.callbacks.ModelCheckpoint.on_train_batch_end(saver, trainer, module, None, None, 0)

    def _skip_batches(self, fetcher: Any) -> None:
        done, loaders = self._loop.batch_progress.current.ready, fetcher.combined_loader.flattened
        if len(loaders) > 1 and any(isinstance(getattr(one, "sampler", None), RandomSampler) for one in loaders):
            log(
                "several loaders shuffle without a DistributedSampler, so the rest of this epoch may have another order"
            )
        indexed = [type(one) for one in loaders] == [DataLoader] and not isinstance(loaders[0].dataset, IterableDataset)
        skipped = done - 1 if indexed else 0
        with self._marks.generators.repeating_pass(skipped):
            iter(fetcher).fetched += skipped
            for _ in range(done - skipped):
                next(fetcher)

    def _restore_metrics(self, loop: dict[str, Any]) -> None:
        """The end of the epoch needs what its earlier steps have logged."""
        trainer, module, results = self._trainer, self._trainer.lightning_module, self._loop._results
        to_device = functools.partial(self._lightning.utilities.move_data_to_device, device=module.device)
        vars(module).update(
            {name: to_device(one) for name, one in loop["outputs"].items() if not vars(module).get(name)}
        )
        trainer._logger_connector._callback_metrics.update(to_device(loop["metrics"]))
        classes = sys.modules[type(results).__module__]
        for key, meta, sync, sums in loop["results"]:
            meta.sync = classes._Sync(fn=trainer.strategy.reduce, **sync)
            results[key] = metric = classes._ResultMetric(meta, not meta.metric_attribute).to(module.device)
            metric._update_count = 1
            if meta.metric_attribute:
                metric.value = metric = module.get_submodule(meta.metric_attribute)
            vars(metric).update(to_device(sums), _update_count=1)


class _Wrapper(functools.partial):  # type: ignore[type-arg]
    def __reduce__(self) -> Any:
        """A copy of a module includes its trainer, and must not include the marks."""
        method = self.args[0]
        return functools.partial, (method.__func__, method.__self__)


def _sums(result: Any) -> dict[str, Any]:
    metric = result if result.is_tensor else result.value
    return {name: one.clone() if torch.is_tensor(one) else copy.copy(one) for name, one in metric.metric_state.items()}


def _sync(meta: Any) -> dict[str, bool]:
    return {"_should": meta.sync.should, "rank_zero_only": meta.sync.rank_zero_only}


def _is_output(value: Any) -> bool:
    """Modules collect the outputs of their steps in lists, for the end of the epoch."""
    if type(value) in (list, tuple, dict):
        return all(map(_is_output, value.values() if type(value) is dict else value))
    return type(value) in (torch.Tensor, int, float, bool, str)
