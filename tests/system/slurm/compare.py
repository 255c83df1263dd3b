"""Runs the same calls under Slurm and under Stoker, and compares their output and exit codes.

usage: compare.py stoker [WORD]   Stoker gives Slurm's recorded answers, or the differences of the manual
       compare.py check [WORD]    Slurm still gives them; this and the next two need tests/system/slurm.sh
       compare.py record [WORD]   writes Slurm's answers into the files, and draws the random calls again
       compare.py steps           times 1,000 short steps under both

A WORD `sites/NAME` starts that folder's configuration, and runs its calls. The WORD `modules` runs modules.txt.

In the files, a line `$ COMMAND` is a call, and the lines below it are Slurm's answer. A line `= KEY` follows where
Stoker differs on purpose, with Stoker's answer below it. The manual's table of differences has a row for each key.
"""

import dataclasses
import random
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import clusters
from fixture import keep_failure

HERE = Path(__file__).resolve().parent
MANUAL = HERE.parents[2] / "docs/reference/slurm-commands.md"
FILES = (HERE / "calls.txt", HERE / "random.txt")
RANDOM_CALLS = 60
MIN_AGREEMENT = 0.95


@dataclasses.dataclass
class Call:
    command: str
    comments: list[str] = dataclasses.field(default_factory=list)
    slurm: list[str] = dataclasses.field(default_factory=list)
    difference: str = ""
    stoker: list[str] = dataclasses.field(default_factory=list)

    def text(self) -> str:
        own = [f"= {self.difference}", *self.stoker] if self.difference else []
        return "".join(f"{line}\n" for line in [*self.comments, f"$ {self.command}", *self.slurm, *own])


def read(file: Path) -> list[Call]:
    calls: list[Call] = []
    comments: list[str] = []
    for line in file.read_text().splitlines():
        if line.startswith("$ "):
            calls.append(Call(line[2:], comments))
            comments = []
        elif not line or line.startswith("# "):
            comments.append(line)
        elif line.startswith("= "):
            calls[-1].difference = line[2:]
        else:
            (calls[-1].stoker if calls[-1].difference else calls[-1].slurm).append(line)
    return calls


def draw(seed: int) -> str:
    """Returns a job whose options fit the site, with two steps that fit the job."""
    dice = random.Random(seed)
    nodes, each, cores = dice.choice([1, 2]), dice.choice([1, 2, 4]), dice.choice([0, 1, 2])
    gpus = dice.choice([0, each, 4])
    count = dice.choice([f"--ntasks-per-node={each}", f"-n{nodes * each} --ntasks-per-node={each}"])
    job = [f"-N{nodes}", count, f"-c{cores}" if cores else ""]
    if gpus:
        job.append(dice.choice([f"--gres=gpu:{gpus}", f"--gpus-per-node={gpus}", f"--gpus-per-task={gpus // each}"]))
    job.append(dice.choice(["", "--mem=2G", "--mem-per-cpu=200", "--mem-per-gpu=500M" if gpus else "--mem=1500"]))
    steps = []
    for _ in range(2):
        used = dice.randint(1, nodes)
        size = dice.choice([f"-N{used} -n{used * dice.randint(1, each)}", "-N1 -n1", ""])
        extra = dice.choice(["", "--exact", "--overlap", "-c1", "--mem=100"])
        own = dice.choice(["", "--gpus-per-task=1"]) if gpus and "--gpus-per-task" in job[3] else ""
        steps.append(" ".join(filter(None, ["sizes", size, extra, own])))
    script = "show NNODES NTASKS TASKS_PER_NODE CPUS_ON_NODE CPUS_PER_TASK GPUS_ON_NODE MEM_PER_NODE MEM_PER_GPU"
    return f"job '{'; '.join([script, *steps])}' {' '.join(filter(None, job))}"


