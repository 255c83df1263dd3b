"""The forked process: runs the script, and writes its last marked state when the supervisor asks.

A thread writes, because the main one may be inside any collective. No communicator is aborted or repaired.
"""

from __future__ import annotations

import contextlib
import ctypes
import faulthandler
import importlib
import json
import os
import signal
import socket
import sys
import threading
import time
import traceback
from functools import partial
from typing import TYPE_CHECKING, Any, NoReturn

from .. import _hang, warm
from .._ranks import log
from ._child import CONTINUE, REFUSE, SAVE
from ._meeting import Plan
from ._script import AfterImport, Script

if TYPE_CHECKING:
    from ._marks import Marks

_PR_SET_PDEATHSIG = 1
_OTHER_RANK = "another rank differs"
_ADAPTERS = {
    "transformers.trainer": "_transformers",
    "lightning.pytorch": "_lightning",
    "pytorch_lightning": "_lightning",
}


class Rank:
    def __init__(
        self, script: Script, plan: Plan, rank: int, index: int, records: dict[str, str], channel: socket.socket
    ) -> None:
        self.plan, self.rank, self.index, self.records = plan, rank, index, records
        self._script, self._channel = script, channel
        self._sending = threading.Lock()
        self._marks: Marks | None = None
        self.refusal = ""

    def run(self) -> None:
        self._detach()
        os.environ.update(MASTER_ADDR=self.plan.master[0], MASTER_PORT=str(self.plan.master[1]))
        # Modes 1 and 2 abort a collective, whose garbage then reaches the optimizer. Mode 3 only ends the process,
        # perhaps before its state is written, but without retries.hangTimeout nothing else would end a hang.
        os.environ["TORCH_NCCL_ASYNC_ERROR_HANDLING"] = "0" if os.environ.get("STOKER_RANK_STATE_DIR") else "3"
        warm._rank = self
        threading.Thread(target=self._obey, daemon=True).start()
        _hang.publish(self.index, partial(_hang.process_groups, self.plan.round[:8]))
        if self.plan.snapshot[0]:
            log(f"rank {self.rank} continues after step {self.plan.snapshot[1]}")
        pid = os.getpid()
        try:
            AfterImport({"torch": self._start} | {name: partial(self._adapt, one) for name, one in _ADAPTERS.items()})
            self._script.run()
        except SystemExit as end:
            # Hydra turns every error into an exit, also that of a collective whose peer has died.
            if end.code and isinstance(end.__context__, RuntimeError) and os.getpid() == pid:
                self._fail(end.code if isinstance(end.code, int) else 1)
            if end.code or os.getpid() != pid:
                raise
        except Exception:
            if os.getpid() != pid:
                raise
            self._fail()
        if self._marks:
            self._marks.finish()
        self.report(done=True)

    def _detach(self) -> None:
        ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)
        os.setsid()
        faulthandler.disable()
        for number in (signal.SIGTERM, signal.SIGABRT, signal.SIGUSR1):
            signal.signal(number, signal.SIG_DFL)
        faulthandler.enable()

    def _start(self, torch: Any) -> None:
        if torch.__version__ < "2.1":
            self.refuse(f"expected PyTorch 2.1 or later, found {torch.__version__}")
            return
        from ._marks import Marks

        self._marks = Marks(self)
        if rendezvous := sys.modules.get("torch.distributed.rendezvous"):
            vars(rendezvous)["_create_c10d_store"] = partial(_create_store, rendezvous._create_c10d_store)

    def _adapt(self, adapter: str, module: Any) -> None:
        if self._marks:
            importlib.import_module(f"{warm.__name__}.{adapter}").install(module, self._marks)

    def mark_state(self, step: int, state: object, models: list[Any]) -> None:
        if self._marks:
            self._marks.mark_state(step, state, models)

    def resume_loop(self) -> Any:
        importlib.import_module("torch")
        return self._marks.resume_loop() if self._marks else None

    def report(self, **fields: object) -> None:
        with self._sending:
            self._channel.sendall(json.dumps(fields).encode() + b"\n")

    def refuse(self, reason: str) -> None:
        if self.refusal in ("", _OTHER_RANK):  # The supervisor may have heard of this rank's difference first.
            self.refusal = reason
            self.report(refusal=reason)
            log(
                f"stoker.warm cannot rescue this training: {reason}. After a fault the job restarts from its checkpoint"
            )

    def _fail(self, code: int = 1) -> NoReturn:
        """The error may only say that another rank has died, so the supervisor decides whether to print it all."""
        text = traceback.format_exc()
        log(f"rank {self.rank} was interrupted: {text.splitlines()[-1][:200]}")
        if self._marks:
            self._marks.abandon()
        self.report(failed=text, code=code)
        while True:
            time.sleep(60)

    def _command(self) -> bytes:
        while (command := self._channel.recv(1)) == REFUSE:
            self.refusal = self.refusal or _OTHER_RANK
        return command

    def _obey(self) -> None:
        try:
            while command := self._command():
                marks = None if self.refusal else self._marks
                with marks.written() if marks else contextlib.nullcontext("it has no state") as problem:
                    if command == SAVE:
                        self.report(paused=problem)
                    if command != SAVE or self._command() != CONTINUE:
                        _exit()
        finally:
            _exit()


def _exit() -> NoReturn:
    for stream in (sys.stdout, sys.stderr):
        with contextlib.suppress(Exception):
            stream.flush()
    os._exit(1)  # With 0, an end that the supervisor has not asked for would count as success.


def _create_store(create: Any, host: str, port: int, rank: int, *arguments: Any, **options: Any) -> Any:
    """PyTorch's client pauses for half a second and more when rank 0 does not listen yet."""
    until = time.monotonic() + 10
    while rank > 0 and time.monotonic() < until:
        with contextlib.suppress(OSError), socket.create_connection((host, port), timeout=1):
            break
        time.sleep(0.01)
    return create(host, port, rank, *arguments, **options)
