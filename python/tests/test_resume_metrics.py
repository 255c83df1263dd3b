"""What the hooks report of a usual script, which runs as a lone process."""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from importlib.util import find_spec
from pathlib import Path

TESTS = Path(__file__).absolute().parent
WITH_HOOKS = (
    "import runpy, sys, stoker.resume; stoker.resume._install(); "
    "del sys.argv[0]; runpy.run_path(sys.argv[0], run_name='__main__')"
)


@unittest.skipUnless(find_spec("transformers") and find_spec("lightning"), "needs Transformers and Lightning")
class MetricsTest(unittest.TestCase):
    def train(self, script: str, *arguments: str) -> dict[str, dict[int, float]]:
        """Returns the values of each metric by step."""
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "saves").mkdir()
        variables = {"STOKER_NOTIFY": "notify", "STOKER_CHECKPOINT_DIR": "saves", "PYTHONPATH": str(TESTS.parent)}
        command = [sys.executable, "-c", WITH_HOOKS, str(TESTS / "scripts" / script), *arguments]
        ran = subprocess.run(command, cwd=self.folder, env=os.environ | variables, capture_output=True, text=True)
        self.assertEqual(ran.returncode, 0, ran.stderr)
        found: dict[str, dict[int, float]] = {}
        lines = (self.folder / "notify").read_text().splitlines()
        self.assertIn("progress --step 12 --of 12", lines)
        for line in lines:
            if line.startswith("scalar ") and "stoker.protection" not in line:
                _, name, value, _, step = line.split()
                found.setdefault(name, {})[int(step)] = float(value)
        return found

    def test_transformers_reports_all_that_it_logs(self) -> None:
        found = self.train("printing_trainer.py", "bars")
        expected: dict[str, dict[int, float]] = {}
        for logged in json.loads((self.folder / "expected.json").read_text()):
            step = logged.pop("step")
            for name, value in logged.items():
                expected.setdefault(name, {})[step] = value
        self.assertLessEqual({"loss", "eval_loss", "eval_accuracy", "test_loss"}, expected.keys())
        self.assertEqual(found, expected)

    def test_lightning_reports_each_loss_at_its_step(self) -> None:
        found = self.train("printing_lightning.py", "loss")  # The name under which it logs its validation's loss.
        self.assertEqual(found["val_loss"], {4: 109, 8: 105, 12: 101})
        self.assertEqual(found["val/top_1"], {4: 0.5, 8: 0.5, 12: 0.5})
        self.assertEqual(found["test_loss"], {12: 200})
        self.assertEqual(found["loss"], found["train_loss"])
        self.assertEqual(found["loss"], {step: 13 - step for step in (4, 8, 12, *found["loss"])})
