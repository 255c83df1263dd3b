"""Saves and resumes the `Trainer` of Transformers 4 and 5, through a callback and `resume_from_checkpoint`."""

from __future__ import annotations

import contextlib
import functools
from collections.abc import Sized
from pathlib import Path
from typing import Any

import torch
from torch.utils.data import IterableDataset
from transformers.trainer_callback import EarlyStoppingCallback, TrainerCallback
from transformers.training_args import TrainingArguments

from .. import _random_states
from . import _metrics, _selection, _trackers, _training
from ._carried import Carried, Unsaved, load_outside, save_outside, trained_outside
from ._fingerprints import attributes, plain
from ._loaders import RepeatableReads
from ._protection import Protection
from ._selection import Description
from ._states import local, portable
from ._training import Training, requeue

_SETTINGS = ("learning_rate", "max_steps", "num_train_epochs", "per_device_train_batch_size", "seed")
_MORE_SETTINGS = ("weight_decay", "warmup_ratio", "lr_scheduler_type", "optim", "max_grad_norm", "adam_beta2")
_LOSSES = ("_total_loss_scalar", "_globalstep_last_logged")
_FOLDERS = ("output_dir", "logging_dir", "run_name")
_RATES = ("train_samples_per_second", "train_steps_per_second")


def install(module: Any) -> None:
    original, log = module.Trainer.train, module.Trainer.log
    # With several ranks on CPUs, the Trainer loads its optimizer to "cpu:0", which PyTorch does not know.
    torch.serialization.register_package(97, lambda _: None, lambda data, to: data if to.startswith("cpu:") else None)

    @functools.wraps(original)
    def train(trainer: Any, resume_from_checkpoint: Any = None, *arguments: Any, **options: Any) -> Any:
        if _training.current or options.get("trial", next(iter(arguments), None)) is not None:
            return original(trainer, resume_from_checkpoint, *arguments, **options)
        training = Training(_describe(trainer))
        callback = StokerCallback(trainer, training)
        try:
            with training.running():
                path = str(training.state.path) if training.state else resume_from_checkpoint
                return original(trainer, path, *arguments, **options)
        finally:
            callback.remove()

    @functools.wraps(log)
    def log_and_report(trainer: Any, logs: dict[str, Any], *arguments: Any, **options: Any) -> None:
        """An evaluation after the training has no callback of Stoker's."""
        log(trainer, logs, *arguments, **options)
        if _selection.begun and not _training.current and trainer.state.global_step and trainer.is_world_process_zero():
            _metrics.report(trainer.state.global_step, trainer.state.max_steps, logs)

    module.Trainer.train, module.Trainer.log = train, log_and_report
    if hasattr(TrainingArguments, "overwrite_output_dir"):
        _accept_own_folder(TrainingArguments)
    if hasattr(module, "skip_first_batches"):
        module.skip_first_batches = functools.partial(_skip_in_same_epoch, module.skip_first_batches)


def _describe(trainer: Any) -> Description:
    model, args = trainer.model, trainer.args
    samples = len(trainer.train_dataset) if isinstance(trainer.train_dataset, Sized) else 0
    basic = [type(model).__name__, samples, *(getattr(args, name) for name in _SETTINGS)]
    more = [str(getattr(args, name, None)) for name in _MORE_SETTINGS]
    rates = attributes(getattr(getattr(model, "config", None), "__dict__", {}), float)
    own = attributes(vars(model), int, float, str) if model is not None else []
    details = [args.warmup_steps, *((name, plain(one)) for name, one in own if name != "training")]
    settings = [type(trainer).__name__, basic, more, rates]
    return Description(model, settings, [args.output_dir], trainer.train_dataset, details, args.world_size, basic)


def _accept_own_folder(arguments: Any) -> None:
    """The example scripts of Transformers 4 refuse a folder that has files, such as their logs, but no checkpoint."""
    original = arguments.__post_init__

    @functools.wraps(original)
    def post_init(args: Any) -> None:
        original(args)
        if _training.began_before() and not any(Path(args.output_dir).glob("checkpoint-*")):
            args.overwrite_output_dir = True

    arguments.__post_init__ = post_init


def _skip_in_same_epoch(skip: Any, loader: Any, *arguments: Any, **options: Any) -> Any:
    """In Transformers 4, the rest of a resumed epoch would have the order of epoch 0."""
    rest = skip(loader, *arguments, **options)
    if hasattr(loader, "iteration") and hasattr(rest, "set_epoch"):
        rest.set_epoch(loader.iteration)
    return rest


