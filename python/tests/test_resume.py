"""Draws a framework's options and a fault, and compares weights, samples and files with an undisturbed run."""

import os
import random
import shutil
import unittest
from importlib.util import find_spec
from pathlib import Path

from warm_gangs import WarmGangTest

SEEDS = range(int(os.environ.get("FIRST_SEED", 0)), int(os.environ.get("SEEDS", 12)))


class ResumeTest(WarmGangTest):
    def prepare(self):
        from stoker import resume
        from stoker.resume import _training

        _training._POLL_SECONDS = 0  # As with slow steps, so that a save can follow any step.
        if self.protected:
            resume._install()

    def attempts(self, script, protected=True, between=None, **options):
        """Runs one job, with a new attempt after each failure. Returns its batches and results."""
        self.protected, saved, job = protected, "", len(self.processes)
        for name in ("output", "events"):
            shutil.rmtree(self.folder / name, ignore_errors=True)
            (self.folder / name).unlink(missing_ok=True)
        for attempt in range(3):
            self.launch(script, STOKER_JOB_ID=job, STOKER_EPOCH=attempt, STOKER_RESUME_FROM=saved, **options)
            ranks = [self.processes[member][0] for member in self.peers]
            self.until(lambda ranks=ranks: self.failed() or all(one.exitcode == 0 for one in ranks))
            if not self.failed():
                self.assertEqual(list(self.folder.glob("fault-*")), [])
                batches = sorted((one["step"], one["rank"], *one["samples"]) for one in self.events("batch"))
                return batches, {one["rank"]: one["result"] for one in self.events("end")}
            for process in ranks:
                process.terminate()
            for process in ranks:
                process.join(0.2 if self.plain else self.seconds)
                process.kill()
            saved = self.checkpoint(*self.peers) or saved
            if between and attempt == 0:
                between(Path(saved))
        return self.fail(self.read(min(self.peers))[-2000:])

    def continues(self, script, *further):
        for seed in (*SEEDS, *further):
            dice = random.Random(-1000 - seed)
            workers, step, kind = dice.choice([1, 2]), dice.randint(1, 10), dice.choice(["notice", "process", "error"])
            plain = dice.random() < 0.7
            with self.subTest(seed=seed, workers=workers, step=step, kind=kind, plain=plain):
                batches, results = self.attempts(script, False, plain=True, workers=workers, DRAW=seed)
                self.fault(step, workers - 1, kind)
                found, continued = self.attempts(script, plain=plain, workers=workers)
                log = self.read(min(self.peers)).partition("\n")[0]
                if sum(batch[0] == 0 for batch in found) > sum(batch[0] == 0 for batch in batches):
                    # Nothing was saved yet, so a new run began, with folders of its own.
                    results, continued = results[0]["weights"], continued[0]["weights"]
                self.assertEqual(sorted(set(found)), batches, log)
                if kind == "notice":
                    steps = [one["step"] for one in self.events("batch") if one["rank"] == 0]
                    self.assertEqual(steps, sorted(steps), "a finished step was repeated")
                    self.assertTrue(not plain or found == batches, "a batch was repeated")
                self.assertTrue(continued == results, f"{log}\nexpected {results}\nfound {continued}")

    def test_transformers(self):
        self.continues("drawn_trainer")

    def test_lightning(self):
        self.continues("drawn_lightning", 30)  # Its scheduler needs a metric from before the save.

    def test_shards_continue_after_a_preemption(self):
        options = {"plain": True, "VARIANT": "sharded", "DRAW": 2}
        expected = self.attempts("drawn_trainer", False, **options)
        self.assertNotEqual(expected[1][0], expected[1][1], "each rank has its own shard")
        self.fault(4, 1, "notice")
        self.assertEqual(self.attempts("drawn_trainer", **options), expected)

    def test_a_state_that_does_not_load_yields_to_the_older_one(self):
        def damage(folder):
            (file,) = folder.glob("checkpoint-*/optimizer.pt")
            file.write_bytes(b"x" * file.stat().st_size)

        _, results = self.attempts("drawn_trainer", False, plain=True, workers=1, DRAW=0)
        self.fault(9, 0, "notice")
        self.assertEqual(self.attempts("drawn_trainer", between=damage, plain=True, workers=1)[1], results)
        self.assertIn("continues after step 8", self.read(min(self.peers)))

    @unittest.skipUnless(all(map(find_spec, ("tensorboard", "wandb", "mlflow"))), "needs TensorBoard, W&B and MLflow")
    def test_trackers_keep_one_run(self):
        offline = {"WANDB_MODE": "offline", "WANDB_ERROR_REPORTING": "false", "MLFLOW_DISABLE_TELEMETRY": "true"}
        offline["MLFLOW_TRACKING_URI"] = f"file:{self.folder}/output/mlruns"
        for script in ("drawn_trainer", "drawn_lightning"):
            for plain, fault in ((True, "notice"), (False, "process")):
                with self.subTest(script=script, plain=plain):
                    shutil.rmtree(self.folder / "wandb", ignore_errors=True)
                    self.fault(5, 0, fault)
                    self.attempts(script, plain=plain, VARIANT="trackers", DRAW=2, **offline)
                    starts = list(self.folder.glob("wandb/offline-run-*/*.wandb"))
                    self.assertEqual([one.name for one in starts], [starts[0].name] * 2)
                    self.assertEqual(len({one.parent for one in self.folder.glob("output/**/*tfevents*")}), 1)
                    self.assertEqual(len(list(self.folder.glob("output/mlruns/*/*/metrics"))), 1)
