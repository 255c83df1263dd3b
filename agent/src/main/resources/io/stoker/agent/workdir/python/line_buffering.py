"""The `sitecustomize` of jobs. Unbuffered, `print` writes a line in pieces, and those of ranks would mix in the log."""

import io
import os
import sys

_OLDEST_PYTHON = (3, 9)
_STACK_SIGNAL = 61

if os.environ.get("STOKER_PYTHON_LINES") and "-u" not in getattr(sys, "orig_argv", ()):
    for _stream in (sys.stdout, sys.stderr):
        if isinstance(_stream, io.TextIOWrapper) and hasattr(_stream, "reconfigure"):
            _stream.reconfigure(line_buffering=True, write_through=False)

# `stoker stacks` sends this signal to processes that have this file, and reads it. The handler needs no interpreter
# lock, so it answers inside a hung call. Reading other threads' stacks without that lock could crash the process.
try:
    import faulthandler

    _path = os.path.join(os.environ.get("TMPDIR", "/tmp"), str(os.getpid()) + ".stoker-stack")
    _file = os.open(_path, os.O_CREAT | os.O_EXCL | os.O_WRONLY, 0o600)
    os.unlink(_path)
    faulthandler.register(_STACK_SIGNAL, _file, all_threads=False)
except (ImportError, OSError):
    pass

# This module hides the installation's own, which must still run. Python ignores the error if there is none.
_folder = os.path.dirname(__file__)
_place = sys.path.index(_folder)
_module = sys.modules.pop(__name__)
del sys.path[_place]
try:
    __import__(__name__)
finally:
    sys.path.insert(_place, _folder)
    if os.environ.get("STOKER_CHECKPOINT_FRAMEWORK") == "auto" and sys.version_info[:2] >= _OLDEST_PYTHON:
        try:
            __import__("stoker.resume").resume._install()
        except ImportError:
            sys.stderr.write("checkpoint.framework has no effect: the job's own package stoker is older than 0.4\n")
