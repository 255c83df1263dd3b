"""The states between two rounds, of the gang and of one supervisor. Nothing here has I/O or a clock."""

from __future__ import annotations

from enum import Enum, auto

from ._messages import Action, Entry, Outcome, Plan

_MAX_FAULTS = 3


class GangState(Enum):
    FINISHED = auto()  # Every rank's script is done.
    FINISHING = auto()  # Ranks are missing, and no waiting one was interrupted.
    REPLACING = auto()  # The worker that caused the fault must leave first.
    READY = auto()  # The next round can start.
    UNSAVED = auto()  # No round can start, and no checkpoint has the newest snapshot.
    ENDING = auto()  # The attempt has failed or is being stopped, and nothing is left to save.
    WAITING = auto()


class SupervisorState(Enum):
    STARTING = auto()
    SAVING = auto()
    FINISHED = auto()
    REQUEUING = auto()
    FAILED = auto()
    WAITING = auto()


def supervisor_state(entry: Entry, plan: Plan, coordinator_silent: bool) -> SupervisorState:
    """A supervisor follows the plan, unless its job is being stopped and it cannot wait for one."""
    if plan.action is Action.RUN:
        return SupervisorState.STARTING
    stops_alone = entry.stopping and coordinator_silent
    can_save = entry.saved < entry.snapshot[0] and not entry.refusal
    if can_save and (stops_alone or plan.action is Action.SAVE):
        return SupervisorState.SAVING
    if plan.action is Action.FINISH:
        return SupervisorState.FINISHED
    if entry.stopping and (stops_alone or plan.action is Action.FAIL or not entry.round):
        return SupervisorState.REQUEUING
    if plan.action in (Action.EXIT, Action.FAIL):
        return SupervisorState.FAILED
    return SupervisorState.WAITING


class LastRound:
    """What the waiting supervisors' entries say about the last round.

    `complete`: every member's supervisors wait. `whole`: also, no worker is missing. `size` counts the job's ranks,
    `view` identifies today's trainers, and `ended` has, by round, the process that reported its end first.
    """

    def __init__(
        self, entries: list[Entry], *, complete: bool, whole: bool, size: int, view: str, ended: dict[str, int]
    ) -> None:
        self.entries, self.complete = entries, complete
        self._whole, self._view = whole, view
        self._ran = [entry for entry in entries if entry.round]
        same = [entry for entry in self._ran if entry.round_view == view]
        self._unchanged_ranks = same if whole and len(same) == size else []
        self.newest = max(entries, key=lambda entry: entry.snapshot[0])
        self.faults = max((entry.faults for entry in self._ran if entry.began == self.newest.snapshot[0]), default=0)
        self.culprit = _culprit(self._unchanged_ranks, ended)
        self.stopping = any(entry.stopping for entry in entries)
        self._refusal = next((entry.refusal for entry in entries if entry.refusal), "")

    def state(self, failed: bool) -> GangState:
        if self._finished():
            return GangState.FINISHED
        if self._finishing():
            return GangState.FINISHING
        if self._whole and not self.stopping and not failed:
            # A process that was killed gets one more start in its worker.
            must_leave = self.culprit and (self.culprit.outcome is Outcome.FAILED or self.faults)
            return GangState.REPLACING if must_leave else GangState.READY
        if self.unsaved():
            return GangState.UNSAVED
        stopped = self.stopping and (self.complete or self.newest.saved)
        return GangState.ENDING if failed or stopped else GangState.WAITING

    def unsaved(self) -> bool:
        return self.newest.snapshot[0] > max(entry.saved for entry in self.entries) and not self._refusal

    def failure(self) -> str:
        """Returns why the attempt cannot go on, if that is certain."""
        if self._finished() or self._finishing():
            return ""
        if self._refusal or not self.complete:
            return self._refusal
        if not self.newest.snapshot[0]:
            if any(entry.needs_state for entry in self._ran or self.entries[:1]):
                return "no living rank has the training state"
            if self.culprit and self.culprit.outcome is Outcome.FAILED:
                return "the script failed before its first step"
        if self.culprit and self.faults + 1 >= _MAX_FAULTS:
            return f"the script failed {_MAX_FAULTS} times at one step"
        return ""

    def had_fault(self) -> bool:
        faulty = (Outcome.KILLED, Outcome.FAILED)
        return any(entry.outcome in faulty or entry.round_view != self._view for entry in self._ran)

    def _finished(self) -> bool:
        return bool(self._unchanged_ranks) and self._all_done(self._unchanged_ranks)

    def _finishing(self) -> bool:
        return not self._whole and self._all_done(self._ran)

    def _all_done(self, entries: list[Entry]) -> bool:
        return all(entry.outcome is Outcome.DONE and entry.round_view == self._view for entry in entries)


def _culprit(entries: list[Entry], ended: dict[str, int]) -> Entry | None:
    """The other ranks fail too, in their next collective."""
    killed = [entry for entry in entries if entry.outcome is Outcome.KILLED]
    first = [entry for entry in entries if entry.outcome is Outcome.FAILED and ended.get(entry.round) == entry.process]
    return next(iter(killed + first), None)
