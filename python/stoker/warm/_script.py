"""The user's script: its imports ahead of time, and its start."""

from __future__ import annotations

import ast
import contextlib
import gc
import importlib.machinery
import os
import re
import runpy
import sys
import threading
import warnings
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType
from typing import Any, NoReturn

from .._errors import StokerError
from .._ranks import log, ranks_of_worker

_PRELOAD = "STOKER_WARM_PRELOAD"
_CHANGES_IMPORTS = re.compile(r"environ\[.*\] *\+?=[^=]|environ\.(update|setdefault|pop)|putenv|load_dotenv|sys\.path")
_SETS_CONSTANT = re.compile(r"os\.environ(\['\w+'\] = '[^']*'|\.setdefault\('\w+', '[^']*'\))")
_OF_RANK = re.compile(r".*RANK|.*WORLD_SIZE|MASTER_.*|STOKER_.*")
# Of the libraries that read the rank on import, these keep it only in the attributes below.
_KNOWN = re.compile(
    r"(torch|transformers|accelerate|torchmetrics|(pytorch_)?lightning\w*|fsspec|subprocess|stoker)(\..*)?"
)
_LAUNCHERS = {"torchrun", "torch.distributed.run", "torch.distributed.launch", "deepspeed", "llamafactory-cli"}
_LAUNCHERS |= {"accelerate", "accelerate.commands.launch", "accelerate.commands.accelerate_cli"}
_KEPT_RANKS = {"lightning_utilities.core.rank_zero": "RANK", "torchmetrics.utilities.prints": "LOCAL_RANK"}


class Script:
    def __init__(self, words: list[str]) -> None:
        self._command = [sys.executable, *getattr(sys, "orig_argv", ["", "-m", "stoker.warm", *words])[1:]]
        self._module = words[1] if words[:1] == ["-m"] and words[1:] else None
        self._words = words[1:] if self._module else words
        if (name := self._module or Path(next(iter(words), "")).name) in _LAUNCHERS:
            raise StokerError(f"{name} starts ranks itself; replace stoker.warm by `checkpoint.framework: auto`")
        if self._module:
            files = _files(self._module) + _files(self._module + ".__main__")
        else:
            files = [Path(word) for word in words[:1] if os.path.isfile(word)]
        if not files:
            raise StokerError(f"expected a Python file or -m MODULE, found {' '.join(words[:2]) or 'nothing'}")
        if not self._module:
            sys.path[0] = str(files[0].resolve().parent)
        seen: set[Path] = set()
        self._statements = [statement for file in files for statement in _statements(file, seen)]
        self.uses_training = any("stoker.torch" in _imported(statement) for statement in self._statements)
        self._read: dict[str, tuple[str, str | None]] = {}

    def preload(self) -> None:
        """Imports the installed packages that the script and its own modules import. No code of the user runs."""
        self._count_in_worker()
        if os.environ.get(_PRELOAD) == "0":
            return
        # Otherwise torch.cuda.is_available() starts the driver, which a forked process cannot use.
        os.environ.setdefault("PYTORCH_NVML_BASED_CUDA_CHECK", "1")
        before, threads = dict(os.environ), threading.active_count()
        with self._noting_variables():
            for position, statement in enumerate(self._statements):
                text = ast.unparse(statement)
                if isinstance(statement, (ast.Import, ast.ImportFrom)) or _SETS_CONSTANT.fullmatch(text):
                    with contextlib.suppress(Exception):  # The script meets the same error, or handles it.
                        exec("" if "stoker" in _imported(statement) else text, {"os": os})
                elif _CHANGES_IMPORTS.search(text):
                    if any(map(_imported, self._statements[position:])):
                        log(f"imports after `{text.splitlines()[0]}` are repeated at each restart")
                    break
            if "torch" in sys.modules:
                with contextlib.suppress(ImportError):
                    importlib.import_module("torch._dynamo")  # The first optimizer would, which takes seconds.
        if not self.uses_training and (threading.active_count() > threads or _started_cuda()):
            self._start_cold("an import starts a thread or CUDA", before)
        gc.freeze()

    def check_variables(self) -> None:
        """A spare learns its rank after its imports."""
        self._count_in_worker()
        for name, (module, value) in self._read.items():
            if os.environ.get(name) != value:
                self._start_cold(f"{module} reads {name} on import", dict(os.environ))
        for module, name in _KEPT_RANKS.items():
            if module in sys.modules:
                sys.modules[module].rank_zero_only.rank = int(os.environ.get(name, 0))

    def _count_in_worker(self) -> None:
        """Without real GPUs local ranks count over the node, and a replacement would change their number."""
        if not self.uses_training:
            ranks, index = ranks_of_worker()
            os.environ.update(LOCAL_RANK=str(index), LOCAL_WORLD_SIZE=str(ranks))

    def run(self) -> None:
        sys.argv[:] = self._words
        if self._module:
            runpy.run_module(self._module, run_name="__main__", alter_sys=True)
            return
        # runpy would take __main__ away at the script's end, before its classes are pickled with the state.
        main = sys.modules["__main__"] = ModuleType("__main__")
        main.__file__ = os.path.abspath(self._words[0])
        exec(compile(Path(main.__file__).read_bytes(), main.__file__, "exec", dont_inherit=True), vars(main))

    def _start_cold(self, reason: str, variables: dict[str, str]) -> NoReturn:
        log(f"the imports are repeated at each restart, because {reason}")
        os.execve(sys.executable, self._command, variables | {_PRELOAD: "0"})

    @contextlib.contextmanager
    def _noting_variables(self) -> Iterator[None]:
        environment: Any = type(os.environ)
        read = environment.__getitem__

        def noting(variables: Any, name: Any) -> Any:
            value = read(variables, name)
            if isinstance(name, str) and _OF_RANK.fullmatch(name):
                frame: Any = sys._getframe(1)
                while frame.f_code.co_name in ("get", "getenv"):
                    frame = frame.f_back
                module = frame.f_globals.get("__name__", "")
                if not _KNOWN.fullmatch(module) and module not in ("os", "collections.abc"):
                    self._read[name] = module, value
            return value

        environment.__getitem__ = noting
        try:
            yield
        finally:
            environment.__getitem__ = read


