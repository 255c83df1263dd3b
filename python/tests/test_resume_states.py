"""Whose states a training loads, what they carry, and how many stay."""

import os
import shutil
import unittest
from pathlib import Path

from warm_gangs import WarmGangTest

FRAMEWORKS = ("transformers", "lightning")


class StatesTest(WarmGangTest):
    def prepare(self):
        from stoker import resume

        if self.protected:
            resume._install()

    def attempt(self, framework, job=1, run="1000.0", protected=True, **options):
        """Runs one attempt, and returns its exit code, steps and result."""
        self.protected, saved = protected, self.checkpoint(*self.peers) if options.pop("resumes", False) else ""
        (self.folder / "events").unlink(missing_ok=True)
        names = {"STOKER_JOB_ID": job, "STOKER_RUN_ID": run, "STOKER_EPOCH": len(self.processes) + 1}
        self.launch("head", 1, plain=True, FRAMEWORK=framework, STOKER_RESUME_FROM=saved, **names, **options)
        (process,) = self.processes[-1]
        self.until(lambda: process.exitcode is not None)
        steps = [one["step"] for one in self.events("batch")]
        return process.exitcode, steps, [one["result"] for one in self.events("end")]

    def killed_after_step_8(self, framework, **options):
        self.fault(10, 0, "process")
        self.assertLess(self.attempt(framework, **options)[0], 0)
        shutil.rmtree(self.folder / "output")

    def test_a_head_outside_the_model_and_the_sums_of_the_loss_are_carried(self):
        for job, framework in enumerate(FRAMEWORKS):
            expected = self.attempt(framework, job, protected=False)[2]
            self.killed_after_step_8(framework, job=job)
            self.assertEqual(self.attempt(framework, job, resumes=True), (0, [8, 9, 10, 11], expected))
            self.assertEqual(self.attempt(framework, job, resumes=True), (0, [], expected), "after the end")

    def test_a_job_that_starts_over_trains_and_so_does_its_namesake_of_another_cluster(self):
        for job, framework in enumerate(FRAMEWORKS):
            self.attempt(framework, job)
            for run in ("1000.7", "2000.0"):
                self.assertEqual(self.attempt(framework, job, run)[1], list(range(12)), run)
            self.assertEqual(self.attempt(framework, job)[1], [], "the first run's state is still there")

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_a_file_of_another_account_is_not_loaded(self):
        for job, name in enumerate(("stoker-rank-0.pt", "checkpoint-8/optimizer.pt", "stoker-part-0.json", ".")):
            self.killed_after_step_8("transformers", job=job)
            os.chown(Path(self.checkpoint(*self.peers), name), 65534, 65534)
            self.assertEqual(self.attempt("transformers", job, resumes=True)[:2], (0, list(range(4, 12))), name)

    def test_a_finished_training_keeps_one_state(self):
        for job, framework in enumerate(FRAMEWORKS):
            self.attempt(framework, job, COUNT=3)
            self.assertEqual(len(list(self.folder.glob(f"job-{job}-*"))), 3)

    def test_states_that_never_load_cost_a_retry_after_three_attempts(self):
        codes = []
        for _ in range(4):
            self.killed_after_step_8("transformers")
            for file in self.folder.glob("job-1-*/checkpoint-8/optimizer.pt"):
                file.write_bytes(b"x" * file.stat().st_size)
            codes.append(self.attempt("transformers", resumes=True)[0])
        self.assertEqual(codes, [75, 75, 75, 1])
