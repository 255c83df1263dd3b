"""`stoker.torch` with real ranks over Gloo."""

from __future__ import annotations

import os
import random
import signal
import sys
import time
import unittest
from fractions import Fraction
from pathlib import Path
from typing import Any

from gangs import FORK, FREEZE, KILL, GangTest

try:
    import torch
except ImportError:
    raise unittest.SkipTest("needs PyTorch") from None

torch.set_num_threads(1)
torch.optim.SGD(torch.nn.Linear(1, 1).parameters(), lr=1)  # The first optimizer imports much more.


class Model:
    def __init__(self, seed: int) -> None:
        torch.manual_seed(seed)
        layers = [torch.nn.Linear(4, 4), torch.nn.Linear(4, 4), torch.nn.BatchNorm1d(4)]
        self.layers = torch.nn.ModuleList(layers).double()
        self.optimizer = torch.optim.SGD(self.layers.parameters(), lr=0.01, momentum=0.9, weight_decay=0.01)
        self.schedule = torch.optim.lr_scheduler.MultiStepLR(self.optimizer, range(0, 9000, 3), 0.999)

    def loss(self, step: int, rank: int = 0, size: int = 1) -> Any:
        self.optimizer.zero_grad(set_to_none=True)
        batch = torch.arange(step, step + 96).double().sin().view(24, 4)[rank::size]
        assert self.layers[2].num_batches_tracked == step
        self.layers[2](batch)
        return (self.layers[step % 2](batch) - batch.abs()).pow(2).sum() * size / 24  # One layer is unused.

    def update(self) -> None:
        self.optimizer.step()
        self.schedule.step()


def train(log: Path, variables: dict[str, str], seed: int, settings: dict[str, Any]) -> None:
    from stoker.torch import Training

    os.environ.update(variables)
    sys.stdout = sys.stderr = log.open("a", buffering=1)

    def reach(point: str) -> None:
        if (fault := log.with_suffix("." + point)).exists():
            print("fault")
            os.kill(os.getpid(), int(fault.read_text()))
        print(point)

    class Extra:
        def state_dict(self) -> object:
            reach("send")
            return settings.get("extra", torch.ones(3, 2, dtype=torch.bfloat16).t())

        def load_state_dict(self, _: object) -> None:
            reach("load")

    model = Model(seed)
    training = Training(model.layers, model.optimizer, model.schedule, Extra(), timeout=settings.get("timeout", 100))
    for step in training.steps(settings.get("total", 10**9), finish=lambda: reach("finish")):
        if training.backward(model.loss(step, training.rank, training.world_size)):
            model.update()
            print("loss", step, training.loss, training.world_size)


def compare_with_plain_pytorch(losses: list[tuple[int, float]]) -> None:
    model, expected = Model(0), []
    for step in range(max(losses)[0] + 1):
        loss = model.loss(step)
        loss.backward()
        model.update()
        expected.append(loss.item())
    for step, found in losses:
        assert abs(found / expected[step] - 1) < 1e-6, (step, found, expected[step])


