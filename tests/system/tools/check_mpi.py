"""Open MPI and MPICH over two nodes: under mpirun, under srun and from a job file."""

import json
import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from ctypes.util import find_library
from typing import Any

import machines
from cluster import TOP, output
from fixture import until
from suite import MPICH, NODES, OPEN_MPI, PROGRAMS, Conda, Job, check, on, sbatch, submit

TWO_NODES = "--nodes=2 --ntasks-per-node=2 --gpus-per-task=2"
PROGRAM = f"python {PROGRAMS}/allreduce.py"


def worlds(text: str) -> list[list[dict[str, Any]]]:
    return [json.loads(line) for line in re.findall(r"\[\{.*\}\]", text)]


def layouts(text: str) -> list[str]:
    """For each run, a letter for each rank: a on the host of rank 0, else b."""
    found = []
    for ranks in worlds(text):
        hosts = [rank["host"] for rank in ranks]
        for rank in ranks:
            assert rank["local"] == hosts.count(rank["host"]), text
            assert rank["notify"] and rank["STOKER_NODE"] == rank["host"], text
        found.append("".join("ab"[host != hosts[0]] for host in hosts))
    return found


def mpirun(conda: Conda) -> None:
    text = sbatch(f"{TWO_NODES} --export=NONE", f"MINE=1 mpirun {PROGRAM}", conda).ends()
    assert layouts(text) == ["aabb"], text
    for rank in worlds(text)[0]:
        assert (rank["RANK"], rank["LOCAL_RANK"], rank["WORLD_SIZE"]) == (None, None, None), text
        assert (rank["CUDA_VISIBLE_DEVICES"], rank["MINE"]) == ("0,1,2,3", "1"), text


@check(OPEN_MPI)
def mpirun_openmpi() -> None:
    mpirun(OPEN_MPI)


@check(MPICH)
def mpirun_mpich() -> None:
    mpirun(MPICH)


@check(OPEN_MPI)
def mpi_pmix() -> None:
    text = sbatch(TWO_NODES, f"srun --mpi=pmix {PROGRAM}", OPEN_MPI).ends()
    assert layouts(text) == ["aabb"], text


def steps(conda: Conda, kind: str) -> None:
    """The last two steps run side by side."""
    script = f"""
        export SLURM_MPI_TYPE={kind}
        srun -n3 {PROGRAM}
        OMPI_MCA_pmix_base_async_modex=1 OMPI_MCA_pmix_base_collect_data=0 srun -m cyclic {PROGRAM}
        srun -r1 -N1 -n2 {PROGRAM}
        srun true
        srun --mpi=auto -n2 {PROGRAM} &
        srun -n2 bash -c '{PROGRAM}'
        wait $!"""
    text = sbatch(TWO_NODES, script, conda).ends()
    assert layouts(text) == ["aab", "abab", "aa", "ab", "ab"] and "srun: warning" not in text, text


@check(OPEN_MPI)
def mpi_steps_openmpi() -> None:
    steps(OPEN_MPI, "pmix_v3")


@check(MPICH)
def mpi_steps_mpich() -> None:
    steps(MPICH, "pmi2")


@check(OPEN_MPI, MPICH)
def mpi_steps_without_type() -> None:
    """Nothing in the command shows MPI. One task, `--mpi=none` and a task's own mpirun still work."""
    script = f"""
        export COMMAND='{PROGRAM}'
        srun sh -c '$COMMAND' || echo refused
        srun -n1 {PROGRAM}
        srun -N1 -n2 --mpi=none {PROGRAM}
        srun -n2 sh -c '[ $SLURM_PROCID = 1 ] || mpirun -n 2 $COMMAND'"""
    for conda in (OPEN_MPI, MPICH):
        text = sbatch(TWO_NODES, script, conda).ends()
        assert "refused" in text and "--mpi=auto" in text and layouts(text) == ["a", "a", "a", "ab"], text