def _imported(statement: ast.stmt) -> list[str]:
    """Returns the modules that a statement may import, with their top packages."""
    names = [alias.name for alias in statement.names] if isinstance(statement, (ast.Import, ast.ImportFrom)) else []
    if isinstance(statement, ast.ImportFrom):
        names = [statement.module, *(f"{statement.module}.{name}" for name in names)] if statement.module else names
    return list(dict.fromkeys(one for name in names for one in (name.partition(".")[0], name)))


def _files(module: str, folders: list[str] | None = None) -> list[Path]:
    """Returns the files that an import would run, without running them."""
    files = []
    for part in module.split("."):
        if not (spec := importlib.machinery.PathFinder.find_spec(part, folders)):
            break
        files += [Path(spec.origin)] if spec.origin else []
        folders = list(getattr(spec.submodule_search_locations, "_path", spec.submodule_search_locations or ()))
    return files


def _statements(file: Path, seen: set[Path]) -> Iterator[ast.stmt]:
    """Yields what runs on import, in order. An import of the user's own module yields that module's statements."""
    if file in seen or file.suffix == ".so":
        return
    seen.add(file)
    try:
        body = ast.parse(file.read_bytes()).body
    except (OSError, SyntaxError, ValueError):
        return
    for statement in body:
        level = getattr(statement, "level", 0)
        folders = [os.path.abspath(file.joinpath(*[".."] * level))] if level else None
        found = [one for name in _imported(statement) for one in _files(name, folders)]
        if own := [one for one in found if level or not _installed(one)]:
            if "stoker" in _imported(statement):
                yield statement
            else:
                for one in own:
                    yield from _statements(one, seen)
        elif found or not _imported(statement):
            guard = isinstance(statement, ast.If) and "__name__" in ast.unparse(statement.test)
            if not guard and not isinstance(statement, (ast.FunctionDef, ast.ClassDef)):
                yield statement


def _installed(file: Path) -> bool:
    return bool({"site-packages", "dist-packages"} & set(file.parts)) or Path(os.__file__).parent in file.parents


def fork() -> int:
    sys.stdout.flush()
    sys.stderr.flush()
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", DeprecationWarning)  # The supervisor's threads hold no lock that a child uses.
        return os.fork()


def _started_cuda() -> bool:
    for descriptor in os.listdir("/proc/self/fd"):  # Other libraries start the driver too, which opens this device.
        with contextlib.suppress(OSError):
            if os.readlink(f"/proc/self/fd/{descriptor}") in ("/dev/nvidia-uvm", "/dev/kfd"):
                return True
    if not (cuda := sys.modules.get("torch.cuda")):
        return False
    if not (pid := fork()):
        os._exit(int(cuda._is_in_bad_fork()))
    return os.waitpid(pid, 0)[1] != 0
