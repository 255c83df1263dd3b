"""Which state `stoker.warm` continues from: the newest of the training, and only one of its own job."""

import json
import os
import shutil
import unittest
from pathlib import Path

from warm_gangs import WarmGangTest

FRAMEWORKS = ("transformers", "lightning")
STEPS = list(range(12))


class CheckpointsTest(WarmGangTest):
    """The framework saves every four steps."""

    def attempt(self, framework, job=1, resumes="", run="1000.0", workers=1, **options):
        self.tearDown()
        (self.folder / "events").unlink(missing_ok=True)
        shutil.rmtree(self.folder / "output", ignore_errors=True)
        names = {"STOKER_JOB_ID": job, "STOKER_RUN_ID": run, "STOKER_EPOCH": len(self.processes) + 1}
        self.launch("head", workers, FRAMEWORK=framework, STOKER_RESUME_FROM=resumes, **names, **options)

    def end(self):
        """Returns the steps and the result of the first rank."""
        for member in self.peers:
            self.exits(member, 0)
        steps = [one["step"] for one in self.events("batch") if one["rank"] == 0]
        return steps, [one["result"] for one in self.events("end") if one["rank"] == 0][-1]

    def saves_after(self, step, framework, **options):
        """Lets the first rank wait in a step, and returns the checkpoint that it saves there."""
        self.fault(step, 0, "wait")
        self.attempt(framework, **options)
        self.until(lambda: (self.folder / "waiting").exists())
        self.write(min(self.peers), "notice", {"action": "checkpoint"})
        self.until(lambda: f"warm-step-{step}" in self.checkpoint(*self.peers))
        return Path(self.checkpoint(*self.peers))

    def runs_until(self, point):
        self.fault(point, 0, "hang")
        (self.folder / "waiting").unlink()
        self.until(lambda: self.events("fault")[-1]["point"] == point)

    def stopped_after(self, step, framework, **options):
        checkpoint = self.saves_after(step, framework, **options)
        self.tearDown()
        (self.folder / "waiting").unlink()
        return checkpoint

    def expected(self, framework, **options):
        self.attempt(framework, 99, plain=True, **options)
        return self.end()[1]

    def test_a_killed_rank_continues_from_the_frameworks_newer_state(self):
        for job, framework in enumerate(FRAMEWORKS):
            expected = self.expected(framework)
            self.saves_after(2, framework, job=job)
            self.fault(9, 0, "process")
            (self.folder / "waiting").unlink()
            self.assertEqual(self.end(), ([*range(9), *range(8, 12)], expected))
            self.assertEqual(list(self.folder.glob("warm-step-*")), [], "a finished training keeps one state")

    def test_the_next_attempt_takes_the_frameworks_newer_state_with_several_workers(self):
        for job, framework in enumerate(FRAMEWORKS):
            older = self.saves_after(2, framework, job=job, workers=2)
            self.runs_until(9)
            self.attempt(framework, job, older, workers=2)
            self.assertEqual(self.end()[0], STEPS[8:])

    def test_the_next_attempt_takes_a_newer_checkpoint_than_the_reported_and_its_head(self):
        for job, framework in enumerate(FRAMEWORKS):
            expected = self.expected(framework)
            self.stopped_after(6, framework, job=job)
            (older,) = self.folder.glob(f"job-{job}-*-step-4")
            self.attempt(framework, job, older)
            self.assertEqual(self.end(), (STEPS[6:], expected))

    def test_a_head_that_differs_between_ranks_is_named(self):
        for job, framework in enumerate(FRAMEWORKS):
            self.attempt(framework, job, workers=2)
            self.end()
            self.assertIn("trains 2 tensors outside the model", self.read(min(self.peers)))

    def test_steps_of_another_training_are_not_compared(self):
        self.attempt("transformers", FIRST=1)
        self.end()
        own = self.stopped_after(6, "transformers", FIRST=0)
        self.attempt("transformers", resumes=own)
        self.assertEqual(self.end()[0], STEPS[6:])

    def test_a_fault_in_the_second_training_does_not_repeat_the_first(self):
        for job, framework in enumerate(FRAMEWORKS):
            expected = self.expected(framework, COUNT=2, STEPS=11)
            own = self.saves_after(10, framework, job=job)
            self.runs_until(5)
            self.attempt(framework, job, own)
            self.assertEqual(self.end(), (STEPS[4:11], expected))

    def test_jobs_that_share_a_folder_keep_their_own_checkpoints(self):
        expected = self.expected("transformers", TARGET=1)
        first = self.stopped_after(2, "transformers", job=1)
        second = self.stopped_after(2, "transformers", job=2, TARGET=5)
        self.assertNotEqual(first, second)
        self.attempt("transformers", 1, first, TARGET=1)
        self.assertEqual(self.end(), (STEPS[2:], expected))

    def is_not_loaded(self, checkpoint, **options):
        self.attempt("transformers", resumes=checkpoint, **options)
        self.assertEqual(self.end()[0], STEPS)
        self.assertIn("is not used: another job or account wrote it", self.read(min(self.peers)))

    def test_a_checkpoint_of_another_job_or_run_is_not_loaded(self):
        checkpoint = self.stopped_after(2, "transformers")
        self.is_not_loaded(checkpoint, job=2)
        self.is_not_loaded(checkpoint, run="1000.3")

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_a_checkpoint_with_a_file_of_another_account_is_not_loaded(self):
        checkpoint = self.stopped_after(2, "transformers")
        os.chown(checkpoint / "state.pt", 65534, 65534)
        self.is_not_loaded(checkpoint)

    def test_a_reported_checkpoint_with_the_index_of_0_4_0_is_loaded(self):
        checkpoint = self.stopped_after(6, "transformers")
        (checkpoint / "warm.json").write_text(json.dumps({"format": 1, "serial": 6, "step": 6, "ranks": 1, "job": "1"}))
        self.attempt("transformers", resumes=checkpoint)
        self.assertEqual(self.end()[0], STEPS[6:])

    def test_a_checkpoint_that_does_not_load_yields_to_the_frameworks_older_state(self):
        checkpoint = self.stopped_after(6, "transformers")
        (checkpoint / "state.pt").write_bytes(b"x" * 100)
        self.attempt("transformers", resumes=checkpoint)
        self.exits(min(self.peers), 75, "did not load")
        self.attempt("transformers", resumes=checkpoint)
        self.assertEqual(self.end()[0], STEPS[4:])
