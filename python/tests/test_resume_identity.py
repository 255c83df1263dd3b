"""What tells trainings apart, and what must not."""

import json
import os
import subprocess
import sys
import tempfile
import time
import unittest
from importlib.util import find_spec
from pathlib import Path
from unittest import mock

import warm_gangs  # noqa: F401 (skips without the frameworks)

# isort: split
import torch
from stoker.resume import _caller, _selection, _states
from stoker.resume._fingerprints import Data, place
from stoker.resume._identity import Record
from torch.utils.data import DataLoader, Subset, TensorDataset, random_split


class Rows(torch.utils.data.Dataset):
    def __init__(self, rows, rank=0):
        self.rows, self.rank = rows, rank

    def __getitem__(self, index):
        raise AssertionError("reading a sample could change the script's state")


class FingerprintTest(unittest.TestCase):
    def test_names_of_one_start_are_the_same_place(self):
        for first, second in [
            ("runs/2031-05-01_10-11-12", "runs/2031-05-02_09-00-59"),
            ("runs/May01_10-11-12", "runs/Jun02_09-00-59"),
            ("out/1935000000.25", "out/1935000977.5"),
            ("/scratch/tmpab_d3fgh/model", "/scratch/tmpzzzzzzzz/model"),
            ("out/0b5c9f3e-51a2-4c7d-9e0f-aa11bb22cc33", "out/7d7d7d7d-0000-4111-8222-123456789abc"),
            ("logs/version_0", "logs/version_12"),
            ("out", os.path.abspath("out")),
        ]:
            self.assertEqual(place(first), place(second))

    def test_folds_and_settings_are_other_places(self):
        names = ["out/fold-0", "out/fold-1", "out/lr0.0001", "out/lr0.0002", "out/base", "out/ablation", "out"]
        self.assertEqual(len(set(map(place, names))), len(names))

    def test_other_data_differs(self):
        base = TensorDataset(torch.arange(400.0).reshape(100, 4))
        kinds = [base, TensorDataset(-base.tensors[0]), Subset(base, range(50)), Subset(base, range(50, 100))]
        kinds += [Rows([1, 2]), Rows([1, 3]), Rows(["a/x.png"]), Rows(["b/x.png"]), [{"y": 1.0}], [{"y": 2.0}]]
        self.assertEqual(len({repr(Data(DataLoader(one)).content) for one in kinds}), len(kinds))

    def test_rank_batch_size_and_an_unseeded_split_leave_the_content(self):
        self.assertEqual(Data(DataLoader(Rows([1], 0), 2)).content, Data(DataLoader(Rows([1], 3), 8)).content)
        first, second = (Data(random_split(Rows(range(99)).rows, [90, 9])[0]) for _ in range(2))
        self.assertEqual(first.content, second.content)
        self.assertNotEqual(first.order, second.order)

    @unittest.skipUnless(find_spec("datasets"), "needs Hugging Face's datasets")
    def test_tables(self):
        import datasets

        def made():
            table = datasets.Dataset.from_dict({"text": [f"row {number}" for number in range(40)]})
            other = table.map(lambda row: {"text": row["text"] + "!"})
            return [table, other, table.select(range(0, 40, 2)), table.select(range(1, 40, 2)), other.to_pandas()]

        contents = [repr(Data(one).content) for one in made()]
        self.assertEqual(len(set(contents)), 5)
        self.assertEqual([repr(Data(one).content) for one in made()], contents)


