"""Where a script begins a training: the calls that lead there, their arguments, and the loops around them."""

from __future__ import annotations

import ast
import contextlib
import functools
import inspect
import linecache
import re
import sys
import sysconfig
import traceback
from collections.abc import Iterator
from pathlib import Path
from types import FrameType
from typing import Any

from ._fingerprints import Data, is_plain, plain

_LIBRARIES = (str(Path(__file__).parents[1]), sysconfig.get_path("stdlib"), "<")
_COMPREHENSIONS = (ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp)
_MAPS = re.compile(r"\b(star)?map\(")
_CLOCKS = re.compile(r"(time|now|monotonic|perf_counter|uuid\d)(_ns)?\(")
_OF_ONE_START = re.compile(r"(^|_)(rank|world|gpus?|device|port|pid|time|resume|ckpt|checkpoint|attempt)(_|$)")


class Caller:
    def __init__(self) -> None:
        frames = [(frame, line) for frame, line in _stack() if _is_script(frame.f_code.co_filename)]
        # The text outlasts an edit further up in the file; the numbers tell equal lines apart.
        self.calls = [linecache.getline(frame.f_code.co_filename, line).strip() for frame, line in frames]
        self.lines = [line for _, line in frames]
        loops = [_loop_values(frame, line) for frame, line in frames]
        arguments = [_arguments(frame) for frame, _ in frames]
        for index, call in enumerate(self.calls[1:]):
            loops[index + 1] += arguments[index] if _MAPS.search(call) else []
        self.loops = [one for values in loops for one in values]
        # Outside a loop they may list what is left to do.
        self.arguments = arguments[: next((index for index, values in enumerate(loops) if values), None)]


def _stack() -> Iterator[tuple[FrameType, int]]:
    """Ends at the script's top level. What is above has started it, as `stoker.warm` does."""
    for frame, line in traceback.walk_stack(sys._getframe()):
        yield frame, line
        if frame.f_code.co_name == "<module>" and frame.f_globals.get("__name__") == "__main__":
            return


def _is_script(file: str) -> bool:
    return not file.startswith(_LIBRARIES) and "-packages/" not in file


def _arguments(frame: FrameType) -> list[Any]:
    given = inspect.getargvalues(frame)
    names = [name for name in (*given.args, given.varargs, given.keywords) if name in given.locals]
    return [(name, _describe(given.locals[name])) for name in names if name and not _OF_ONE_START.search(name)]


def _loop_values(frame: FrameType, line: int) -> list[Any]:
    variables = frame.f_locals
    names = _loop_names(frame.f_code.co_filename, line)
    values = [(name, _describe(variables[name])) for name in names if name in variables]
    trials = [one for one in variables.values() if type(one).__module__.startswith("optuna.trial")]
    return values + [_describe(dict(one.params)) for one in trials if hasattr(one, "params")]


def _describe(value: Any) -> object:
    """Other objects, such as a model or a trainer, have changed by the time of a later training."""
    if is_plain(value):
        return plain(value)
    if isinstance(value, dict):
        return [(str(name), _describe(one)) for name, one in list(value.items())[:100]]
    if isinstance(value, (list, tuple)):
        return len(value), [_describe(one) for one in value[:100]]
    if hasattr(value, "__dataclass_fields__") or type(value).__name__.endswith("Namespace"):
        return _describe(getattr(value, "__dict__", {}))
    return Data(value).content if type(value).__module__ == "numpy" and not value.ndim else type(value).__name__


@functools.cache
def _loop_names(file: str, line: int) -> list[str]:
    names: list[str] = []
    with contextlib.suppress(SyntaxError, ValueError, RecursionError):
        _collect(ast.parse("".join(linecache.getlines(file))), line, names)
    return names


def _collect(node: ast.AST, line: int, names: list[str]) -> None:
    if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef)):
        names.clear()
    loops = [node] if isinstance(node, ast.For) else node.generators if isinstance(node, _COMPREHENSIONS) else []
    for loop in loops:
        target: ast.AST = loop.target
        # The position changes if finished items are left out. The item says more, unless it is a pair of indices.
        if isinstance(target, ast.Tuple) and _is_enumeration(loop.iter) and isinstance(target.elts[-1], ast.Name):
            target = target.elts[-1]
        names += [one.id for one in ast.walk(target) if isinstance(one, ast.Name)]
    if isinstance(node, ast.While):
        names += _while_names(node, line)
    for child in ast.iter_child_nodes(node):
        if getattr(child, "lineno", 0) <= line <= (getattr(child, "end_lineno", None) or line):
            _collect(child, line, names)


def _while_names(loop: ast.While, line: int) -> list[str]:
    """Returns what a pass assigns before the line, or else its counters, which change if items are left out."""
    before = [one for one in loop.body if isinstance(one, ast.Assign) and (one.end_lineno or line) < line]
    targets: list[ast.AST] = [one.targets[0] for one in before if not _CLOCKS.search(ast.unparse(one.value))]
    targets += [one.target for one in ast.walk(loop.test) if isinstance(one, ast.NamedExpr)]
    updates = [one for one in loop.body if isinstance(one, ast.AugAssign)]
    counters = [one.target for one in updates if isinstance(one.value, ast.Constant)]
    names = [one.id for target in targets or counters for one in ast.walk(target) if isinstance(one, ast.Name)]
    return [name for name in names if not _OF_ONE_START.search(name)]


def _is_enumeration(node: ast.AST) -> bool:
    return isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id == "enumerate"
