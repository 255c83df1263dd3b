"""Prints examples/traces/small-site.txt: drawn jobs that a real Slurm has scheduled and recorded."""

import random
import tempfile
import time
from pathlib import Path

import clusters
from fixture import until

COLUMNS = "JobID,User,Account,Partition,QOS,Priority,Submit,Eligible,Start,Elapsed,Timelimit,State,AllocTRES"
JOBS = 60


def main() -> None:
    draws = random.Random(1)
    with tempfile.TemporaryDirectory() as folder, clusters.slurm(Path(folder)) as variables:
        site = clusters.Site(Path(folder), variables)
        for _ in range(JOBS):
            nodes, gpus = draws.choice([(1, 0), (1, 1), (1, 1), (1, 1), (1, 2), (1, 2), (1, 4), (2, 2)])
            size = [f"--nodes={nodes}", "--cpus-per-task=2", *([f"--gres=gpu:{gpus}"] if gpus else [])]
            site.run("sbatch", *size, "--time=1", f"--wrap=sleep {draws.randint(10, 55)}")
            time.sleep(draws.expovariate(1 / 7))
        until("the last jobs", lambda: not site.run("sacct", "-nX", "--state=PENDING,RUNNING"), 300)
        print(site.run("sacct", "-aXP", "-S", "now-1hour", "-o", COLUMNS), end="")


if __name__ == "__main__":
    main()
