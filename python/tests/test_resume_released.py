"""Resumes states that releases wrote: job 7 was preempted in attempt 1, while it ran the script below."""

import json
import shutil
import sys
from pathlib import Path

from warm_gangs import WarmGangTest

JOB = {"plain": True, "workers": 1, "STOKER_JOB_ID": 7, "DRAW": 2, "WIDTH": 2}


class ReleasedStateTest(WarmGangTest):
    protected = False

    def prepare(self):
        from stoker import resume

        sys.argv[1:] = []  # The command is part of a state's key, and must not name this checkout.
        if self.protected:
            resume._install()

    def run_to_end(self, script, **variables):
        self.launch(script, **JOB, **variables)
        self.exits(min(self.peers), 0)
        (end,) = self.events("end")
        return self.result()[0], end["total"]

    def resumes(self, script, release="0.4.0", run_id=False, reported=True):
        batches, total = self.run_to_end(script)
        (state,) = (Path(__file__).resolve().with_name(f"checkpoints-{release}") / script).iterdir()
        state = shutil.copytree(state, self.folder / state.name)
        index = json.loads((state / "stoker-part-0.json").read_text())
        variables = {"STOKER_EPOCH": 2, "STOKER_RESUME_FROM": state if reported else ""}
        if run_id:
            variables["STOKER_RUN_ID"] = index.get("run_id") or f"{int(index['time'] - 3600) * 1000}.0"
        self.protected = True
        later, found = self.run_to_end(script, **variables)
        self.assertEqual(later, [one for one in batches if one[0] >= index["step"]])
        self.assertAlmostEqual(found, total, places=4)  # The last bits depend on the processor.

    def test_transformers(self):
        self.resumes("drawn_trainer")

    def test_lightning(self):
        self.resumes("drawn_lightning")

    def test_transformers_under_an_upgraded_agent(self):
        self.resumes("drawn_trainer", run_id=True)

    def test_lightning_under_an_upgraded_agent(self):
        self.resumes("drawn_lightning", run_id=True)

    def test_transformers_of_0_5_0(self):
        self.resumes("drawn_trainer", "0.5.0", run_id=True)

    def test_lightning_of_0_5_0(self):
        self.resumes("drawn_lightning", "0.5.0", run_id=True)

    def test_a_state_that_was_not_reported_any_more(self):
        self.resumes("drawn_trainer", run_id=True, reported=False)