class TorchTest(GangTest):
    def rank(self, member: int, index: int, variables: dict[str, str]) -> None:
        train(self.folder / f"{member}.log", variables, member + index, self.settings)

    def tearDown(self) -> None:
        super().tearDown()
        if losses := [(int(w[1]), float(w[2])) for member in range(len(self.processes)) for w in self.steps(member)]:
            comparison = FORK.Process(target=compare_with_plain_pytorch, args=(losses,))
            comparison.start()
            comparison.join()
            self.assertEqual(comparison.exitcode, 0)

    def steps(self, member: int) -> list[list[str]]:
        return [line.split() for line in self.read(member).split("\n")[:-1] if line.startswith("loss ")]

    def trains(self, member: int, size: int) -> None:
        before = len(self.steps(member)) + 4
        self.until(lambda: any(words[3] == str(size) for words in self.steps(member)[before:]))

    def test_random_faults_also_while_ranks_meet(self) -> None:
        draw = random.Random(1)
        self.begin(4)
        self.trains(3, 4)
        for _ in range(int(os.environ.get("FAULT_ROUNDS", 2))):
            survivor = draw.choice(list(self.peers))
            for _ in range(3):
                victim = draw.choice([member for member in self.peers if member != survivor])
                newest = self.start(self.add(self.remove(victim, draw.choice([KILL, FREEZE])), victim))
                time.sleep(draw.random() ** 2 / 5)  # Only varies the moment of the next fault.
            self.trains(newest, 4)
        for member in range(len(self.processes)):
            steps = [int(words[1]) for words in self.steps(member)]
            self.assertEqual(steps, sorted(set(steps)))

    def test_either_side_of_a_transfer_may_fail(self) -> None:
        self.begin(3)
        self.trains(2, 3)
        for source, fault in enumerate((KILL, FREEZE)):
            self.write(source, "send", fault)
            receiver = self.add(3)
            self.write(receiver, "load", fault)
            self.start(receiver)
            for victim in (source, receiver):
                self.prints(victim, "fault")
                self.remove(victim)
            self.trains(2, 2 - source)
            self.assertEqual(self.read(receiver, "notify"), "")

    def test_survivors_wait_neither_for_a_starting_worker_nor_for_a_removed_one(self) -> None:
        self.variables["WORLD_SIZE"] = "2"
        self.begin(3)
        self.trains(2, 6)
        successor = self.add(self.remove(0, FREEZE), 0)
        self.remove(2)  # It keeps running with its old file.
        self.trains(1, 2)
        self.trains(self.start(successor), 4)
        self.assertEqual({words[3] for words in self.steps(2)}, {"6"})

    def test_a_move_keeps_the_size_and_the_old_worker_until_it_is_removed(self) -> None:
        self.begin(1)
        self.trains(0, 1)
        self.trains(self.start(self.add(0, 0)), 1)
        self.remove(1, KILL)
        self.trains(0, 1)
        self.trains(self.start(self.add(0, 0)), 1)
        self.assertIn("joined\n", self.read(2, "notify"))
        self.assertTrue(self.processes[0][0].is_alive())
        self.remove(0)
        self.publish(0)
        self.exits(0, 0)
        self.trains(self.start(self.add(1)), 2)

    def test_a_waiting_gang_saves_when_stopped_and_resumes(self) -> None:
        self.fields["minWorkers"] = 2
        self.begin(2)
        self.trains(1, 2)
        self.remove(0, KILL)
        self.prints(1, "interrupted")
        self.write(1, "notice", {"action": "checkpoint-and-exit"})
        self.exits(1, 75)
        self.assertEqual(self.steps(1)[-1][3], "2")
        self.variables["STOKER_RESUME_FROM"] = self.read(1, "notify").split()[-1]
        self.peers.clear()
        self.begin(2)
        self.trains(3, 2)
        self.assertEqual(int(self.steps(3)[0][1]), int(self.steps(1)[-1][1]) + 1)

    def test_a_checkpoint_of_0_2_0_resumes(self) -> None:
        """That release saved it from `train` after 5 steps. `tearDown` compares the later losses with plain PyTorch."""
        self.variables["STOKER_RESUME_FROM"] = str(Path(__file__).with_name("checkpoint-0.2.0.pt"))
        self.settings["total"] = 12
        self.begin(1)
        self.exits(0, 0, "resumes after step 5")
        self.assertEqual([int(words[1]) for words in self.steps(0)], list(range(5, 12)))

    def test_under_scope_gang_only_a_notice_to_all_stops_the_training(self) -> None:
        self.fields["peers"] = []
        self.begin(2)
        self.trains(1, 2)
        self.trains(self.start(self.add(2)), 3)
        self.write(2, "notice", {"action": "checkpoint-and-exit"})
        self.trains(0, 3)
        self.remove(2)
        self.trains(0, 2)
        for member in (0, 1):
            self.write(member, "notice", {"action": "checkpoint-and-exit"})
        for member in (0, 1, 2):
            self.exits(member, 75)
        self.assertIn("checkpoint --step", self.read(0, "notify"))

    def test_the_result_outlives_the_rank_that_writes_it(self) -> None:
        self.settings["total"] = 5
        self.write(0, "finish", FREEZE)
        self.begin(3)
        self.prints(0, "fault")
        self.remove(0)
        self.exits(1, 0, "finish")
        self.exits(2, 0)
        self.assertIn("checkpoint --step 5", self.read(1, "notify"))
        self.fields["finishing"] = True
        self.exits(self.start(self.add(0, 0)), 1, "have finished")
        self.exits(self.start(self.add(3)), 0)

    def test_a_worker_that_starts_late_gets_the_result(self) -> None:
        self.settings["total"] = 5
        self.write(0, "send", FREEZE)
        self.begin(1)
        self.prints(0, "fault")
        (self.folder / "0.send").unlink()
        self.start(self.add(0, 0))
        os.waitpid(self.processes[0][0].pid, os.WUNTRACED)
        os.kill(self.processes[0][0].pid, signal.SIGCONT)
        self.until(lambda: "joined" in self.read(1, "notify"))
        self.remove(0)
        self.exits(1, 0, "finish")

    def test_outside_a_job_it_trains_alone(self) -> None:
        alone = FORK.Process(target=train, args=(self.folder / "0.log", {}, 0, {"total": 5}))
        self.processes.append([alone])
        alone.start()
        self.until(lambda: not alone.is_alive() or len(self.steps(0)) > 5)
        self.assertEqual([int(words[1]) for words in self.steps(0)], [0, 1, 2, 3, 4])
        self.exits(0, 0, "finish")

    def test_later_workers_never_begin_without_a_state(self) -> None:
        self.exits(self.start(self.add(0, 7)), 1, "no living worker has the training state")
        self.peers.clear()
        self.variables["STOKER_GENERATION"] = "1"
        self.exits(self.start(self.add(1)), 1, "no living worker has the training state")

    def test_a_wait_ends_with_its_reason(self) -> None:
        self.settings["timeout"] = 0.01
        self.fields["minWorkers"] = 2
        self.exits(self.start(self.add(0)), 1, "waited 0.01 s for 2 workers; the gang has 1")
        self.exits(self.start(self.add(1)), 1, "waited 0.01 s for member 0 at 127.0.0.1")

    def test_a_receiver_builds_no_other_classes(self) -> None:
        self.settings["extra"] = Fraction(1, 2)
        self.begin(2)
        self.exits(1, 1, "found fractions.Fraction")
