"""Draws a framework's options and a fault, and compares weights, samples and files with an undisturbed run."""

import os
import random
import resource
import shutil
import signal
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
        self.patch()
        if self.protected:
            resume._install()

    def patch(self):
        """Changes a framework in each rank."""

    def attempts(self, script, protected=True, between=None, clean=True, **options):
        """Runs one job, with a new attempt after each failure. Returns its batches and results."""
        self.protected, saved, job = protected, "", len(self.processes)
        for name in ("output", "events") if clean else ("events",):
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

    @unittest.skipUnless(find_spec("deepspeed"), "needs DeepSpeed")
    def test_deepspeed(self):
        for stage, draw, fault in ((2, 2, "notice"), (3, 2, "notice"), (2, 13, "process"), (3, 13, "process")):
            with self.subTest(stage=stage, fault=fault):
                options = {"plain": True, "VARIANT": f"zero{stage}", "DRAW": draw}
                batches, results = self.attempts("drawn_trainer", False, **options)
                self.assertEqual(results[0] == results[1], stage == 2, "only stage 3 shards the weights")
                self.fault(9, 1, fault)
                found, continued = self.attempts("drawn_trainer", **options)
                self.assertEqual((sorted(set(found)), continued), (batches, results))
                self.assertRegex(self.read(min(self.peers)), r"continues after step (8|9|10)\b")

    @unittest.skipUnless(find_spec("optuna"), "needs Optuna")
    def test_optuna(self):
        options = {"plain": True, "workers": 1}
        expected = self.attempts("optuna", False, **options)
        self.assertEqual(len(set(expected[1][0]["losses"])), 3)
        self.fault(6, 0, "notice")
        self.assertEqual(self.attempts("optuna", **options), expected)
        # An unseeded sampler draws other values in the next attempt.
        _, results = self.attempts("optuna", False, SAMPLER=1, **options)
        self.fault(6, 0, "notice")
        self.assertEqual(self.attempts("optuna", SAMPLER="", **options)[1], results)
        self.assertIn("starts anew", self.read(min(self.peers)))

    def test_a_state_that_does_not_load_yields_to_the_older_one(self):
        def damage(folder):
            (file,) = folder.glob("checkpoint-*/optimizer.pt")
            file.write_bytes(b"x" * file.stat().st_size)

        _, results = self.attempts("drawn_trainer", False, plain=True, workers=1, DRAW=13)
        self.fault(9, 0, "notice")
        self.assertEqual(self.attempts("drawn_trainer", between=damage, plain=True, workers=1)[1], results)
        self.assertIn("continues after step 8", self.read(min(self.peers)))

    def test_a_damaged_state_of_lightning_yields_too(self):
        def damage(folder):
            (file,) = folder.glob("*.ckpt")
            file.write_bytes(b"x" * file.stat().st_size)

        _, results = self.attempts("drawn_lightning", False, plain=True, workers=1, DRAW=9)
        self.fault(9, 0, "notice")
        found = self.attempts("drawn_lightning", between=damage, plain=True, workers=1)[1]
        self.assertEqual(found[0]["weights"], results[0]["weights"])
        self.assertRegex(self.read(min(self.peers)), "(?s)is not used: it did not load.*continues after step")

    def test_data_that_does_not_load_costs_no_state(self):
        options = {"plain": True, "workers": 1, "DRAW": 0}
        expected = self.attempts("drawn_lightning", False, **options)
        self.fault(3, 0, "notice")
        found = self.attempts("drawn_lightning", between=lambda _: self.fault("data", 0, "error"), **options)
        self.assertEqual(found, expected)

    def repeats_no_finished_training(self, script):
        for saves, draw in (("no", 0), ("steps", 1)):
            with self.subTest(saves=saves):
                options = {"plain": True, "workers": 1, "VARIANT": "twice", "SAVES": saves, "DRAW": draw}
                expected = self.attempts(script, False, **options)
                self.fault(11, 0, "notice")
                self.fault("end", 0, "error")
                self.assertEqual(self.attempts(script, **options), expected)

    def test_two_trainings_of_transformers(self):
        self.repeats_no_finished_training("drawn_trainer")

    def test_two_trainings_of_lightning(self):
        self.repeats_no_finished_training("drawn_lightning")

    def test_a_training_that_its_script_has_stopped_is_not_taken_for_finished(self):
        for script in ("drawn_trainer", "drawn_lightning"):
            (self.folder / "pause-3").touch()
            batches, _ = self.attempts(script, plain=True, workers=1, DRAW=2)
            self.assertFalse((self.folder / "pause-3").exists())
            self.assertEqual({batch[0] for batch in batches}, set(range(12)))

    def test_a_new_job_in_the_same_folder_starts_anew(self):
        for script in ("drawn_trainer", "drawn_lightning"):
            options = {"plain": True, "workers": 1, "VARIANT": "twice", "SAVES": "steps", "DRAW": 0}
            batches, _ = self.attempts(script, **options)
            self.assertEqual(self.attempts(script, clean=False, **options)[0], batches)

    def test_a_requested_save_that_fails_ends_no_training(self):
        def patch():
            signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
            if os.environ["RANK"] == "0":
                resource.setrlimit(resource.RLIMIT_FSIZE, (200_000, 200_000))

        self.patch = patch
        for script in ("drawn_trainer", "drawn_lightning"):
            self.attempts(script, plain=True, VARIANT="twice", SAVES="no", DRAW=0, WIDTH=256)
            self.assertIn("cannot keep step", self.read(min(self.peers)))
            self.assertIn("checkpoint refused", self.read(min(self.peers), "notify"))
            self.assertEqual(list(self.folder.glob("job-*")), [])

    def test_a_logger_with_other_private_fields_is_told_and_the_training_continues(self):
        def patch():
            from lightning.pytorch.loggers import CSVLogger

            set_up = CSVLogger.__init__

            def set_up_without_name(logger, *arguments, **options):
                set_up(logger, *arguments, **options)
                del logger._name

            CSVLogger.__init__, CSVLogger.name = set_up_without_name, "logs"

        self.patch = patch
        batches, results = self.attempts("drawn_lightning", False, plain=True, workers=1, DRAW=0)
        self.fault(3, 0, "notice")
        found, continued = self.attempts("drawn_lightning", plain=True, workers=1)
        self.assertEqual((found, continued[0]["weights"]), (batches, results[0]["weights"]))
        self.assertIn("CSVLogger may start a new log", self.read(min(self.peers)))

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
