"""Marks and resumes the `Trainer` of Transformers. Its own resume would omit an evaluation or save that was due."""

from __future__ import annotations

import copy
import functools
from typing import Any

from torch.utils.data import IterableDataset

from .._errors import StokerError
from .._ranks import log
from .._replicas import load_optimizer
from ..resume._carried import Carried, load_outside, trained_outside
from ._hooks import missing
from ._marks import Marks
from ._model import copy_containers, numbers

_NEEDED = dict.fromkeys(("_init_training_state", "_finalize_training", "_load_rng_state"), "")
_NEEDED |= dict.fromkeys(("_get_grad_norm", "_get_learning_rate", "_inner_training_loop"), "")
_NEEDED["_maybe_log_save_evaluate"] = "tr_loss grad_norm model trial epoch start_time learning_rate"
_NEEDED["_run_epoch"] = (
    "model epoch train_dataloader steps_in_epoch trial ignore_keys_for_eval start_time resume_from_checkpoint"
    " epochs_trained steps_trained_in_current_epoch"
)
_TOTALS = ("_total_loss_scalar", "_globalstep_last_logged", "current_flos")
_OF_PROCESS = ("is_local_process_zero", "is_world_process_zero")


def install(module: Any, marks: Marks) -> None:
    original = module.Trainer.train

    @functools.wraps(original)
    def train(trainer: Any, resume_from_checkpoint: Any = None, *arguments: Any, **options: Any) -> Any:
        if not marks.begin(_refusal(module.Trainer, trainer), trainer.is_deepspeed_enabled or trainer.is_fsdp_enabled):
            return original(trainer, resume_from_checkpoint, *arguments, **options)
        adapter = _Adapter(trainer, marks)
        try:
            return original(trainer, None if adapter.saved else resume_from_checkpoint, *arguments, **options)
        finally:
            adapter.remove()

    module.Trainer.train = train
    marks.exclude_wait(module.Trainer, "_get_num_items_in_batch")


def _refusal(base: Any, trainer: Any) -> str:
    if name := missing(base, _NEEDED):
        return f"the Trainer of this release of Transformers has no {name}"
    if trainer.is_deepspeed_enabled or trainer.is_fsdp_enabled:
        return "with DeepSpeed or FSDP no rank has the whole state"
    if trainer.args.auto_find_batch_size:
        return "auto_find_batch_size starts it several times"
    if any(getattr(type(trainer), name) is not getattr(base, name) for name in ("_inner_training_loop", "_run_epoch")):
        return f"{type(trainer).__name__} has a loop of its own"
    return ""


