"""Writes a script with one to five trainings from a seed. It calls `scripts/trainings.py`."""

import random
import textwrap

# What differs between the trainings of a loop: the argument, and its values.
_VARIED = {
    "fold": [0, 1, 2, 3, 4],
    "seed": [11, 12, 13, 14, 15],
    "rate": [0.01, 0.02, 0.03, 0.04, 0.06],
    "width": [2, 4, 5, 6, 7],
    "target": [2, 3, 4, 5, 6],
}


def _indent(lines):
    return textwrap.indent("\n".join(lines), "    ").splitlines()


class Script:
    """`text` is the script. Its first start makes at least `steps` steps."""

    def __init__(self, seed):
        self._dice = dice = random.Random(seed)
        self._model = dice.choice(["Net", "Module"])
        self._root = dice.choice(["output", "output/{STAMP}", "output/run-{STAMP}/models"])
        self._own_folders = dice.random() < 0.6
        self._length, self._saves = dice.choice([6, 8, 9]), dice.choice([0, 2, 2, 3, 4])
        self.steps, left = 0, dice.randint(1, 5)
        lines = ["import probe", "from trainings import *"]
        while left:
            count = dice.randint(1, left)
            block = dice.choice([self._loop, self._loop, self._search, self._stages]) if count > 1 else self._single
            lines += ["", *block(f"part{left}", count)]
            left -= count
        self.text = "\n".join(lines) + "\n"

    def _train(self, name, model=None, **values):
        """Returns the lines of one training. The arguments are source text."""
        folder = f"{self._root}/{name}" if self._own_folders else self._root
        lines = [] if model else [f"probe.seed({values.pop('seed', 0)})"]
        model = model or f"{self._model}({values.pop('width', '')})"
        arguments = [f'f"{name}"', model, f"rows({values.pop('fold', '')})", f'f"{folder}"', self._length, self._saves]
        arguments += [f"{key}={value}" for key, value in values.items()]
        return [*lines, f"train({', '.join(map(str, arguments))})"]

    def _skipping(self, name, lines):
        return [f'if not is_done(f"{name}"):', *_indent(lines)] if self._dice.random() < 0.5 else lines

    def _pruning(self, name, condition, **values):
        pruned_at = f"{self._dice.randint(1, 5)} if {condition} else None"
        return ["try:", *_indent(self._train(name, pruned_at=pruned_at, **values)), "except Pruned:", "    pass"]

    def _single(self, name, _):
        self.steps += self._length
        varied = self._dice.choice(list(_VARIED))
        return self._skipping(name, self._train(name, **{varied: self._dice.choice(_VARIED[varied])}))

    def _loop(self, part, count):
        dice, name = self._dice, part + "-{value}"
        varied = dice.choice(list(_VARIED))
        values, prunes = _VARIED[varied][:count], dice.random() < 0.3
        self.steps += self._length * (count - prunes) + prunes
        if prunes:
            body = self._pruning(name, f"value == {dice.choice(values)}", **{varied: "value"})
        else:
            body = self._train(name, **{varied: "value"})
        body, items = self._skipping(name, body), f"shuffled({values})" if dice.random() < 0.4 else values
        function = [f"def {part}(value):", *_indent(body)]
        return dice.choice(
            [
                [f"for value in {items}:", *_indent(body)],
                [f"for index, value in enumerate({items}):", *_indent(body)],
                [f"left = {items}", "while left:", "    value = left.pop()", *_indent(body)],
                [*function, f"[{part}(one) for one in {items}]"],
                [*function, f"list(map({part}, {items}))"],
                [*function, *(f"{part}({one})" for one in values)],
            ]
        )

    def _search(self, part, count):
        self.steps += count
        space = [(width, rate) for width in (2, 4, 5) for rate in (0.01, 0.03)]
        name = part + "-{width}-{rate}"
        trials = f"drawn({space}, {count})" if self._dice.random() < 0.6 else self._dice.sample(space, count)
        self.steps += (self._length - 1) * max(0, count - 2)
        body = self._pruning(name, "width == 4", width="width", rate="rate")
        return [f"for width, rate in {trials}:", *_indent(self._skipping(name, body))]

    def _stages(self, part, count):
        """One model goes through all, so none can be skipped."""
        self.steps += self._length * count
        lines, varied = ["probe.seed(1)", f"model = {self._model}()"], self._dice.choice(["fold", "rate", "target"])
        values = _VARIED[varied][:count]
        if self._dice.random() < 0.5:
            body = self._train(part + "-{value}", "model", **{varied: "value"})
            return [*lines, f"for value in {values}:", *_indent(body)]
        for index, value in enumerate(values):
            if index == 1 and self._dice.random() < 0.5:
                lines.append("model.net[2].bias.data.zero_()")
            lines += self._train(f"{part}-{index}", "model", **{varied: value})
        return lines