@check()
def mpi_client_libraries() -> None:
    for kind, package in (("pmix", "libpmix2"), ("pmi2", "libpmi2-0")):
        if find_library(kind):
            sbatch(TWO_NODES, f"srun --mpi={kind} python3 {PROGRAMS}/pmi_clients.py {kind}").ends()
        else:
            print(f"skipped: no lib{kind} (Debian package {package})")


def nothing_left() -> None:
    pattern = "[a]llreduce.py|[M]piServer|[p]rted|[h]ydra_pmi"
    until("no process is left", lambda: not on("head", f"grep -lsE '{pattern}' /proc/[0-9]*/cmdline || :"))


def faults(conda: Conda, kind: str) -> None:
    """The script outlives its steps, so that the end of the job cleans up nothing."""
    last = f"sh -c '[ $SLURM_PROCID != 3 ] || exec $0 $1; exec {PROGRAM}'"
    cases = {
        f"{PROGRAM} abort": (7, "rank 3 on n. aborted with code 7"),
        f"{PROGRAM} kill": (137, "rank 3 on n. exited with code 137 .signal 9. before MPI_Finalize"),
        f"{PROGRAM} exit": (1, "rank 3 on n. exited with code 0 before MPI_Finalize"),
        f"{last} true": (1, "rank 3 on n. exited with code 0 while others wait for it in MPI_Init"),
        f"{last} sleep 600": (1, "waited 10 s in MPI_Init for rank 3 on n.;"),
    }
    if kind == "pmix":
        cases[f"{PROGRAM} late"] = (1, "waited 10 s in a fence for .*rank 3")
    lines = [f"srun --mpi={kind} {words} 2>{i} || echo code $? >>{i}" for i, words in enumerate(cases)]
    job = sbatch(TWO_NODES, "\n".join(["export SLURM_PMIX_TIMEOUT=10", *lines, "touch over; sleep 600"]), conda)
    for i, (code, cause) in enumerate(cases.values()):
        until(cause, (job.folder / (str(i + 1) if i + 1 < len(cases) else "over")).exists)
        text = (job.folder / str(i)).read_text()
        assert re.search(f"srun: error: {cause}", text) and text.endswith(f"code {code}\n"), text
    nothing_left()
    assert "sm_segment" not in on("head", "find /dev/shm")
    output("ada", "cancel", job.id)


@check(OPEN_MPI)
def mpi_faults_openmpi() -> None:
    faults(OPEN_MPI, "pmix")


@check(MPICH)
def mpi_faults_mpich() -> None:
    faults(MPICH, "pmi2")


def waiting(launcher: str, conda: Conda, options: str = "") -> Job:
    job = sbatch(f"{TWO_NODES} {options}", f"{launcher} {PROGRAM} wait", conda)
    until("the ranks run", (job.folder / "waiting").exists)
    return job


@check(OPEN_MPI, MPICH)
def mpi_hangs() -> None:
    for launcher, conda in (("mpirun", OPEN_MPI), ("mpirun", MPICH), ("srun --mpi=pmix", OPEN_MPI)):
        output("ada", "cancel", waiting(launcher, conda).id)
        nothing_left()
    waiting("mpirun", OPEN_MPI, "--time=1").ends("TIMED_OUT")
    nothing_left()


def restart_agents() -> None:
    for node in NODES:
        machines.stop(node)
        (TOP / f"{node}.out").write_text("")
        machines.start(node)
    until("both are back", lambda: all("registered as" in (TOP / f"{node}.out").read_text() for node in NODES))


