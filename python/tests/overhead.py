"""Prints what protection adds to a step, over paired runs of two ranks: PYTHONPATH=python python overhead.py [PAIRS]"""

import random
import statistics
import sys

from stoker.resume import _training
from test_resume import ResumeTest

MODES = {"plain": (False, True), "framework": (True, True), "warm": (True, False)}
POLL_SECONDS = _training._POLL_SECONDS


class Gang(ResumeTest):
    def patch(self):
        _training._POLL_SECONDS = POLL_SECONDS  # The tests let ranks communicate in every step; a job's do not.


def step_milliseconds(script, protected, plain):
    gang = Gang()
    gang.setUp()
    gang.attempts(script, protected, plain=plain, EPOCHS=10)
    began = {event["step"]: event["at"] for event in gang.events("batch") if event["rank"] == 0}
    gang.doCleanups()
    # A save follows every fourth step.
    return 1000 * statistics.mean(began[step + 1] - began[step] for step in range(8, 39) if step % 4 != 3)


for script in ("transformers", "lightning"):
    runs = [
        {mode: step_milliseconds(script, *MODES[mode]) for mode in random.sample(list(MODES), len(MODES))}
        for _ in range(int(sys.argv[1]) if sys.argv[1:] else 10)
    ]
    print(f"{script}: {statistics.mean(run['plain'] for run in runs):.1f} ms a step")
    for mode in ("framework", "warm"):
        added = [run[mode] - run["plain"] for run in runs]
        print(f"  {mode}: {statistics.mean(added):+.2f} ± {2 * statistics.stdev(added) / len(added) ** 0.5:.2f} ms")
