"""Batches, skipped steps, sums, reports and saves of `stoker.torch`."""

from __future__ import annotations

import json
import re
import threading
import unittest
from functools import partial
from typing import Any
from unittest import mock

from gangs import FREEZE, KILL
from loops import SAMPLES, LoopTest, mean_loss, network, say, share, torch, weights
from stoker import StokerError, _checkpoints, _regrouping
from stoker.torch import Training


class OrdinaryLoopTest(LoopTest):
    def two_epochs(self, **options: Any) -> list[float]:
        model = network()
        optimizer = torch.optim.Adam(model.parameters(), 0.01)
        training = Training(model, optimizer)
        batches = training.batches(range(17), 5, shuffle=True, **options)
        for step in training.steps(2 * len(batches)):
            rows = next(batches)
            optimizer.zero_grad()
            self.reach(step)
            seen = {"seen": torch.bincount(rows, minlength=17) * bool(batches.weight)}
            if training.backward(mean_loss(model, SAMPLES[rows]) * batches.weight, sums=seen):
                optimizer.step()
                say("seen", [step, training.sums["seen"].tolist()])
                self.reach(f"after {step}")
        return weights(model)

    def test_batches_with_a_fault_at_every_step(self) -> None:
        expected, seen = self.train(self.two_epochs, 1), dict(self.said("seen"))
        epochs = torch.tensor(list(seen.values())).view(2, 4, 17)
        self.assertEqual(epochs.sum(1).tolist(), [[1] * 17] * 2)
        self.assertFalse(epochs[0].equal(epochs[1]))
        every = {step: (step % 3, (KILL, FREEZE)[step % 2]) for step in range(8)}
        runs: list[Any] = [(every, 3, {}), ({f"after {step}": (step % 3, KILL) for step in range(8)}, 3, {})]
        runs += [({step: fault}, 2, {}) for step, fault in every.items()]
        for faults, least, options in [*runs, ({3: (0, KILL)}, 2, {"num_workers": 1})]:
            self.close_to(self.train(partial(self.two_epochs, **options), 3, faults, least), expected)
            self.assertEqual(dict(self.said("seen")), seen)

    def test_wrong_uses_of_batches(self) -> None:
        training = Training(network())
        self.assertRaisesRegex(TypeError, "length and an index", training.batches, iter([1]), 1)
        self.assertRaisesRegex(ValueError, "sampler is not", training.batches, [1], 1, sampler=[0])
        self.assertRaisesRegex(ValueError, "global_batch", training.batches, [1], 0)
        self.assertRaisesRegex(ValueError, "one batch of 2", training.batches, [1], 2, drop_last=True)
        batches = training.batches(range(9), 2)
        self.assertRaisesRegex(StokerError, "inside `for step", next, batches)
        for _ in training.steps(1):
            self.assertEqual(next(batches).tolist(), [0, 1])
            self.assertRaisesRegex(StokerError, "one batch in each step", next, batches)
            break
        self.refuses(lambda: self.two_epochs(seed=self.member), "differ in training.batches")

    def plain(self, *others: Any, at_five: Any = int, **options: Any) -> list[float]:
        model = network()
        optimizer = torch.optim.Adam(model.parameters(), 0.01)
        training = Training(model, optimizer, *others, **options)
        say("place", [training.rank, training.world_size])
        for step in training.steps(8):
            self.reach(step)
            if step == 5:
                at_five()
            optimizer.zero_grad()
            if training.backward(mean_loss(model, share(training))):
                optimizer.step()
                training.report(accuracy=step)
        return weights(model)

    def test_a_loader_works_until_a_step_is_repeated(self) -> None:
        methods = {"state_dict": lambda _: {"position": 1}, "load_state_dict": lambda *_: None}
        loader = type("Loader", (torch.utils.data.DataLoader,), methods)([1])
        self.train(partial(self.plain, loader), 2)
        self.refuses(partial(self.plain, loader), "use training.batches", {5: (1, KILL)})
        self.assertIn("checkpoint --step 5", self.logs("notify"))

    def test_ranks_are_known_before_the_loop_and_every_worker_reports(self) -> None:
        self.variables["WORLD_SIZE"] = "2"
        self.train(self.plain, 2)
        self.assertEqual(sorted(self.said("place")), [[rank, 4] for rank in range(4)])
        self.assertIn("scalar accuracy 7.0 --step 8", self.read(0, "notify"))
        self.assertIn("progress --step 8 --of 8\nscalar step_seconds", self.read(1, "notify"))

    def test_a_sampler_from_before_the_loop_is_refused_at_another_size(self) -> None:
        for code, text in ((0, "warning: "), (1, "StokerError: step 5: ")):
            self.sampler = torch.utils.data.DistributedSampler([1], 2, 0) if code else None
            self.launch(self.plain, 2, {5: (1, KILL)}, least=1)
            self.sampler = None
            self.until(lambda: self.read(self.first + 1, "failed"))
            self.remove(self.first + 1)
            self.exits(self.first, code, text + "data that was split for rank 0 of 2")

    def test_one_rank_skips_a_step_for_all(self) -> None:
        def script(skipping: tuple[int, ...]) -> list[float]:
            model = network(torch.nn.BatchNorm1d(8))
            optimizer = torch.optim.Adam(model.parameters(), 0.01)
            training = Training(model, optimizer)
            for step in training.steps(6):
                loss = mean_loss(model, share(training))
                self.reach(step)
                if step in (0, 3) and training.rank in skipping:
                    training.skip()
                elif training.backward(loss):
                    optimizer.step()
                    optimizer.zero_grad()
            assert model[1].num_batches_tracked == 4
            return weights(model)

        self.assertEqual(self.train(partial(script, (1,)), 2, {3: (0, KILL)}), self.train(partial(script, (0, 1)), 2))

    def test_sums_must_match(self) -> None:
        def script() -> None:
            training = Training(model := network())
            for _ in training.steps(1):
                training.backward(mean_loss(model, SAMPLES), sums={} if training.rank else {"right": 1})

        self.refuses(script, "their sums: right")

    @unittest.skipUnless(hasattr(torch.amp, "GradScaler"), "needs a GradScaler for CPUs")
    def test_the_loss_is_not_scaled(self) -> None:
        def script() -> float:
            training = Training(model := network(), scaler := torch.amp.GradScaler("cpu"))
            for _ in training.steps(1):
                training.backward(scaler.scale(loss := mean_loss(model, SAMPLES)))
            return float(training.loss / loss.item())

        self.assertAlmostEqual(self.train(script, 2), 1, 5)

    def test_training_goes_on_during_a_save(self) -> None:
        went_on, save = threading.Event(), torch.save
        with mock.patch.object(_checkpoints, "BACKGROUND_BYTES", 0):
            with mock.patch.object(torch, "save", lambda *arguments: went_on.wait() and save(*arguments)):
                expected = self.train(partial(self.plain, at_five=went_on.set, save_every=3), 2)
            self.assertEqual(re.findall(r"checkpoint --step (\d)", self.logs("notify")), ["3", "6", "8"])
            self.variables["STOKER_RESUME_FROM"] = str(self.folder / "step-3.pt")
            self.assertEqual(self.train(self.plain, 2), expected)
            self.variables["STOKER_CHECKPOINT_DIR"] = str(self.folder / "missing")
            self.launch(partial(self.plain, save_every=3), 1)
            self.exits(self.first, 1, "in collect")

    def test_a_survivor_saves_while_it_waits_and_answers_a_later_notice(self) -> None:
        with mock.patch.object(_regrouping, "SAVE_AFTER_SECONDS", 0):
            self.launch(self.plain, 2, {5: (0, KILL)})
        self.until(lambda: self.read(0, "failed"))
        self.remove(0)
        self.until(lambda: "checkpoint --step 5" in self.read(1, "notify"))
        self.write(1, "notice", {"action": "checkpoint-and-exit"})
        self.exits(1, 75)
        self.assertEqual(self.read(1, "notify").count("checkpoint --step 5"), 2)

    def test_a_hung_rank_is_behind_and_the_other_saves_on_a_notice(self) -> None:
        def script() -> None:
            (folder := self.folder / f"{self.member}.ranks").mkdir()
            with mock.patch.dict("os.environ", STOKER_RANK_STATE_DIR=str(folder)):
                self.plain(at_five=partial(print, "waits") if self.member else threading.Event().wait)

        def entered(member: int) -> Any:
            return json.loads(self.read(member, "ranks/0.json") or "{}").get("collectives", {})

        self.launch(script, 2)
        self.prints(1, "waits")
        self.until(lambda: any(count < entered(1).get(name, 0) for name, count in entered(0).items()))
        self.write(1, "notice", {"action": "checkpoint-and-exit"})
        self.exits(1, 75)
        self.assertIn("checkpoint --step 5", self.read(1, "notify"))
