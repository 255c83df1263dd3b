"""Prints the public API of a Python package, one fact a line, without importing it. usage: python_api.py FOLDER

An addition that breaks no caller only adds lines. Annotations are left out, because they may be widened.
"""

import ast
import sys
from collections.abc import Iterator
from pathlib import Path

PACKAGE = Path(sys.argv[1])
# Only `Client` makes a `Job`.
INTERNAL = {"stoker.Job.__init__"}
PUBLIC_SUBPACKAGES = ["warm"]


def is_public(name: str) -> bool:
    return not name.startswith("_") or name.endswith("__")


def default(value: ast.expr | None) -> str:
    return f" = {ast.unparse(value)}" if value else ""


def definitions(body: list[ast.stmt]) -> Iterator[tuple[str, ast.stmt]]:
    for node in body:
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
            yield node.name, node
        elif isinstance(node, ast.Assign | ast.AnnAssign):
            targets = node.targets if isinstance(node, ast.Assign) else [node.target]
            yield from ((target.id, node) for target in targets if isinstance(target, ast.Name))


def parse(module: str) -> list[ast.stmt]:
    return ast.parse((PACKAGE / f"{module}.py").read_text(encoding="utf-8")).body


def find(module: str, name: str) -> ast.stmt:
    """Follows imports, so that a definition may move. For a module it returns the import."""
    body = parse(module)
    for node in body:
        if isinstance(node, ast.ImportFrom) and node.level == 1:
            for alias in node.names:
                if (alias.asname or alias.name) == name:
                    return find(str(Path(module).with_name(node.module)), alias.name) if node.module else node
    return dict(definitions(body))[name]


def describe_parameters(name: str, given: ast.arguments) -> Iterator[str]:
    positional = given.posonlyargs + given.args
    defaults = [None] * (len(positional) - len(given.defaults)) + given.defaults
    for position, (one, value) in enumerate(zip(positional, defaults, strict=True)):
        yield f"{name}: position {position} is {'unnamed' if one in given.posonlyargs else one.arg}{default(value)}"
        if not value:
            yield f"{name}: requires position {position}"
    for one, value in zip(given.kwonlyargs, given.kw_defaults, strict=True):
        yield f"{name}: keyword {one.arg}{default(value)}"
        if not value:
            yield f"{name}: requires keyword {one.arg}"
    if given.vararg:
        yield f"{name}: further arguments from position {len(positional)}"
    if given.kwarg:
        yield f"{name}: further keywords"


def describe_class(name: str, node: ast.ClassDef) -> Iterator[str]:
    yield from (f"{name}: extends {ast.unparse(base)}" for base in node.bases)
    if any("dataclass" in ast.unparse(one) for one in node.decorator_list):
        for position, field in enumerate(one for one in node.body if isinstance(one, ast.AnnAssign)):
            yield f"{name}: position {position} is {ast.unparse(field.target)}{default(field.value)}"
            if not field.value:
                yield f"{name}: requires position {position}"
    for member, definition in definitions(node.body):
        if is_public(member) and f"{name}.{member}" not in INTERNAL:
            yield from describe(f"{name}.{member}", definition)
    for one in ast.walk(node):
        if isinstance(one, ast.Attribute) and isinstance(one.ctx, ast.Store) and ast.unparse(one.value) == "self":
            if is_public(one.attr):
                yield f"{name}.{one.attr}: attribute"


def describe(name: str, node: ast.stmt) -> Iterator[str]:
    if isinstance(node, ast.Assign | ast.AnnAssign):
        yield f"{name}: value{default(node.value)}"
    elif isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
        yield f"{name}: {type(node).__name__}"
        yield from (f"{name}: @{ast.unparse(one)}" for one in node.decorator_list)
        if isinstance(node, ast.ClassDef):
            yield from describe_class(name, node)
        else:
            yield from describe_parameters(name, node.args)
    else:
        yield f"{name}: module"


def describe_module(module: str) -> Iterator[str]:
    defined = dict(definitions(parse(module)))
    listed = defined.get("__all__")
    names = ast.literal_eval(listed.value) if isinstance(listed, ast.Assign) else filter(is_public, defined)
    prefix = f"{PACKAGE.name}.{module}".replace("/", ".").removesuffix(".__init__")
    for name in names:
        yield from describe(f"{prefix}.{name}", find(module, name))


modules = [file.stem for file in PACKAGE.glob("*.py") if is_public(file.stem)]
modules += [f"{name}/__init__" for name in PUBLIC_SUBPACKAGES if (PACKAGE / name).is_dir()]
print(*sorted({fact for module in modules for fact in describe_module(module)}), sep="\n")
