"""What supervisors and their coordinator send each other, as JSON."""

from __future__ import annotations

from dataclasses import dataclass, field
from enum import Enum
from typing import Any


class Outcome(str, Enum):
    """How a rank's script ended in its last round."""

    NONE = ""
    DONE = "done"
    FAILED = "failed"  # It raised an error, or its state did not arrive.
    KILLED = "killed"  # By a signal.
    STOPPED = "stopped"  # By its supervisor.


class Action(str, Enum):
    WAIT = "wait"
    RUN = "run"
    SAVE = "save"  # Write the snapshot as a checkpoint.
    FINISH = "finish"
    EXIT = "exit"  # Only this worker fails, and is replaced.
    FAIL = "fail"  # The attempt ends.


@dataclass
class Entry:
    """A waiting supervisor. Its number is `member * ranks per worker + index in the worker`."""

    process: int
    store: list[Any]  # The fields of the Peer that serves its snapshot and records.
    master_port: int = 0
    view: str = ""
    round: str = ""  # The last one that it ran in, and how its script ended there.
    round_view: str = ""
    outcome: Outcome = Outcome.NONE
    began: int = 0  # The serial of the snapshot that this round began with, and the faults in a row since.
    faults: int = 0
    snapshot: list[int] = field(default_factory=lambda: [0, 0, 0])  # Serial, step and bytes. Serial 0 is none.
    records: list[int] = field(default_factory=list)  # The ranks whose generators it has.
    needs_state: bool = False  # A start from the top of the script would lose work.
    refusal: str = ""
    stopping: bool = False
    saved: int = 0
    training: str = ""  # The key under which the framework saves the training of the snapshot.

    def __post_init__(self) -> None:
        self.outcome = Outcome(self.outcome)


@dataclass
class Plan:
    """What one supervisor does next."""

    action: Action
    reason: str = ""
    round: str = ""
    faults: int = 0
    master: list[Any] = field(default_factory=list)
    snapshot: list[int] = field(default_factory=lambda: [0, 0, 0])
    training: str = ""
    source: list[Any] = field(default_factory=list)
    stores: list[list[Any]] = field(default_factory=list)  # Those to ask for generators.
    backup: list[Any] = field(default_factory=list)  # The store on another node that gets this rank's generators.
    everyone: list[list[Any]] = field(default_factory=list)  # All stores, for the few ranks that may save.

    def __post_init__(self) -> None:
        self.action = Action(self.action)