def run(command: str, variables: clusters.Variables, work: Path) -> tuple[list[str], str]:
    """Returns the answer without job numbers, and the errors. Whatever the call has left is cancelled."""
    folder = tempfile.mkdtemp(dir=work)
    clean_up = "J=$(squeue -h -o %F | sort -u | paste -sd,); [[ -z $J ]] || { end; await is_gone; }"
    script = f'. "$CALLS"\ntimeout 90 bash -c \'. "$CALLS"; eval "$0"\' "$0"\ncode=$?\n{clean_up}\nexit $code'
    done = subprocess.run(
        ["bash", "-c", script, command],
        cwd=folder,
        env=variables | {"CALLS": str(HERE / "calls.bash")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=300,
    )
    text = re.sub(r"(?<!\d)0*7\d{4}(?!\d)", "JOB", done.stdout.replace(folder, "DIR"))
    text = re.sub(rf"(?<![\w/]){re.escape(clusters.user())}\b", "USER", text)
    lines = [f"  {line.rstrip()}".rstrip() or "  ." for line in text.splitlines()]
    return lines + ([f"exit {done.returncode}"] if done.returncode else []), done.stderr


def compare(mode: str, word: str, work: Path) -> int:
    site = clusters.SITE
    files = {file: read(file) for file in FILES}
    if word.startswith("sites/"):
        site, word = HERE / word, "."
        files = {site / "calls.txt": read(site / "calls.txt")}
        work.chmod(0o755)
    if word == "modules":
        files, word = {HERE / "modules.txt": read(HERE / "modules.txt")}, "."
    if mode == "record" and not word:
        known = {call.command: call for call in files[FILES[1]]}
        files[FILES[1]] = [known.get(draw(seed), Call(draw(seed))) for seed in range(RANDOM_CALLS)]
    calls = [call for some in files.values() for call in some if re.search(word, call.command)]
    wrong = 0
    with (clusters.stoker if mode == "stoker" else clusters.slurm)(work, site) as variables:
        for call in calls:
            answer, errors = run(call.command, variables, work)
            expected = call.stoker if mode == "stoker" and call.difference else call.slurm
            if mode == "record":
                call.slurm = answer
            elif answer != expected:
                wrong += 1
                report = [f"$ {call.command}", "expected", *expected, "found", *answer, *errors.splitlines()[:5]]
                print("".join(f"failure: {line}\n" for line in report), flush=True)
        if wrong:
            keep_failure(work)
    if mode == "record":
        for file, some in files.items():
            file.write_text("".join(call.text() for call in some))
    return wrong + (0 if word else check_differences(calls))


def check_differences(calls: list[Call]) -> int:
    differing = [call for call in calls if call.difference]
    rows = set(re.findall(r"^\| ([^|]+?) \|", MANUAL.read_text(), re.MULTILINE))
    problems = [f"{MANUAL.name} has no row `{key}`" for key in {call.difference for call in differing} - rows]
    problems += [f"no difference in `{call.command}`" for call in differing if call.stoker == call.slurm]
    # Where only the version differs, Stoker follows the newer Slurm.
    own = [call for call in differing if call.difference != "newer Slurm"]
    if len(own) > (1 - MIN_AGREEMENT) * len(calls):
        problems.append(f"{len(own)} of {len(calls)} calls differ")
    print(f"{len(calls)} calls: {len(calls) - len(differing)} agree, {len(differing) - len(own)} follow newer Slurm")
    print("".join(f"failure: {problem}\n" for problem in problems), end="")
    return len(problems)


def time_steps(work: Path) -> int:
    """Sixteen at a time through `xargs`, then all at once, so that the allocation is the queue."""
    scripts = {
        "16 at a time": "seq 1000 | xargs -P16 -I{} srun -N1 -n1 --exact true",
        "all at once": "for _ in $(seq 1000); do srun -N1 -n1 --exact true 2>/dev/null & done; wait",
    }
    for name, cluster in (("Stoker", clusters.stoker), ("Slurm", clusters.slurm)):
        (work / name).mkdir()
        with cluster(work / name) as variables:
            for label, script in scripts.items():
                all_ran = "[ $(srun -N1 -n1 printenv SLURM_STEP_ID) = 1000 ]"
                (work / "steps.sh").write_text(f"#!/bin/bash\n{script}\n{all_ran}\n")
                begun = time.monotonic()
                job = ["sbatch", "-Q", "--wait", "-o", "/dev/null", "-N2", "--ntasks-per-node=8", "steps.sh"]
                subprocess.run(job, cwd=work, env=variables, check=True, timeout=1800)
                print(f"{name}, {label}: {time.monotonic() - begun:.0f} s", flush=True)
    return 0


def main(mode: str = "", word: str = "") -> int:
    if mode not in ("stoker", "check", "record", "steps"):
        raise SystemExit(__doc__)
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as work:
        return time_steps(Path(work)) if mode == "steps" else min(1, compare(mode, word, Path(work)))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
