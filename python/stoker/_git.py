"""Which files of a folder are uploaded, by the rules of the CLI's `GitSelection`."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

from ._config import read_text

_GLOB = re.compile(r"(?<![^/])\*{2,}(/|$)|\*+|\[[!^]?\]?(?:\[:\w+:\]|[^]])*\]|\\?.")
_CLASSES = {"digit": "0-9", "lower": "a-z", "upper": "A-Z", "alpha": "a-zA-Z", "alnum": "a-zA-Z0-9", "space": r"\s"}


def select(folder: Path, ignores: Callable[[Path], bool] | None = None) -> Iterator[Path]:
    """Yields the folder, and what Git does not ignore below it; each folder comes before its content."""
    if ignores is None or (folder / ".git").exists():
        ignores = _ask_git(folder) or _IgnoreFiles(folder).ignores
    yield folder
    for path in sorted(folder.iterdir()):
        if path.name != ".git" and not ignores(path):
            with suppress(FileNotFoundError):  # Another program may delete it meanwhile.
                yield from select(path, ignores) if is_folder(path) else [path]


def is_folder(path: Path) -> bool:
    return not path.is_symlink() and path.is_dir()


def commit_variables(folder: Path) -> dict[str, str]:
    ids = _git(folder, "rev-parse HEAD HEAD:./")
    if not ids:
        return {}
    clean = _git(folder, "status --porcelain --untracked-files=normal .") == ""
    return {"STOKER_GIT_COMMIT": ids.split()[0], "STOKER_GIT_DIRTY": "0" if clean else "1"}


def _ask_git(folder: Path) -> Callable[[Path], bool] | None:
    listed = _git(folder, "ls-files -z --others --ignored --exclude-standard --directory")
    paths = {folder / name for name in (listed or "").split("\0") if name}
    if listed is None or folder in paths:
        return None
    # Git also lists a folder whose files are all ignored. That one is sent empty.
    return (paths - {parent for path in paths for parent in path.parents}).__contains__


def _git(folder: Path, words: str) -> str | None:
    of_hook = ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE")
    variables = {name: value for name, value in os.environ.items() if name not in of_hook}
    command = ["git", "--no-optional-locks", "-c", "core.fsmonitor=", *words.split()]
    try:
        output = subprocess.check_output(command, cwd=folder, env=variables, stderr=subprocess.DEVNULL, timeout=120)
    except (OSError, subprocess.SubprocessError):
        return None
    return os.fsdecode(output)


class _IgnoreFiles:
    def __init__(self, root: Path) -> None:
        top = next((folder for folder in (root, *root.parents) if os.path.exists(folder / ".git")), root)
        self._rules = {top: [*_rules(top, ".git/info/exclude"), *_rules(top, ".gitignore")]}

    def ignores(self, path: Path) -> bool:
        name = path.as_posix() + ("/" if is_folder(path) else "")
        return next((ignored for pattern, ignored in reversed(self._of(path.parent)) if pattern.fullmatch(name)), False)

    def _of(self, folder: Path) -> list[tuple[re.Pattern[str], bool]]:
        if folder not in self._rules:
            self._rules[folder] = [*self._of(folder.parent), *_rules(folder, ".gitignore")]
        return self._rules[folder]


def _rules(folder: Path, name: str) -> Iterator[tuple[re.Pattern[str], bool]]:
    file = folder / name
    for line in read_text(file).split("\n") if file.is_file() and not file.is_symlink() else []:
        line = re.sub(r"(?<!\\) +$", "", line)
        glob = line.removeprefix("!").removesuffix("/")
        if glob and line[0] != "#":
            start = re.escape(folder.as_posix().rstrip("/")) + ("/" if "/" in glob else "/(?:.*/)?")
            end = "(?<!/)/" if line.endswith("/") else "(?<!/)/?"
            with suppress(re.error):  # In Git too, a malformed pattern matches nothing.
                yield re.compile(start + _GLOB.sub(_regex, glob.removeprefix("/")) + end, re.S), line[0] != "!"


def _regex(found: re.Match[str]) -> str:
    part = found[0]
    if part[0] == "*":
        return "[^/]*" if found[1] is None else "(?:.*/)?" if found[1] else ".+"
    if part[0] == "[":
        inner = re.sub(r"\[:(\w+):\]", lambda named: _CLASSES.get(named[1], ""), re.sub("^!", "^", part[1:]))
        return "(?!/)[" + inner.replace("[", r"\[") if inner else "(?!)"
    return "[^/]" if part == "?" else re.escape(part[-1])
