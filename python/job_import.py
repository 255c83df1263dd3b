"""What `import stoker` finds in a job. PYTHONPATH comes before installed packages, so this looks for those first."""

import importlib.machinery
import importlib.util
import os
import sys


def _load() -> None:
    on_path = importlib.machinery.PathFinder
    others = [folder for folder in sys.path if not os.path.isdir(os.path.join(folder, ".bundled", "stoker"))]
    own = on_path.find_spec("stoker", others)
    # Editable installs have finders of their own, after the one for paths.
    for finder in reversed(sys.meta_path):
        if own or finder is on_path:
            break
        own = finder.find_spec("stoker", None) if hasattr(finder, "find_spec") else None
    bundled = os.path.join(os.path.dirname(__file__), ".bundled")
    spec = own if own and own.loader else on_path.find_spec("stoker", [bundled])
    if not spec or not spec.loader:
        raise ImportError("the node's copy of the package stoker is incomplete; see its agent's log")
    module = importlib.util.module_from_spec(spec)
    if own and own is not spec:  # The user's folder has no __init__.py.
        module.__path__[:0] = own.submodule_search_locations or []
    sys.modules["stoker"] = module
    spec.loader.exec_module(module)


_load()
