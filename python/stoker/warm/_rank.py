"""The forked process: runs the script, and writes its last marked state when the supervisor asks.

A thread writes, because the main one may be inside any collective. No communicator is aborted or repaired.
"""

from __future__ import annotations

import contextlib
import ctypes
import faulthandler
import importlib
import os
import signal
import socket
import sys
import threading
import time
import traceback
from functools import partial
from typing import TYPE_CHECKING, Any, NoReturn

from .. import _hang, resume, warm
from .._imports import AfterImport
from .._ranks import log
from ._child import CONTINUE, SAVE
from ._link import SupervisorLink
from ._script import Script

if TYPE_CHECKING:
    from ._marks import Marks

_PR_SET_PDEATHSIG = 1
_WATCHDOG_MILLIS = 600_000


class Rank:
    def __init__(self, script: Script, link: SupervisorLink, index: int) -> None:
        self._script, self._link, self._index = script, link, index
        self._marks: Marks | None = None

    def run(self) -> None:
        self._detach()
        plan = self._link.plan
        os.environ.update(MASTER_ADDR=plan.master[0], MASTER_PORT=str(plan.master[1]))
        # Modes 1 and 2 abort a collective, whose garbage then reaches the optimizer. Mode 3 only ends the process,
        # perhaps before its state is written, but without retries.hangTimeout nothing else would end a hang.
        os.environ["TORCH_NCCL_ASYNC_ERROR_HANDLING"] = "0" if os.environ.get("STOKER_RANK_STATE_DIR") else "3"
        # After an error, the watchdog waits four times this long before it ends the process.
        os.environ.setdefault("TORCH_NCCL_WAIT_TIMEOUT_DUMP_MILSEC", str(_WATCHDOG_MILLIS // 4))
        # Its monitor thread would still end the process after 8 minutes.
        os.environ.setdefault("TORCH_NCCL_HEARTBEAT_TIMEOUT_SEC", str(_WATCHDOG_MILLIS // 1000 + 60))
        warm._running_rank = self
        threading.Thread(target=self._obey, daemon=True).start()
        _hang.publish(self._index, partial(_hang.process_groups, plan.round[:8]))
        if plan.snapshot[0]:
            log(f"rank {self._link.rank} continues after step {plan.snapshot[1]}")
        pid = os.getpid()
        try:
            resume._install()
            adapters = {name: partial(self._adapt, one) for name, one in resume._ADAPTERS.items()}
            AfterImport({"torch": self._start, **adapters})
            self._script.run()
        except SystemExit as end:
            # Hydra turns every error into an exit, also that of a collective whose peer has died.
            if end.code and isinstance(end.__context__, RuntimeError) and os.getpid() == pid:
                self._fail(end.code if isinstance(end.code, int) else 1)
            if end.code or os.getpid() != pid:
                raise
        except Exception as error:
            if os.getpid() != pid:
                raise
            if self._marks:
                self._marks.reject_if_unloadable(error)
            self._fail()
        if self._marks:
            self._marks.finish()
        self._link.report(done=True)

    def _detach(self) -> None:
        ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)
        os.setsid()
        faulthandler.disable()
        for number in (signal.SIGTERM, signal.SIGABRT, signal.SIGUSR1):
            signal.signal(number, signal.SIG_DFL)
        faulthandler.enable()

    def _start(self, torch: Any) -> None:
        if torch.__version__ < "2.1":
            self._link.refuse(f"expected PyTorch 2.1 or later, found {torch.__version__}")
            return
        from ._marks import Marks  # Only now, because it imports torch.

        self._marks = Marks(self._link)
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

    def _fail(self, code: int = 1) -> NoReturn:
        """The error may only say that another rank has died, so the supervisor decides whether to print it all."""
        text = traceback.format_exc()
        log(f"rank {self._link.rank} was interrupted: {text.splitlines()[-1][:200]}")
        if self._marks:
            self._marks.abandon()
        self._link.report(failed=text, code=code)
        while True:
            time.sleep(60)

    def _obey(self) -> None:
        try:
            while command := self._link.next_command():
                marks = None if self._link.refusal else self._marks
                with marks.written() if marks else contextlib.nullcontext("it has no state") as problem:
                    if command == SAVE:
                        self._link.report(paused=problem)
                    if command != SAVE or self._link.next_command() != CONTINUE:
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
