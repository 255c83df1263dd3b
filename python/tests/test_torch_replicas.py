"""The replicas of `stoker.torch` equal an undisturbed run's, or an error says where they differ."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from gangs import KILL
from loops import SAMPLES, LoopTest, mean_loss, network, share, torch, weights
from stoker.torch import Training

schedules = torch.optim.lr_scheduler


class Loop:
    """An ordinary loop, whose parts a test replaces."""

    def __init__(self, test: LoopTest, *middle: Any) -> None:
        self.test, self.model = test, network(*middle)
        self.optimizer = torch.optim.Adam(self.model.parameters(), 0.01)

    def run(self, *others: Any, **parts: Callable[[int], object]) -> list[float]:
        self.training = training = Training(self.model, self.optimizer, *others)
        for step in training.steps(12):
            parts.get("clear", lambda _: self.model.zero_grad(set_to_none=True))(step)
            parts.get("before", int)(step)
            loss = mean_loss(self.model, share(training))
            self.test.reach(step)
            if training.backward(loss):
                parts.get("update", lambda _: self.optimizer.step())(step)
                parts.get("after", int)(step)
            parts.get("always", int)(step)
        return weights(self.model)


class ReplicasTest(LoopTest):
    def test_all_ranks_evaluate_with_the_same_statistics(self) -> None:
        loop = Loop(self, torch.nn.BatchNorm1d(8))
        plateau = schedules.ReduceLROnPlateau(loop.optimizer, patience=0, threshold=0.2)

        def evaluate(_: int) -> None:
            plateau.step(mean_loss(loop.model.eval(), SAMPLES).item())
            loop.model.train()

        self.survives(partial(loop.run, plateau, after=evaluate), 3, 6)

    def test_the_optimizer_keeps_its_types(self) -> None:
        loop = Loop(self)

        def count(_: int) -> None:
            state = loop.optimizer.state[loop.model[0].bias]
            state["other"] = state.get("other", torch.zeros(1)) + 0.1

        self.survives(partial(loop.run, after=count), 3, 6)

    def test_changes_of_structure_travel_and_count_once(self) -> None:
        loop, done = Loop(self, torch.nn.BatchNorm1d(8), torch.nn.LeakyReLU()), []
        loop.model[0].requires_grad_(False)
        loop.optimizer = torch.optim.Adam(loop.model[-1].parameters(), 0.01)

        def change(step: int) -> None:
            if step == 3:
                loop.optimizer.add_param_group({"params": loop.model[0].requires_grad_().parameters(), "lr": 0.1})
                loop.optimizer.param_groups[0]["lr"] /= 2
            if step == 4:
                loop.model[-1].bias.requires_grad_(False)
                loop.model[1].eval()
                loop.model[2].negative_slope = 0.5
            if step == 6 and not done:
                done.append(step)
                loop.optimizer.param_groups[1]["lr"] /= 2

        self.survives(partial(loop.run, before=change), 3, 6, 8, 9)

    def test_a_scheduler_need_not_be_passed_nor_stepped_under_the_condition(self) -> None:
        loop = Loop(self)
        parts = [schedules.LinearLR(loop.optimizer), schedules.StepLR(loop.optimizer, 3)]
        schedule = schedules.SequentialLR(loop.optimizer, parts, [3])
        self.survives(partial(loop.run, always=lambda _: schedule.step()), 2, 5, 7)
        self.refuses(partial(loop.run, before=lambda _: schedule.step()), "pass it to Training", {5: (1, KILL)})

    def test_gradients_accumulate_over_steps(self) -> None:
        loop = Loop(self)

        def update(step: int) -> None:
            if step % 4 == 3:
                loop.optimizer.step()
                loop.optimizer.zero_grad()

        self.survives(partial(loop.run, clear=int, update=update), 2, 3, 4, 5)

    def test_two_parts_train_in_turns(self) -> None:
        loop = Loop(self)

        def switch(step: int) -> None:
            loop.model[0].requires_grad_(step % 2 == 0)
            loop.model[-1].requires_grad_(step % 2 == 1)

        script = partial(loop.run, before=switch)
        self.close_to(self.train(script, 2, {5: (0, KILL)}), self.train(script, 1))

    def test_a_step_after_false_is_refused_and_nothing_is_lost(self) -> None:
        loop = Loop(self)
        script = partial(loop.run, update=int, always=lambda _: loop.optimizer.step())
        expected = self.train(script, 2)
        self.refuses(script, "did not count", {5: (0, KILL)})
        self.variables["STOKER_RESUME_FROM"] = str(self.folder / "step-5.pt")
        self.assertEqual(self.train(script, 2), expected)

    def test_other_updates_in_a_repeated_step_are_refused(self) -> None:
        loop = Loop(self)
        bias = loop.model[0].bias
        self.refuses(partial(loop.run, always=lambda _: bias.data.sub_(bias.grad)), "0.bias changed", {5: (0, KILL)})
        self.refuses(partial(loop.run, before=lambda _: loop.optimizer.step()), "cannot be repeated", {5: (0, KILL)})

    def test_a_second_optimizer_with_gradients_of_its_own_is_named(self) -> None:
        loop, critic = Loop(self), network()
        optimizer = torch.optim.SGD(critic[0].parameters(), 0.1)

        def criticize(_: int) -> None:
            mean_loss(critic, share(loop.training)).backward()
            optimizer.step()

        self.refuses(partial(loop.run, critic, optimizer, after=criticize), "after step 1 in 1.0.weight, 1.0.bias;")

    def test_an_optimizer_that_was_not_passed_is_noticed(self) -> None:
        loop = Loop(self)
        other = torch.optim.Adam(loop.model.parameters())
        self.refuses(partial(loop.run, update=lambda _: other.step()), "after step 6 in 0.weight", {5: (1, KILL)})

    def test_a_change_on_one_rank_is_named(self) -> None:
        loop = Loop(self)
        bias = loop.model[0].bias.requires_grad_(False)
        script = partial(loop.run, before=lambda step: bias.requires_grad_(step > 3 and self.member == 1))
        self.refuses(script, "which tensors they train: 0.bias")
        group = loop.optimizer.param_groups[0]
        self.refuses(partial(loop.run, after=lambda step: step == 11 and group.update(lr=self.member)), "in lr of")

    def test_a_new_layer_trains_but_cannot_travel(self) -> None:
        loop, layer = Loop(self), torch.nn.Linear(3, 3).double()

        def grow(step: int) -> None:
            if step == 3:
                loop.model.append(layer)
                loop.optimizer.add_param_group({"params": layer.parameters()})

        script = partial(loop.run, after=grow)
        self.close_to(self.train(script, 2), self.train(script, 1))
        self.refuses(script, "does not fit Sequential.*3.weight", {6: (1, KILL)})

    def test_what_does_not_train_may_differ(self) -> None:
        loop, average = Loop(self), torch.jit.script(network())
        own = torch.nn.Module()
        own.register_buffer("count", torch.zeros(1))

        def keep(step: int) -> None:
            assert own.count.add_(self.member) == self.member * (step + 1)
            next(average.parameters()).data.add_(self.member)

        def script() -> object:
            loop.optimizer.step()
            loop.run(average, own, after=keep)
            loop.optimizer.step()
            return weights(loop.model)

        self.train(script, 2)
        self.assertIn("warning: the replicas differ in 1.0.weight", self.logs())