@check(OPEN_MPI)
def mpi_restart_and_other_user() -> None:
    """bob holds a silent connection to every port of the step's servers."""
    job = waiting("srun --mpi=auto", OPEN_MPI)
    callers = []
    for node in NODES:
        for port in re.findall(r':(\d+) .*"java".*uid:42001', on(node, "ss -ltnpe")):
            bob = [*machines.entries[node], "setpriv", "--reuid=bob", "--regid=lab", "--clear-groups"]
            callers.append(subprocess.Popen([*bob, "bash", "-c", f"exec sleep 600 </dev/tcp/127.0.0.1/{port}"]))
    assert len(callers) == 5, callers
    restart_agents()
    (job.folder / "go").touch()
    assert layouts(job.ends(seconds=60)) == ["aabb"], job.output()
    for caller in callers:
        caller.kill()


@contextmanager
def settings(*of_nodes: str) -> Iterator[None]:
    files = [TOP / f"{node}.disk/etc/stoker/agent.yaml" for node in NODES]
    before = {file: file.read_text() for file in files}
    for file, more in zip(files, of_nodes, strict=True):
        file.write_text(f"{before[file]}\n{more}\n")
    restart_agents()
    try:
        yield
    finally:
        for file in files:
            file.write_text(before[file])
        restart_agents()


@check(OPEN_MPI)
def mpi_settings() -> None:
    own = f"pmixLibrary: {OPEN_MPI.path}/lib/libpmix.so.2"
    with settings(*[f"{own}\nmpiDefault: pmix"] * 2):
        steps(OPEN_MPI, "")
        text = sbatch(TWO_NODES, f"srun printenv PMIX_VERSION; mpirun {PROGRAM}", OPEN_MPI).ends()
        assert layouts(text) == ["aabb"] and re.search(r"^5\.", text, re.MULTILINE), text
    with settings(own, "pmixLibrary: /none/libpmix.so"):
        for option in ("--mpi=pmix", "--mpi=auto", "--mpi=auto -w n2 -n2"):
            text = sbatch(TWO_NODES, f"srun {option} {PROGRAM}", OPEN_MPI).ends("FAILED")
            assert "n2: found no libpmix" in text, text
        nothing_left()


@check(OPEN_MPI, MPICH)
def mpi_job_file() -> None:
    for conda, launcher, run in (
        (OPEN_MPI, "mpi", PROGRAM),
        (MPICH, "mpi", PROGRAM),
        (OPEN_MPI, "batch\nonePerNode: true\nranksPerWorker: 2", f"mpirun --hostfile $STOKER_HOSTFILE {PROGRAM}"),
    ):
        path = f"env: {{PATH: '{conda.path}/bin:/usr/bin:/bin'}}"
        text = submit(f"launcher: {launcher}\nworkers: 2\ngpus: 2\n{path}\nrun: cat $STOKER_HOSTFILE; {run}").ends()
        assert layouts(text) == ["aabb"] and "n1 slots=2" in text and "n2 slots=2" in text, text


@check(OPEN_MPI, MPICH)
def mpi_job_file_with_mpirun() -> None:
    for conda in (OPEN_MPI, MPICH):
        run = f"PATH={conda.path}/bin:$PATH; mpirun -n 2 {PROGRAM}"
        text = submit(f"launcher: mpi\nworkers: 2\ngpus: 2\nrun: {run}").ends("FAILED")
        assert "set launcher: batch" in text and not worlds(text), text


@check(OPEN_MPI)
def mpi_whole_nodes() -> None:
    """A step may start more tasks than the job named, and place each by a host file."""
    script = f"""
        echo "has $SLURM_GPUS_ON_NODE GPUs"
        echo "tasks $(srun --ntasks-per-node=8 hostname | wc -l)"
        export SLURM_HOSTFILE=$TMPDIR/hosts
        scontrol show hostnames | tac > $SLURM_HOSTFILE
        scontrol show hostnames >> $SLURM_HOSTFILE
        srun --mpi=pmix --distribution=arbitrary {PROGRAM}
    """
    text = sbatch("--nodes=2 --exclusive --ntasks-per-node=1", script, OPEN_MPI).ends()
    assert "has 4 GPUs" in text and "tasks 16" in text, text
    assert layouts(text) == ["abba"], text
