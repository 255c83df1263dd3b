"""FSDP2 and tensor parallelism inside a group, compared with one process that has the whole model."""

from __future__ import annotations

import os
import random
import re
import time
import unittest
from functools import partial
from typing import Any

from gangs import FREEZE, KILL, RELEASED
from loops import SAMPLES, LoopTest, mean_loss, network, say, share, torch, weights
from stoker.torch import Training, init_group

try:
    from torch.distributed.device_mesh import init_device_mesh
    from torch.distributed.fsdp import fully_shard
    from torch.distributed.tensor.parallel import ColwiseParallel, RowwiseParallel, parallelize_module
except ImportError:
    raise unittest.SkipTest("needs a PyTorch with FSDP2") from None


def sharded(kind: str) -> Any:
    model = network()  # Its three outputs do not divide evenly.
    data = tensors = init_group("cpu") if kind else None
    if kind == "fsdp tp":
        mesh = init_device_mesh("cpu", (2, 2), mesh_dim_names=("data", "tensors"))
        data, tensors = mesh["data"], mesh["tensors"]
    if "tp" in kind:
        parallelize_module(model, tensors, {"0": ColwiseParallel(), "2": RowwiseParallel()})
    if "fsdp" in kind:
        fully_shard(model[0], mesh=data)
        if "without root" not in kind:
            fully_shard(model, mesh=data)
    return model


class ShardsTest(LoopTest):
    def loop(self, kind: str, total: int = 12) -> list[float]:
        model = sharded(kind)
        optimizer = torch.optim.AdamW(model.parameters(), 0.01)
        optimizer.register_load_state_dict_pre_hook(lambda *_: self.reach("load") if self.member > 4 else None)
        training = Training(model, optimizer, save_every=5)
        batches = training.batches(SAMPLES, 22, shuffle=True, drop_last=True)
        for step in training.steps(total, finish=lambda: say("finish", weights(model))):
            optimizer.zero_grad()
            loss = mean_loss(model, batch := next(batches)) * batches.weight
            self.reach(step)
            if step == 3 and training.rank == training.shard == 0:
                training.skip()
            elif training.backward(loss, sums={"samples": len(batch)}):
                assert training.sums == {"samples": 22}
                if "without root" not in kind:
                    torch.nn.utils.clip_grad_norm_(model.parameters(), 0.3)
                self.reach(f"update {step}")
                optimizer.step()
                say("loss", [step, training.loss])
                with torch.no_grad():
                    model(SAMPLES)
        return weights(model)

    def check(self, kind: str, group: int, ranks: int, workers: int, faults: Any, least: int = 0) -> list[float]:
        expected: list[float] = self.train(partial(self.loop, ""), 1)
        losses = dict(self.said("loss"))
        self.fields["group"], self.variables["WORLD_SIZE"] = group, str(ranks)
        self.close_to(self.train(partial(self.loop, kind), workers, faults, least), expected)
        self.close_to(self.said("finish")[0], expected)
        for step, loss in self.said("loss"):
            self.assertAlmostEqual(loss, losses[step], 5)
        return expected

    def test_fsdp_with_faults_and_from_its_checkpoint(self) -> None:
        faults = {2: (3, KILL), "load": (2, FREEZE), "update 6": (0, KILL), 8: (3, FREEZE)}
        expected = self.check("fsdp", 2, 1, 4, faults)
        parts = dict(re.findall(r"--step 5 --path (\S+) --part (\S+)", self.logs("notify")))
        self.assertEqual(list(parts.values()), ["0/2", "1/2"])
        self.variables["STOKER_RESUME_FROM"] = max(parts)
        self.close_to(self.train(partial(self.loop, "fsdp"), 4), expected)
        self.assertEqual(self.said("loss")[0][0], 5)
        self.fields["group"] = 1
        self.refuses(partial(self.loop, "fsdp"), "expected 1 shards, found 2", workers=1)

    def test_a_checkpoint_of_0_3_0_resumes(self) -> None:
        expected = self.train(partial(self.loop, ""), 1)
        self.fields["group"], self.variables["WORLD_SIZE"] = 2, "1"
        self.variables["STOKER_RESUME_FROM"] = str(RELEASED / "step-5.shard-0-of-2.pt")
        self.close_to(self.train(partial(self.loop, "fsdp"), 2), expected)
        self.assertEqual(self.said("loss")[0][0], 5)

    def test_tensor_parallelism_inside_elastic_workers(self) -> None:
        self.check("tp", 1, 2, 3, {2: (1, KILL), 7: (4, FREEZE)}, least=1)

    def test_both_with_two_ranks_for_each_worker(self) -> None:
        self.check("fsdp tp", 2, 2, 4, {4: (1, KILL), 7: (6, FREEZE)})

    def test_statistics_and_accumulated_gradients(self) -> None:
        def script() -> list[float]:
            model = fully_shard(network(torch.nn.BatchNorm1d(8)), mesh=init_group("cpu"))
            optimizer = torch.optim.Adam(model.parameters(), torch.tensor(0.01))
            training = Training(model, optimizer, schedule := torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.9))
            for step in training.steps(6):
                self.reach(step)
                if training.backward(mean_loss(model, share(training))) and step % 3 == 2:
                    optimizer.step()
                    optimizer.zero_grad()
                schedule.step()
            return weights(model)

        self.variables["WORLD_SIZE"] = "2"
        self.survives(script, 4)

    def test_random_faults_also_while_groups_meet(self) -> None:
        draw, self.fields["group"] = random.Random(1), 2
        self.launch(partial(self.loop, "fsdp", 10**9), 6, least=2)
        self.prints(5, "loss: ")
        for _ in range(int(os.environ.get("FAULT_ROUNDS", 10)) // 10):
            survivor = draw.randrange(3)
            for _ in range(3):
                victim = draw.choice([member for member, peer in self.peers.items() if peer["rank"] // 2 != survivor])
                os.kill(self.processes[victim][0].pid, draw.choice([KILL, FREEZE]))
                self.write(victim, "failed", True)
                self.replace_failed()
                time.sleep(draw.random() ** 2)  # Only varies the moment of the next fault.
            self.prints(max(self.peers), "loss: ")
        self.tearDown()
        found = self.said("loss")
        self.fields["group"] = 1
        self.train(partial(self.loop, "", max(found)[0] + 1), 1)
        expected = dict(self.said("loss"))
        for step, loss in found:
            self.assertAlmostEqual(loss, expected[step], 5)

    def test_parameters_that_nobody_averages_are_named(self) -> None:
        self.fields["group"] = 2
        self.refuses(partial(self.loop, "fsdp without root"), "2.weight.*fully_shard on the whole")

    def test_a_group_moves_and_a_waiting_one_saves_all_parts(self) -> None:
        self.fields["group"] = 2
        self.launch(partial(self.loop, "fsdp", 10**9), 4)
        self.prints(0, "loss: [1,")
        for member in [self.add(0, 0), self.add(1, 1)]:
            self.start(member)
        self.prints(5, "loss: ")
        del self.peers[0], self.peers[1]
        self.publish(0, 1)
        for member in (0, 1):
            self.exits(member, 0, "leaves")
        self.remove(4, FREEZE)
        self.remove(5, FREEZE)
        self.prints(2, "interrupted")
        self.write(3, "notice", {"action": "checkpoint-and-exit"})
        for member in (2, 3):
            self.exits(member, 75)
            self.assertIn(f"--part {member - 2}/2", self.read(member, "notify"))
