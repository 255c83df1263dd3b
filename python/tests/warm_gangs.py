"""Runs the scripts in `scripts/` with and without `stoker.warm`, and replaces the workers that fail."""

import json
import os
import runpy
import shutil
import sys
import unittest
from pathlib import Path

from gangs import GangTest

try:
    import lightning
    import pytorch_lightning  # noqa: F401
    import torch
    from transformers import GPT2LMHeadModel, Seq2SeqTrainer, Trainer  # noqa: F401 (imported once, before the forks)
except ImportError:
    raise unittest.SkipTest("needs PyTorch, Transformers and Lightning") from None

torch.set_num_threads(1)
SCRIPTS = Path(__file__).resolve().with_name("scripts")


class WarmGangTest(GangTest):
    def launch(self, script, workers=2, ranks=1, plain=False, **variables):
        self.script, self.plain = script if isinstance(script, Path) else SCRIPTS / f"with_{script}.py", plain
        self.peers.clear()
        self.fields["minWorkers"] = workers
        sizes = {"STOKER_WORLD_SIZE": workers, "WORLD_SIZE": workers * ranks, "LOCAL_WORLD_SIZE": ranks}
        self.variables |= {name: str(value) for name, value in (sizes | variables).items()}
        self.begin(workers)

    def rank(self, member, index, variables):
        port = str(next(iter(self.peers.values()))["port"])
        os.environ.update(variables, TORCHELASTIC_RUN_ID="1", MASTER_ADDR="127.0.0.1", MASTER_PORT=port)
        os.environ.update(GROUP_RANK=str(self.peers[member]["rank"]), OMP_NUM_THREADS="1")
        os.environ["TORCHINDUCTOR_CACHE_DIR"] = f"{self.folder}/compiled-{member}"
        os.chdir(self.folder)
        for stream in (1, 2):
            os.dup2(os.open(f"{member}.log", os.O_WRONLY | os.O_APPEND | os.O_CREAT), stream)
        sys.argv[1:], sys.path[:0] = [str(self.script)], [str(self.script.parent), str(SCRIPTS)]
        lightning.__version__ = variables.get("VERSION", lightning.__version__)
        lightning.pytorch.__version__ = lightning.__version__
        self.prepare()
        if self.plain:
            runpy.run_path(str(self.script), run_name="__main__")
        else:
            runpy.run_module("stoker.warm", run_name="__main__")

    def prepare(self):
        """Runs in each rank before its script."""

    def fault(self, point, rank, kind):
        (self.folder / f"fault-{point}-{rank}").write_text(kind)

    def events(self, *kinds):
        lines = (self.folder / "events").read_text().split("\n")[:-1] if (self.folder / "events").exists() else []
        return [event for event in map(json.loads, lines) if event["kind"] in kinds]

    def reaches(self, step):
        self.until(lambda: any(event["step"] >= step for event in self.events("batch")))

    def failed(self):
        return [member for member in self.peers if any(one.exitcode for one in self.processes[member])]

    def result(self):
        """Replaces the workers that fail, until all have finished. Returns their samples and results."""
        while True:
            seen, running = len(self.events("batch")), [one for member in self.peers for one in self.processes[member]]
            if all(one.exitcode == 0 for one in running):
                break
            self.until(
                lambda seen=seen, running=running: (
                    self.failed() or len(self.events("batch")) > seen or {one.exitcode for one in running} == {0}
                )
            )
            for member in self.failed():
                self.assertNotIn("restarts from", self.read(member), self.read(member)[-3000:])
                for process in self.processes[member]:
                    process.kill()
                self.start(self.add(self.remove(member), member))
        batches = self.events("batch")
        for rank in {event["rank"] for event in batches}:
            steps = [event["step"] for event in batches if event["rank"] == rank]
            self.assertEqual(steps, sorted(steps), "a finished step was repeated")
        self.assertEqual(list(self.folder.glob("fault-*")), [])
        results = {event["rank"]: event["result"] for event in self.events("end")}
        (self.folder / "events").unlink()
        for name in ("output", "lightning_logs"):
            shutil.rmtree(self.folder / name, ignore_errors=True)
        return sorted({(event["step"], event["rank"], *event["samples"]) for event in batches}), results

    def undisturbed(self, script, **options):
        self.launch(script, plain=True, **options)
        for member in self.peers:
            self.exits(member, 0)
        return self.result()

    def survives(self, script, points, **options):
        expected = self.undisturbed(script, **options)
        for number, point in enumerate(points):
            self.fault(point, number % 2, "process" if number % 3 == 2 else "worker")
        self.launch(script, **options)
        self.assertEqual(self.result(), expected)

    def checkpoint(self, *members, newest=False):
        """Returns the reported one with the highest step, or else the one that was written last."""
        lines = [line for member in members for line in self.read(member, "notify").splitlines()]
        reports = [line.split() for line in reversed(lines) if line.startswith("checkpoint --step")]
        if newest:
            return max((words[-1] for words in reports if os.path.exists(words[-1])), key=os.path.getmtime, default="")
        return max(reports, key=lambda words: int(words[2]), default=[""])[-1]

    def gives_up(self, script, step, text, **variables):
        self.fault(step, 1, "process")
        self.launch(script, EPOCHS=30, **variables)
        self.until(lambda: len(self.failed()) == 2)
        self.assertIn(text, self.read(0) + self.read(1))
        self.assertIn("the job restarts from its checkpoint", self.read(0))
        self.assertRegex(self.checkpoint(0, 1), "^$|/job-0-", "only the framework may have saved")