class StokerCallback(TrainerCallback):  # type: ignore[misc, unused-ignore]
    def __init__(self, trainer: Any, training: Training) -> None:
        self._trainer, self._training, self._carried = trainer, training, Carried(trainer)
        self._own: dict[str, Any] = {}
        self._order: dict[str, Any] | None = None
        self._replaced: dict[str, Any] = {}
        self._folder: Path | None = None
        self._best: str | None = None
        self._reads = RepeatableReads(())
        self._random: dict[str, Any] = {}
        self._earlier_loss = 0.0
        self._unlogged: Any = None
        self._in_epoch = self._finished = self._has_end = False
        self._evaluates_first = getattr(trainer.args, "eval_on_start", False)
        for name, path in training.run.get("folders", {}).items():
            if name in self._folders():
                setattr(self._folders()[name], name.partition(".")[2], local(path))
        if training.state:
            trainer.args.eval_on_start = False
        trainer.add_callback(self)
        wrappers = {"get_batch_samples": self._batches, "save_model": self._save_model, "_save_checkpoint": self._keep}
        wrappers["_maybe_log_save_evaluate"] = self._add_earlier_loss
        self._wrapped = {name: vars(trainer).get(name) for name in wrappers if hasattr(trainer, name)}
        for name in self._wrapped:
            setattr(trainer, name, functools.partial(wrappers[name], getattr(trainer, name)))

    def remove(self) -> None:
        self._end_request()
        self._trainer.remove_callback(self)
        self._trainer.args.eval_on_start = self._evaluates_first
        for name, of_script in self._wrapped.items():
            vars(self._trainer).pop(name, None)
            if of_script:
                setattr(self._trainer, name, of_script)

    def _callbacks(self) -> list[Any]:
        return list(self._trainer.callback_handler.callbacks)

    def _folders(self) -> dict[str, Any]:
        """Returns who holds each name of the run. Many contain the time of the start."""
        boards = [one for one in self._callbacks() if hasattr(one, "tb_writer")]
        owners = {"args": self._trainer.args} | ({"board": boards[0]} if boards else {})
        return {f"{key}.{name}": one for key, one in owners.items() for name in _FOLDERS if hasattr(one, name)}

    def on_train_begin(self, args: Any, state: Any, control: Any, train_dataloader: Any = None, **_: Any) -> None:
        training = self._training
        names = {name: getattr(owner, name.partition(".")[2]) for name, owner in self._folders().items()}
        training.run["folders"] = training.run.get("folders", {}) | {k: portable(v) for k, v in names.items() if v}
        # Only the first rank logs, and any rank may be the survivor.
        first, training.run["trackers"] = _training.from_first_rank((training.run["folders"], _trackers.open_runs()))
        training.run["folders"] |= {name: path for name, path in first.items() if name != "args.output_dir"}
        self._own = training.begin()
        if self._own:
            self._restore(state, control)
        if self._own or _training.protection() is not Protection.SURVIVORS:
            self._follow(getattr(train_dataloader, "base_dataloader", None))
        owners = [self._trainer, *self._callbacks()] if state.is_world_process_zero else []
        self._unsaved = Unsaved(owners, _has_state, self._carried.names())

    def _follow(self, loader: Any) -> None:
        """Loader processes have generators of their own, and a stateful loader looks into its sampler."""
        if getattr(loader, "batch_sampler", None) is None or loader.num_workers or hasattr(loader, "load_state_dict"):
            return
        if not isinstance(loader.dataset, IterableDataset):
            self._reads = vars(loader)["batch_sampler"] = RepeatableReads(loader.batch_sampler)

    def _restore(self, state: Any, control: Any) -> None:
        own = self._own
        self._carried.load(own["numbers"], own["modules"])
        load_outside(self._outside(), own.get("outside", []))
        # The Trainer sums the losses from 0 after a resume, but divides `train_loss` by all steps.
        vars(self._trainer).update(own.get("losses", {}))
        self._earlier_loss = own.get("unlogged", 0.0)
        self._count_as_logged(self._earlier_loss)
        for callback in filter(_has_state, self._callbacks()):
            if saved := own["callbacks"].get(type(callback).__name__):
                getattr(callback, "load_state_dict", vars(callback).update)(saved.pop(0))
        state.best_model_checkpoint = own["best"] and local(own["best"])
        # The Trainer would run one more step.
        self._finished = control.should_training_stop = own["finished"]
        self._random = own.get("random", {}) if self._finished else {}

    def _is_sharded(self) -> bool:
        return bool(self._trainer.is_fsdp_enabled or self._trainer.is_deepspeed_enabled)

    def _outside(self) -> list[Any]:
        return [] if self._is_sharded() else trained_outside(self._trainer.model, [self._trainer.optimizer])

    def _count_as_logged(self, loss: float) -> None:
        if hasattr(self._trainer, "_total_loss_scalar"):
            self._trainer._total_loss_scalar += loss

    def _add_earlier_loss(self, original: Any, unlogged: Any, *arguments: Any, **options: Any) -> Any:
        """The first log line after a resume covers the steps since the last line, also those before the fault."""
        self._unlogged = unlogged
        if self._earlier_loss:
            unlogged += self._earlier_loss
            self._count_as_logged(-self._earlier_loss)
            self._earlier_loss = 0.0
        return original(unlogged, *arguments, **options)

    def on_epoch_begin(self, args: Any, state: Any, control: Any, train_dataloader: Any = None, **_: Any) -> None:
        self._order, self._in_epoch = None, True
        if self._own and hasattr(train_dataloader, "set_epoch"):
            train_dataloader.set_epoch(int(state.epoch))  # The loader that skips does not pass it to the sampler.

    def _batches(self, original: Any, *arguments: Any, **options: Any) -> Any:
        """Some samplers draw their order from the global generators, at an epoch's first batch."""
        if self._finished:
            return [], None
        replays = False
        if self._order is None:
            if self._own and self._trainer.state.epoch % 1 and not self._trainer.args.ignore_data_skip:
                _random_states.restore(self._own["order"] or {})
                for number, states in self._own.get("read", {}).items():  # Accelerate reads one batch ahead.
                    self._reads.replay, replays = {number: states, number + 1: self._own["random"]}, True
            self._order, self._own = _random_states.capture(), {}
        batches = original(*arguments, **options)
        if replays and not self._reads.replay:  # The Trainer is about to restore the states from before these reads.
            self._random = _random_states.capture()
        self._reads.replay = {}
        return batches

    def on_step_begin(self, args: Any, state: Any, control: Any, **_: Any) -> None:
        self._end_request()
        _random_states.restore(self._random)
        self._random = {}
        if not hasattr(TrainerCallback, "on_pre_optimizer_step"):
            self._training.poll()

    def on_pre_optimizer_step(self, args: Any, state: Any, control: Any, **_: Any) -> None:
        """No collective may come between an update and the mark of `stoker.warm`."""
        self._training.poll()

    def on_step_end(self, args: Any, state: Any, control: Any, **_: Any) -> None:
        self._unsaved.step()
        if state.is_local_process_zero and self._training.progress_is_due():
            self._training.progress(state.global_step, state.max_steps, {})
        self._request(args, state, control)

    def on_epoch_end(self, args: Any, state: Any, control: Any, **_: Any) -> None:
        self._in_epoch = False
        if self._finished:
            control.should_evaluate = control.should_save = False
        self._request(args, state, control)

    def on_evaluate(self, args: Any, state: Any, control: Any, **_: Any) -> None:
        if args.save_strategy != "best":  # There the evaluation decides whether to save.
            self._request(args, state, control)

    def on_train_end(self, args: Any, state: Any, control: Any, **_: Any) -> None:
        _random_states.restore(self._random)  # The script may go on, with another training.
        self._training.finished = self._finished or self._is_complete(state, control)

    def _epoch_end_follows(self, state: Any) -> bool:
        """A resumed Trainer omits the evaluation and save at the end of a finished epoch."""
        return self._in_epoch and state.epoch % 1 == 0

    def _request(self, args: Any, state: Any, control: Any) -> None:
        """The save goes to a folder of its own, so that the script's folder has the files of an undisturbed run."""
        wanted = self._training.wanted and not self._epoch_end_follows(state)
        if control.should_training_stop:  # Otherwise a fault in the rest of the script would repeat the training.
            wanted = not (self._in_epoch or self._finished or self._has_end)
        if wanted and not control.should_save and not control.should_evaluate:
            self._begin_request(args, state)
            control.should_save = True

    def _begin_request(self, args: Any, state: Any) -> None:
        self._folder, self._best = self._training.new_folder(state.global_step), state.best_model_checkpoint
        values = {"output_dir": str(self._folder), "save_only_model": False, "push_to_hub": False}
        self._replaced = {name: getattr(args, name) for name in values}
        vars(args).update(values)

    def _end_request(self) -> None:
        vars(self._trainer.args).update(self._replaced)
        self._replaced, self._folder = {}, None

    def _save(self, original: Any, *arguments: Any, **options: Any) -> Any:
        with self._training.requested_save() if self._folder else contextlib.nullcontext():
            return original(*arguments, **options)

    def _keep(self, original: Any, *arguments: Any, **options: Any) -> None:
        """`save_total_limit` deletes a save at once if an earlier training has left a higher step in the folder."""
        self._save(original, *arguments, **options)
        args, state = self._trainer.args, self._trainer.state
        if args.save_total_limit and not args.save_only_model and not self._folder:
            index = Path(args.output_dir, f"checkpoint-{state.global_step}", "trainer_state.json")
            if _training.from_first_rank(not index.exists()):
                self._begin_request(args, state)
                self._save(original, *arguments, **options)

    def _save_model(self, original: Any, *arguments: Any, **options: Any) -> Any:
        """A checkpoint begins with this call. An error must end here, because the ranks may meet just after it."""
        if options.get("_internal_call") and arguments and Path(arguments[0]).name.startswith("checkpoint-"):
            _training.before_save(Path(arguments[0]))
        return self._save(original, *arguments, **options)

    def on_save(self, args: Any, state: Any, control: Any, **_: Any) -> None:
        training, save = self._training, Path(args.output_dir, f"checkpoint-{state.global_step}")
        if args.save_only_model:
            return
        folder = self._folder or training.new_folder(state.global_step)
        self._end_request()
        if state.best_model_checkpoint and folder in Path(state.best_model_checkpoint).parents:
            state.best_model_checkpoint = self._best
        best = state.best_model_checkpoint
        own = self._extras() | {"best": best and portable(best), "finished": self._is_complete(state, control)}
        own |= {"read": self._reads.last_read, "random": _random_states.capture()}
        training.finished = own["finished"]
        training.commit(state.global_step, folder, save, own, [best] if best else [])
        self._has_end = control.should_training_stop
        if training.stopping and self._epoch_end_follows(state):
            training.wanted = True
        elif training.stopping and not control.should_training_stop:
            for board in self._folders().values():
                if getattr(board, "tb_writer", None):
                    board.tb_writer.flush()
            requeue()

    def _is_complete(self, state: Any, control: Any) -> bool:
        """A script may also stop before a time limit, or on a signal, and expect its next start to go on."""
        stoppers = [one for one in self._callbacks() if isinstance(one, EarlyStoppingCallback)]
        early = any(one.early_stopping_patience_counter >= one.early_stopping_patience for one in stoppers)
        return bool(control.should_training_stop and (early or state.global_step >= state.max_steps))

    def _extras(self) -> dict[str, Any]:
        callbacks: dict[str, list[Any]] = {}
        for one in filter(_has_state, self._callbacks()):
            saved = one.state_dict() if hasattr(one, "load_state_dict") else one.state().get("attributes", {})
            callbacks.setdefault(type(one).__name__, []).append(saved)
        # The state of a sharded module needs collectives, and ranks may disagree on whether it changed.
        if sharded := self._is_sharded():
            self._unsaved.tell([*self._carried.changed_modules(), *self._carried.modules_around_model()])
        modules = {} if sharded else self._carried.modules()
        extras: dict[str, Any] = {"order": self._order, "callbacks": callbacks}
        extras |= {"numbers": self._carried.numbers(), "modules": modules}
        losses = {name: one for name, one in vars(self._trainer).items() if name in _LOSSES}
        extras["unlogged"] = 0.0 if self._unlogged is None else float(self._unlogged)
        return extras | {"losses": losses, "outside": save_outside(self._outside())}

    def on_log(self, args: Any, state: Any, control: Any, logs: Any = None, **_: Any) -> None:
        if (logs or {}).get("train_runtime") and self._training.earlier_seconds:
            part = logs["train_runtime"] / (logs["train_runtime"] + self._training.earlier_seconds)
            rates = {name: round(logs[name] * part, 3) for name in _RATES if name in logs}
            for record in (logs, *state.log_history[-1:]):
                record.update(rates, train_runtime=round(record["train_runtime"] / part, 4))
        if logs and state.is_world_process_zero:
            # `train_loss` is the mean of all steps, so it stands in only for a loss that was never logged.
            mean = "train_loss" in logs and not any("loss" in one for one in state.log_history)
            loss = _metrics.training_loss(logs) if mean else {}
            self._training.progress(state.global_step, state.max_steps, logs | loss)


def _has_state(callback: Any) -> bool:
    return hasattr(callback, "from_state") or hasattr(callback, "load_state_dict")
