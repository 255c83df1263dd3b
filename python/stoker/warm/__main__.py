"""usage: python -m stoker.warm SCRIPT|-m MODULE [ARGUMENT...]

Runs a training script as a rank of a job with `launcher: ranks` and `retries.scope: worker`. When a rank fails, the
script continues from the state of the others.
"""

import os
import sys
import time

from .. import worker
from .._errors import StokerError
from .._ranks import ranks_of_worker
from .._rpc import POLL_SECONDS
from ._script import Script
from ._supervisor import Supervisor


def _await_promotion() -> None:
    """A spare waits until its agent has written the variables of the worker that it replaces."""
    if not (path := os.environ.pop("STOKER_SPARE_FILE", "")):
        return
    index = str(ranks_of_worker()[1]).encode()
    while not os.path.exists(path):
        time.sleep(POLL_SECONDS)
    with open(path, "rb") as file:
        for entry in file.read().split(b"\0")[:-1]:
            rank, _, variable = entry.partition(b":")
            name, _, value = variable.partition(b"=")
            if rank in (b"", index):
                os.environb[name] = value


def main() -> None:
    if sys.argv[1:] in (["-h"], ["--help"]):
        print(__doc__)
        return
    try:
        script = Script(sys.argv[1:])
        if not os.environ.get("STOKER_GANG_FILE"):
            run = script.run
        else:
            worker.should_stop()  # Installs the signal handler before the slow imports.
            script.preload()
            _await_promotion()
            script.check_variables()
            run = script.run if script.uses_training else Supervisor(script).run().run
    except StokerError as refused:
        sys.exit(f"stoker.warm: {refused}")
    run()


main()