class _Adapter:
    def __init__(self, trainer: Any, marks: Marks) -> None:
        self._trainer, self._marks, self.saved = trainer, marks, marks.load()
        self._epoch = self._epoch_began = 0
        self._wrapped: list[tuple[Any, str]] = []
        self._wrap(trainer, "_run_epoch", self._run_epoch)
        self._wrap(trainer, "_finalize_training", self._finalize)
        self._wrap(trainer.callback_handler, "on_step_end", self._on_step_end)
        self._logged: dict[str, Any] = {}
        for name in ("grad_norm", "learning_rate"):
            self._wrap(trainer, f"_get_{name}", functools.partial(self._note, name))
        self._reads = True
        self._carried = Carried(trainer)
        # Skipping costs nothing where data has an index.
        self._restarts_stream = trainer.args.ignore_data_skip and isinstance(trainer.train_dataset, IterableDataset)
        if self._restarts_stream and trainer.args.process_index == 0:
            log("a fault would start the stream at its beginning, because ignore_data_skip is set")
        if self.saved:
            trainer.args.eval_on_start = False
            trainer.args.ignore_data_skip = self._restarts_stream
            self._wrap(trainer, "_init_training_state", self._init_state)
            self._wrap(trainer, "_load_rng_state", lambda *_: None if self._reads else marks.generators.restore())

    def _wrap(self, owner: Any, name: str, wrapper: Any) -> None:
        setattr(owner, name, functools.partial(wrapper, getattr(owner, name)))
        self._wrapped.append((owner, name))

    def remove(self) -> None:
        self._marks.generators.end_resume()
        for owner, name in self._wrapped:
            delattr(owner, name)

    def _note(self, name: str, original: Any, *arguments: Any, **options: Any) -> Any:
        self._logged[name] = original(*arguments, **options)
        return self._logged[name]

    def _callbacks(self) -> list[Any]:
        """The Trainer's own resume changes their order."""
        return sorted(self._trainer.callback_handler.callbacks, key=lambda one: type(one).__name__)

    def _stateful(self) -> list[Any]:
        trainer = self._trainer
        parts = [trainer.lr_scheduler, trainer.accelerator.scaler, *self._callbacks()]
        return [part for part in parts if hasattr(part, "load_state_dict")]

    def _exportable(self) -> list[Any]:
        return [one for one in self._callbacks() if hasattr(one, "from_state")]

    def _on_step_end(self, original: Any, *arguments: Any, **options: Any) -> Any:
        control, trainer = original(*arguments, **options), self._trainer
        state, logged = copy.copy(trainer.state), len(trainer.state.log_history)
        tensors = self._marks.watch([trainer.model]).state([trainer.optimizer])
        shared: list[Any] = []
        small = {
            "control": dict(vars(control)),
            "position": (self._epoch, state.global_step - self._epoch_began),
            "parts": copy_containers([part.state_dict() for part in self._stateful()], shared=shared),
            "callbacks": copy_containers([one.state().get("attributes", {}) for one in self._exportable()]),
            "totals": {name: getattr(trainer, name) for name in _TOTALS},
            "logged": dict(self._logged),
            "numbers": numbers([trainer, *self._callbacks()]),
            "loss": trainer._tr_loss.clone(),
            "counters": self._carried.numbers(),
        }

        def whole() -> dict[str, Any]:
            weights, (optimizer,), outside = tensors()
            others = self._carried.modules()
            fields = {name: value for name, value in vars(state).items() if name not in _OF_PROCESS}
            fields["log_history"] = state.log_history[:logged]
            large = {"model": weights, "optimizer": optimizer, "others": others, "outside": outside}
            return small | large | {"trainer": fields}

        def metrics() -> dict[str, float]:
            return {"loss": float(trainer._tr_loss) / max(1, state.global_step - trainer._globalstep_last_logged)}

        self._marks.mark(state.global_step, whole, state.max_steps, metrics, shared)
        return control

    def _init_state(self, original: Any, *arguments: Any, **options: Any) -> tuple[int, int]:
        original(*arguments, **options)
        vars(self._trainer.state).update(self.saved["trainer"])
        epoch, steps = self.saved["position"]
        return epoch, 0 if self._restarts_stream else steps * self._trainer.args.gradient_accumulation_steps

    def _run_epoch(self, original: Any, **options: Any) -> None:
        trainer, self._epoch = self._trainer, options["epoch"]
        skipped = options["steps_trained_in_current_epoch"] if self._epoch == options["epochs_trained"] else 0
        self._epoch_began = trainer.state.global_step - skipped // trainer.args.gradient_accumulation_steps
        if not self.saved:
            self._marks.watch([trainer.model])
            original(**options)
            return
        norm, rate = map(self.saved["logged"].get, ("grad_norm", "learning_rate"))
        self._restore()
        rest = [options[name] for name in ("model", "trial", "epoch", "ignore_keys_for_eval", "start_time")]
        trainer._maybe_log_save_evaluate(trainer._tr_loss, norm, *rest, learning_rate=rate)
        if (
            skipped >= options["steps_in_epoch"]
            or trainer.control.should_epoch_stop
            or trainer.control.should_training_stop
        ):
            trainer.control = trainer.callback_handler.on_epoch_end(trainer.args, trainer.state, trainer.control)
            trainer._maybe_log_save_evaluate(trainer._tr_loss, norm, *rest, learning_rate=rate)
            self._marks.generators.resume_loader(ended=True)
            return
        if self._restarts_stream:
            original(**options)
            return
        if hasattr(options["train_dataloader"], "set_epoch"):
            options["train_dataloader"].set_epoch(self._epoch)  # The loader that skips does not pass it to the sampler.
        dispatched = type(options["train_dataloader"]).__name__ == "DataLoaderDispatcher"
        self._reads = not dispatched or trainer.args.process_index == 0  # That rank reads a stream for all.
        self._marks.generators.resume_loader(ended=False, reads=self._reads)
        original(**options | {"resume_from_checkpoint": "stoker.warm"})

    def _restore(self) -> None:
        trainer, saved, self.saved = self._trainer, self.saved, None
        # A quantized layer saves entries that it does not load.
        if absent := trainer.model.load_state_dict(saved["model"], strict=False).missing_keys:
            raise StokerError(f"the state lacks {absent[0]}")
        self._carried.load(saved.get("counters", {}), saved.get("others", {}))
        load_outside(trained_outside(trainer.model, [trainer.optimizer]), saved.get("outside", []))
        self._marks.restore_flags(trainer.model)
        load_optimizer(trainer.optimizer, saved["optimizer"])
        for index, part in enumerate(self._stateful()):
            part.load_state_dict(saved["parts"][index])
        for index, callback in enumerate(self._exportable()):
            vars(callback).update(saved["callbacks"][index])
        vars(trainer).update(saved["totals"])
        vars(trainer.control).update(saved["control"])
        self._marks.tell_lost(saved["numbers"], numbers([trainer, *self._callbacks()]))
        trainer._tr_loss.copy_(saved["loss"])
        if trainer.args.world_size > 1 and trainer.args.process_index == 0:
            # Reading each rank's sum in every step would make it wait for its GPU.
            log("the losses since the last log line are one rank's: the next line and train_loss may differ a little")
        self._marks.generators.restore()

    def _finalize(self, original: Any, *arguments: Any, **options: Any) -> Any:
        self._marks.finish()
        return original(*arguments, **options)