class SelectionTest(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        self.addCleanup(_selection.begun.clear)
        self.enterContext(mock.patch.dict(os.environ, STOKER_CHECKPOINT_DIR=self.folder, STOKER_TMPDIR=self.folder))
        # With these, a script that uses `map` would need no other feature.
        self.without_arguments = mock.patch.object(_caller, "_arguments", lambda _: [])
        self.without_arguments.start()
        self.addCleanup(self.without_arguments.stop)
        self.restart()

    def restart(self):
        os.environ["STOKER_EPOCH"] = str(int(os.environ.get("STOKER_EPOCH", 0)) + 1)
        _selection.begun.clear()

    def train(self, folder="out", data=(), width=2, finished=True, ranks=1, details=()):
        """Returns the key that the training gets. Its first weights are never seeded."""
        description = _selection.Description(torch.nn.Linear(2, width), [], [folder], data, details, ranks, [])
        self.selection = _selection.Selection(description, None)
        self.selection.continue_recorded()
        _states.record(vars(Record.of(self.selection.key, [self.selection.features], finished)))
        self.selection.end(finished)
        return self.selection.key

    def starts(self, script, *starts):
        """Returns the keys of each start's trainings, by their names."""
        left = list(starts)

        def start():
            self.restart()
            names = left.pop(0)
            return dict(zip(names, script(names), strict=True))

        return [start() for _ in [None] * len(starts)]  # A variable that changes would tell the trainings apart.

    def test_each_feature_keeps_trainings_apart_when_they_are_skipped_and_reordered(self):
        def by_loop(names):
            return [self.train() for _hidden in names]

        def by_folder(names):
            return list(map(lambda name: self.train(f"fold-{name}"), names))

        def by_data(names):
            return list(map(lambda name: self.train(data=[name]), names))

        def by_shape(names):
            return list(map(lambda name: self.train("wide", width=name), names))

        for script in (by_loop, by_folder, by_data, by_shape):
            first, second = self.starts(script, [1, 2, 3], [4, 3, 2])
            self.assertEqual(len({*first.values(), *second.values()}), 4, script)
            self.assertEqual((second[2], second[3]), (first[2], first[3]), script)

    def test_a_while_loop_and_a_mapped_function_keep_trainings_apart(self):
        def by_while(names):
            left, keys = list(names), []
            while left:
                _hidden = left.pop(0)
                _began = time.monotonic()
                keys.append(self.train(finished=False))
            return keys

        def by_map(names):
            return list(map(lambda _hidden: self.train(finished=False), names))

        self.without_arguments.stop()
        for script in (by_while, by_map):
            first, second = self.starts(script, [1], [2, 1])
            self.assertNotEqual(second[2], first[1], script)
            self.assertEqual(second[1], first[1], script)

    def test_a_finished_training_is_not_taken_for_a_call_with_other_arguments(self):
        def fold(_hidden):
            return self.train()

        self.without_arguments.stop()
        first, second, third = self.starts(lambda names: [fold(*names)], [1], [2], [1])
        self.assertEqual((second[2] == first[1], third[1] == first[1]), (False, True))

    def test_trainings_that_nothing_tells_apart_start_anew(self):
        def twins(names):
            return list(map(lambda _: self.train(), names))

        first, second = self.starts(twins, [1, 2], [2])
        self.assertNotIn(second[2], first.values())

    def test_a_finished_stage_is_not_taken_for_the_next_one(self):
        first = self.train()
        self.restart()
        second = self.train()
        self.assertNotEqual(first, second)

    def test_an_interrupted_training_continues_from_another_branch_with_other_ranks_and_time(self):
        first = self.train("runs/2031-05-01", finished=False)
        self.restart()
        self.assertEqual(self.train("runs/2031-05-02", ranks=4), first)

    def test_other_attributes_continue_only_the_interrupted_training_and_say_so(self):
        def script(finished):
            return lambda names: list(map(lambda name: self.train(str(finished), (), 2, finished, 1, name), names))

        first, second = self.starts(script(True), [1], [2])
        self.assertNotEqual(first[1], second[2])
        first, second = self.starts(script(False), [1], [2])
        self.assertEqual(first[1], second[2])
        self.assertIn("differ from the last start", self.selection.remark)

    def test_a_training_that_runs_in_another_process_is_not_taken(self):
        key = self.train(finished=False)
        _selection.begun.clear()
        (lock,) = Path(self.folder).glob(f"stoker-running-*-{key}")
        text = f"import fcntl; file = open({json.dumps(str(lock))}, 'w'); fcntl.lockf(file, 2); print(flush=1); input()"
        with subprocess.Popen([sys.executable, "-c", text], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as other:
            other.stdout.readline()
            self.assertNotEqual(self.train(finished=False), key)
            other.stdin.write(b"\n")
