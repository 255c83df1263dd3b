"""The state after the last finished step. A lock is held from the start of an update to the next mark."""

from __future__ import annotations

import contextlib
import functools
import os
import threading
import time
import traceback
import weakref
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NoReturn

import torch
from torch.optim.optimizer import register_optimizer_step_pre_hook

from .. import _hang
from .._errors import StokerError
from .._ranks import Progress, log, ranks_of_worker
from .._replicas import CHECK_EVERY_STEPS
from .._rpc import Interrupted, call
from ..resume import _training
from ..resume._protection import Protection
from ._checkpoints import rejection_name
from ._generators import Generators
from ._link import SupervisorLink
from ._meeting import Membership, attempt_key
from ._model import Model, copy_containers, loading_flags
from ._store import Snapshots, deadline

_UPDATE_SECONDS = 30
_GRADIENT_SECONDS = 0.5
_QUERY_SECONDS = 50e-6
_UPDATES_WITHOUT_MARK = 8
_STEP = "the step"


class Marks:
    def __init__(self, link: SupervisorLink) -> None:
        self._link, self._snapshots, self._key = link, Snapshots(), attempt_key()
        self._first = self._serial = link.plan.snapshot[0]
        self._step = _hang.step = link.plan.snapshot[1]
        self._gate, self._turn = threading.Lock(), threading.Lock()
        self.updating = self._halves = self._begun = self._finished = self._resumed = self._computes = False
        self._updates = 0
        self._settled = threading.Event()
        self._settled.set()
        self._optimizers: dict[int, Any] = {}
        self._state: Callable[[], object] | None = None
        self._loaded: dict[str, Any] = {}
        self.model: Model | None = None
        self.generators = Generators(link, self._key)
        self._progress = Progress(*ranks_of_worker())
        self._resuming = contextlib.ExitStack()
        self.round, self._fallback = link.plan.round, Protection.NO_RESCUE
        self.continues = self._first > 0
        self._run: dict[str, Any] = {}
        _training.rescue = self
        register_optimizer_step_pre_hook(self._before_step)
        backward = torch.autograd.backward

        @functools.wraps(backward)
        def before_backward(*arguments: Any, **options: Any) -> Any:
            self._resuming.close()
            self._computes = True
            self._refuse_graph()
            if not link.refusal:
                self._settled.clear()
                self._halves |= self.updating
                self.generators.before_backward(None if self._accumulates() else self._serial + 1)
            return backward(*arguments, **options)

        torch.autograd.backward = before_backward
        self.exclude_wait(torch.nn.parallel.DistributedDataParallel, "_sync_buffers")
        self._wrappers: weakref.WeakSet[Any] = weakref.WeakSet()
        wrap = torch.nn.parallel.DistributedDataParallel.__init__

        @functools.wraps(wrap)
        def wrap_and_note(wrapper: Any, *arguments: Any, **options: Any) -> None:
            wrap(wrapper, *arguments, **options)
            self._wrappers.add(wrapper)

        torch.nn.parallel.DistributedDataParallel.__init__ = wrap_and_note

    def _accumulates(self) -> bool:
        """Under `no_sync`, no other rank can finish the step before this one's next backward pass."""
        return len(self._wrappers) == 1 and not next(iter(self._wrappers)).require_backward_grad_sync

    def exclude_wait(self, owner: Any, name: str) -> None:
        """A collective in the forward pass would make every rank look as slow as the slowest."""
        if not (method := getattr(owner, name, None)):
            return

        @functools.wraps(method)
        def timed(*arguments: Any, **options: Any) -> Any:
            with self.model.waiting() if self.model and not self._link.refusal else contextlib.nullcontext():
                return method(*arguments, **options)

        setattr(owner, name, torch.compiler.disable(timed))

    def protection(self) -> Protection:
        return self._fallback if self._link.refusal else Protection.SURVIVORS

    def rescued_run(self) -> dict[str, Any] | None:
        """Returns the identity of the run if the training that begins now continues from the survivors' state."""
        return dict(self._loaded.get("run", {})) if self._loaded and not self._link.refusal else None

    def reject_if_unloadable(self, error: Exception) -> None:
        if self._serial == self._first > 0 and not self._computes and _training.is_load_error(error):
            traceback.print_exc()
            self.reject("did not load")

    def reject(self, reason: str) -> NoReturn:
        log(f"the state of step {self._step} {reason}; the next attempt takes an older one")
        _training.give_up(rejection_name(self._step, self._link.plan.training))

    def refuse(self, reason: str, fallback: Protection = Protection.NO_RESCUE) -> None:
        self._fallback = fallback
        (fallback if _training.current or fallback is not Protection.NO_RESCUE else Protection.NONE).report()
        self._link.refuse(reason)
        self.generators.end_resume()
        self._state = None
        self._release()

    def _refuse_graph(self) -> None:
        if torch.cuda.is_initialized() and torch.cuda.is_current_stream_capturing():
            self.refuse("the steps of a CUDA graph run without hooks")

    def begin(self, refusal: str, sharded: bool) -> bool:
        """An adapter calls this when a training starts. Returns whether it is to mark that training."""
        if refusal and self._first and not self._begun:
            raise StokerError(f"step {self._step} cannot be resumed: {refusal}")
        if refusal or self._begun:
            fallback = Protection.SHARDED if sharded else Protection.OTHER_LOOP
            self.refuse(refusal or "it is the script's second one", fallback if refusal else Protection.NO_RESCUE)
        self._begun = True
        return not self._link.refusal

    def load(self) -> Any:
        """Returns the state that this round continues from, or None."""
        if self._first and not self._resumed:
            path = str(self._snapshots.path(self._link.plan.snapshot))
            self._loaded = torch.load(path, map_location="cpu", weights_only=False, mmap=True)  # The job wrote it.
            self._resumed = True
            if self._loaded["compiled"]:
                torch.compiler.load_cache_artifacts(self._loaded["compiled"])
        return self._loaded.get("state")

    def resume_loop(self) -> Any:
        if not self._resumed and self.load() is not None:
            self.generators.resume_loop()
            self._resuming.enter_context(loading_flags(self._loaded["flagged"]))
        return self.load()

    def restore_flags(self, module: Any) -> None:
        for index, parameter in enumerate(module.parameters()):
            parameter.requires_grad = self._loaded["flags"][index]
        for index, layer in enumerate(module.modules()):
            vars(layer).update(self._loaded["modes"][index])

    def tell_lost(self, marked: dict[str, float], restored: dict[str, float]) -> None:
        """They are not carried, because they may belong to one rank, or to an open file."""
        lost = [name for name, value in marked.items() if restored.get(name, value) != value]
        if lost and self._loaded["rank"] == self._link.rank:
            log(f"no checkpoint has {', '.join(lost)}, which start anew; add them to a callback's state_dict")

    def watch(self, modules: list[Any]) -> Model:
        if not self.model or self.model.modules != modules:
            self.model = Model(modules)
        return self.model

    def _before_step(self, optimizer: Any, arguments: tuple[Any, ...], options: dict[str, Any]) -> Any:
        """Lightning runs the forward and backward passes inside `step`, as its closure."""
        closure = options.get("closure") or next(iter(arguments[1:2]), None)
        if not callable(closure):
            return self._update(optimizer)

        def closure_then_update() -> Any:
            loss = closure()
            self._update(optimizer)
            return loss

        return arguments[:1], options | {"closure": closure_then_update}

    @torch.compiler.disable  # type: ignore[untyped-decorator, unused-ignore]
    def _update(self, optimizer: Any) -> None:
        self._refuse_graph()
        if self._link.refusal:
            return
        self._optimizers[id(optimizer)] = optimizer
        self._updates += 1
        if self._finished:
            self.refuse("it is the script's second one")
        elif self._updates > _UPDATES_WITHOUT_MARK and not self._begun:
            self.refuse("the script uses neither Trainer nor Lightning, nor calls warm.mark after each optimizer step")
        else:
            self._acquire()

    def _acquire(self) -> None:
        if not self.updating:
            if torch.cuda.is_initialized():
                # Kernels run behind Python: the gradients' all-reduce may still wait for a dead rank.
                # A thread inside `synchronize` could block the CUDA calls of the one that writes the state.
                reached = torch.cuda.current_stream().record_event()
                while not reached.query():
                    time.sleep(_QUERY_SECONDS)
            with self._turn:  # A lock is not fair, and the writing thread must get it after this step.
                self._gate.acquire()
            self.updating = True

    def _release(self) -> None:
        if self.updating:
            self.updating = False
            self._gate.release()

    def mark_state(self, step: int, state: object, modules: list[Any]) -> None:
        if self._serial == self._first > 0 and (not self._resumed or step < self._step):
            self._stop(f"expected step {self._step + 1}, found {step}; the script must continue from warm.resumed")
        if not self._link.refusal:
            tensors: list[Any] = []
            state = copy_containers(state, self.watch(modules).buffer_addresses(), tensors)
            self.mark(step, lambda: state, tensors=tensors)

    def mark(
        self,
        step: int,
        state: Callable[[], object],
        total: int | None = None,
        metrics: Callable[[], dict[str, float]] = dict,
        tensors: list[Any] | None = None,
    ) -> None:
        """`state` is called only if the state is needed, in another thread and before the next update."""
        if self._link.refusal or not self.model:
            return
        self._acquire()
        first = self._serial == self._first
        if first and (refusal := self.model.refusal(self._optimizers.values())):
            return self.refuse(refusal)
        self._serial, self._step, self._state, self._updates = self._serial + 1, step, state, 0
        self.generators.record(self._serial)
        self._run = _training.current.identity() if _training.current else {}
        _hang.step = step
        if seconds := self.model.mark(tensors or []):
            self._progress.add(seconds)
        self._settled.set()
        self._release()
        if first:
            self._loaded = {}
            if self._link.rank == 0:
                self._tell_limits(self.model)
            self._link.report(trained=True, marked=True, training=self._run.get("training", {}).get("key", ""))
            Protection.SURVIVORS.report()
        if first or self._serial % CHECK_EVERY_STEPS == 0:
            self._compare(self.model)
        if self._progress.due() or step == total:
            self._progress.report(step, total, metrics() if self._link.rank == 0 else {})

    def _tell_limits(self, model: Model) -> None:
        if self._halves:
            log("a step has several updates; a fault between them restarts the job from its checkpoint")
        outside = model.outside(self._optimizers.values()) if _training.current else []
        if outside and os.environ.get("WORLD_SIZE", "1") != "1":
            log(
                f"the optimizer trains {len(outside)} tensors outside the model, such as the head of a loss. DDP does"
                " not average their gradients, and a fault resets them to one rank's; move them into the model"
            )

    def _compare(self, model: Model) -> None:
        if os.environ.get("WORLD_SIZE", "1") == "1":
            return
        sums = {_STEP: self._step} | model.checksums(self._optimizers.values())
        fields = {"moment": f"{self._link.plan.round}/{self._serial}", "rank": self._link.rank, "checksums": sums}
        try:
            found = call(Membership().host, deadline(2), "compare", self._key, step=self._step, **fields)
        except Interrupted:
            return
        if found:
            name, reason = found
            if self._serial > 1 or name == _STEP:
                self._stop(reason)
            self.refuse(f"its ranks are no replicas: {reason}")

    def _stop(self, reason: str) -> None:
        self.refuse(reason)
        raise StokerError(reason)

    def abandon(self) -> None:
        """The script has failed. Half an update is the state of no step."""
        self._settled.set()
        if self.updating:
            self._state = None
            self._release()

    def finish(self) -> None:
        """Writes the last state, because the script may now change or free its model, and a rank may still fail."""
        if self.updating:
            self.abandon()
        if self._state and self.model and not self._link.refusal and not self.model.changed():
            if self._serial > self._first + 1:
                self._compare(self.model)
            with self.written():
                self._state = None
        self._finished, self._state, self.model, self._optimizers = True, None, None, {}

    def unwritten(self) -> threading.Lock | contextlib.nullcontext[None]:
        """The state is not being written inside this context."""
        return contextlib.nullcontext() if self.updating else self._gate

    @contextlib.contextmanager
    def written(self) -> Iterator[str]:
        """Writes the snapshot, and holds back the next update meanwhile. Yields why it could not, or an empty text."""
        self._settled.wait(_GRADIENT_SECONDS)  # The failed rank may have finished this step.
        with self._turn:
            held = self._gate.acquire(timeout=_UPDATE_SECONDS)
        try:
            try:
                problem = "" if held else "the script waits between its optimizer's step and the mark"
                if held and self._state:
                    # Otherwise a validation could swap averaged weights in and out again between the two checks.
                    self.generators.may_read.clear()
                    with _hang.phase("save"):
                        self._snapshots.add([self._serial, self._step], self._write, lambda: None)
            except Exception as failed:
                problem = str(failed) or repr(failed)
            if problem:
                log(f"rank {self._link.rank} cannot keep step {self._step}: {problem}")
            self._link.report(records=self.generators.recent())
            yield problem or ("" if self._snapshots.newest()[0] else "no step has finished")
        finally:
            if held:
                self.generators.may_read.set()
                self._gate.release()

    def _write(self, path: Path) -> None:
        state, model = self._state, self.model
        assert state and model
        compiled = None
        with contextlib.suppress(Exception):  # PyTorch before 2.7 has no such cache.
            compiled = torch.compiler.save_cache_artifacts()[0]
        with model.copy_stream():
            if not (name := model.changed()):
                fields = {"state": state(), "compiled": compiled, "rank": self._link.rank, "run": self._run}
                torch.save(fields | model.flags(), path)
            if name := name or model.changed():
                raise StokerError(f"{name} was changed outside an optimizer's step")
