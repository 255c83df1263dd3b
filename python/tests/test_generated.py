"""Kills generated scripts at random steps, and compares their trainings with an undisturbed run without Stoker."""

import os
import random
import shutil
from collections import Counter

from script_generator import Script
from warm_gangs import WarmGangTest

SEEDS = range(int(os.environ.get("FIRST_SEED", 0)), int(os.environ.get("SEEDS", 24)))
MAX_ATTEMPTS = 8
TWO_TRAININGS = """import contextlib, probe, torch
from trainings import *

probe.seed(0)
with contextlib.suppress(Pruned):
    train("first", {model}(), rows(), "output/first", 6, 0, pruned_at={pruned_at})
probe.reach("between")
torch.distributed.barrier()
probe.seed(1)
train("second", {model}(), rows(), "output/second", 6, 0)
"""


def repeated(events):
    """Returns the trainings that repeated a step from before their last save, or any step after their end."""
    found, saves, safe = set(), {}, Counter()
    for event in events:
        name = event.get("name")
        if event["kind"] == "begin":
            saves[name] = event["saves"]
        elif event["kind"] == "result" and event["finished"]:
            safe[name] = float("inf")
        elif event["kind"] == "batch" and event["step"] < safe[name]:
            found.add(name)
        elif event["kind"] == "batch" and saves[name]:
            safe[name] = event["step"] - event["step"] % saves[name]
    return sorted(found)


def differing(results, expected, log):
    def equal(one, other):
        tolerance = 0.1 if "train_loss may differ a little" in log else 1e-4
        return one["weights"] == other["weights"] and abs(one["loss"] - other["loss"]) < tolerance

    pairs = [(one, expected[one["name"], one["rank"]]) for one in results]
    return [pair for pair in pairs if not equal(*pair)]


class GeneratedTest(WarmGangTest):
    def prepare(self):
        from stoker import resume
        from stoker.resume import _training

        _training._POLL_SECONDS = 0  # As with slow steps, so that a save can follow any step.
        if self.variables["STOKER_EPOCH"] != "0":
            resume._install()

    def attempt(self, number, **options):
        """Returns whether it completed."""
        self.launch(self.folder / "train.py", STOKER_EPOCH=number, **options)
        ranks = [self.processes[member][0] for member in self.peers]
        self.until(lambda: self.failed() or all(one.exitcode == 0 for one in ranks))
        completed = not self.failed()
        for process in ranks:
            process.join(0.2)
            process.terminate()
            process.join(0.2 if self.plain else self.seconds)
            process.kill()
        return completed

    def undisturbed_results(self, workers):
        self.assertTrue(self.attempt(0, workers=workers, plain=True), self.read(0)[-2000:])
        results = {(one["name"], one["rank"]): one for one in self.events("result")}
        shutil.rmtree(self.folder / "output", ignore_errors=True)
        for file in (self.folder / "events", *self.folder.glob("done-*")):
            file.unlink()
        return results

    def compare(self, seed):
        """Returns the wrong results, the trainings that lost too many steps, and Stoker's lines of the log."""
        script, dice, saved = Script(seed), random.Random(-1 - seed), ""
        (self.folder / "train.py").write_text(script.text)
        workers, plain = dice.choice([1, 1, 1, 2]), dice.random() < 0.75
        expected = self.undisturbed_results(workers)
        for start in range(1, dice.randint(2, 4)):
            kind = dice.choice(["process", "process", "notice"])
            self.fault(f"{start}.{dice.randrange(-(-script.steps // start))}", workers - 1, kind)
        for number in range(1, MAX_ATTEMPTS + 1):
            names = {"STOKER_JOB_ID": 1, "STOKER_RUN_ID": "1000.0", "STOKER_RESUME_FROM": saved}
            if completed := self.attempt(number, workers=workers, plain=plain, **names):
                break
            saved = self.checkpoint(*self.peers, newest=True) or saved
        log = "".join(map(self.read, range(len(self.processes))))
        self.assertTrue(completed and self.events("fault"), script.text + log[-3000:])
        own = [line for line in log.splitlines() if line.startswith("pid ")]
        story = "\n".join([f"seed {seed}, {workers} workers, warm: {not plain}", script.text, *own])
        events = [one for one in self.events("begin", "batch", "result") if one["rank"] == 0]
        return differing(self.events("result"), expected, log), repeated(events), story

    def test_a_rescue_after_the_last_step_leaves_the_next_training_as_it_was(self):
        for model, pruned_at in (("Net", None), ("Net", 4), ("Module", None), ("Module", 4)):
            with self.subTest(model=model, pruned_at=pruned_at):
                self.tearDown()
                self.doCleanups()
                self.setUp()
                (self.folder / "train.py").write_text(TWO_TRAININGS.format(model=model, pruned_at=pruned_at))
                expected = self.undisturbed_results(2)
                self.fault("between", 1, "process")
                self.assertTrue(self.attempt(1, workers=2, plain=False, STOKER_JOB_ID=1), self.read(0)[-2000:])
                self.assertIn(f"rank 0 continues after step {pruned_at or 6}", self.read(2))
                results = self.events("result")
                self.assertEqual(sum(one["name"] == "second" for one in results), 2)
                self.assertEqual(differing(results, expected, self.read(2)), [])

    def test_scripts(self):
        counts = Counter()
        for seed in SEEDS:
            with self.subTest(seed=seed):
                self.tearDown()
                self.doCleanups()
                self.setUp()
                wrong, lost, story = self.compare(seed)
                counts.update(scripts=1, wrong=int(bool(wrong)), lost=int(bool(lost)))
                if lost:
                    print(f"{lost} lost more than the steps since their last save:\n{story}\n", flush=True)
                self.assertFalse(wrong, story)
                self.assertTrue(not lost or "starts anew" in story, f"{lost} lost steps in silence")
        print(f"{counts['scripts']} scripts: {counts['wrong']} with a wrong result, {counts['lost']} lost saved steps")
        self.assertLessEqual(counts["lost"], -(-len(SEEDS) // 10))
