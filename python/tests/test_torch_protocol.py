"""The protocol of `stoker.torch` in large gangs, and beside release 0.2.0."""

from __future__ import annotations

import importlib
import math
import subprocess
import sys
from pathlib import Path
from unittest import mock

from gangs import FREEZE, KILL
from loops import LoopTest, mean_loss, network, share, torch, weights
from stand_ins import regroup
from stoker import _collectives


class ProtocolTest(LoopTest):
    def loop(self) -> list[float]:
        model = network()
        optimizer = torch.optim.Adam(model.parameters(), 0.01)
        training = importlib.import_module("stoker.torch").Training(model, optimizer)
        for step in training.steps(12):
            self.reach(step)
            optimizer.zero_grad()
            batch = share(training)
            if training.backward(mean_loss(model, batch) * len(batch) * training.world_size / 24):
                optimizer.step()
        return weights(model)

    def test_a_tree_of_groups(self) -> None:
        with mock.patch.object(_collectives, "MESH_RANKS", 2):
            found = self.train(self.loop, 7, {2: (4, KILL), 5: (0, FREEZE), 8: (3, KILL)}, least=5)
        self.close_to(found, self.train(self.loop, 1))

    def test_the_bytes_of_regrouping_grow_no_faster_than_n_log_n(self) -> None:
        small, large = self.train(lambda: [regroup(size)[0] / size / math.log(size) for size in (64, 1024)], 1)
        self.assertLess(large, small)

    def test_workers_of_0_2_0_replace_and_are_replaced(self) -> None:
        old = self.folder / "old.zip"
        command = ["git", "archive", "-o", str(old), "fa66967b:python"]
        if subprocess.run(command, cwd=Path(__file__).parents[2], capture_output=True).returncode:
            self.skipTest("needs the repository's history")

        def script() -> list[float]:
            if self.member in (0, 3):
                for name in [name for name in sys.modules if name.split(".")[0] == "stoker"]:
                    del sys.modules[name]
                sys.path.insert(0, str(old))
            return self.loop()

        found = self.train(script, 2, {2: (1, KILL), 4: (0, KILL), 6: (1, FREEZE), 8: (0, KILL)})
        self.assertEqual([self.read(member).count("0.2.0") > 0 for member in (1, 2, 4, 5)], [True, True, True, False])
        self.assertEqual(found, self.train(self.loop, 2))
