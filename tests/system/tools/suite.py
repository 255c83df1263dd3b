"""The suite's cluster, on the machines of the suite `accounts`: n1 and n2 have 4 virtual GPUs each. ada submits."""

import contextlib
import os
import re
import tempfile
import textwrap
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import cluster
import machines
from cluster import TOP, api, output
from fixture import until

HERE = Path(__file__).parent
NODES = ("n1", "n2")
# A copy of the folder `programs` that ada can read.
PROGRAMS = TOP / "programs"


@dataclass(frozen=True)
class Conda:
    """An environment that is installed before the checks that need it."""

    name: str
    packages: str

    @property
    def path(self) -> Path:
        return Path(os.environ["STOKER_TOOLS_ENVS"], self.name)

    def versions(self) -> str:
        found = dict(file.stem.rsplit("-", 2)[:2] for file in self.path.glob("conda-meta/*.json"))
        return ", ".join(f"{name} {found[name]}" for name in re.findall(r"(?:^| )([\w.-]+)", self.packages))


@dataclass(frozen=True)
class Check:
    name: str
    run: Callable[[], None]
    needs: tuple[Conda, ...]


CHECKS: list[Check] = []
OPEN_MPI = Conda("openmpi", "openmpi=5 mpi4py libpmix")
MPICH = Conda("mpich", "mpich mpi4py")


def check(*needs: Conda) -> Callable[[Callable[[], None]], None]:
    """Registers a check."""
    return lambda run: CHECKS.append(Check(run.__name__, run, needs))


def on(machine: str, text: str) -> str:
    """Runs shell text as root."""
    done = machines.run(machine, text)
    assert done.returncode == 0, done
    return done.stdout


def start_cluster(build: str) -> None:
    machines.create(services=False)
    on("head", f"cp -r {HERE}/programs {PROGRAMS}; chmod -R a+rX {PROGRAMS}; mkdir -p stoker/bin")
    if build.endswith(".tar.gz"):
        on("head", f"tar -xzf {build} -C stoker --strip-components=1")
    else:
        on("head", f"ln -s {build} stoker/bin/stoker; cp -r {HERE}/../../../deploy/config stoker")
        on("head", f"cp -r {HERE}/../../../deploy/systemd stoker")
    for machine in machines.ADDRESSES:
        on(machine, f"ln -s {TOP}/stoker /opt; ln -s /opt/stoker/bin/stoker /usr/bin")
        on(machine, "cp -r stoker/config /etc/stoker; cp stoker/systemd/* /etc/systemd/system")
    on("head", "useradd --system --user-group --create-home --home-dir /var/lib/stoker stoker")
    on("head", "echo 'listen: 10.0.0.1' >>/etc/stoker/controller.yaml")
    # The machines share one process table, in which an agent knows its workers by their folder.
    on("n2", "sed -i 's/^dataDir: .*/&-2/' /etc/stoker/agent.yaml; ln -sfn n2.disk/lib/stoker-agent-2 n2")
    machines.start("head")
    until("the controller is up", lambda: "is up" in (TOP / "head.out").read_text())
    for node in NODES:
        said = on("head", "runuser -u stoker -- stoker certs join --config /etc/stoker/controller.yaml")
        invitation = re.findall(r"stoker-join-\S+", said)[0]
        on(node, f"stoker agent --join {invitation} --config /etc/stoker/agent.yaml --join-only")
        machines.start(node)
    until("both nodes are there", lambda: len(api("nodes")["items"]) == len(NODES))


def cancel_jobs() -> None:
    cluster.stoker("root", "cancel", "--user", "ada")


@dataclass(frozen=True)
class Job:
    id: str
    folder: Path

    def state(self) -> str:
        return str(api(f"jobs/{self.id}")["status"]["state"])

    def output(self) -> str:
        file = self.folder / "out"
        return file.read_text() if file.exists() else cluster.stoker("ada", "logs", self.id).stdout

    def ends(self, state: str = "COMPLETED", seconds: int = 240) -> str:
        """Waits for the end, and returns what the job printed."""
        final = ("COMPLETED", "FAILED", "CANCELLED", "TIMED_OUT")
        with contextlib.suppress(AssertionError):  # The next one says more.
            until("the job ends", lambda: self.state() in final, seconds)
        assert self.state() == state, f"job {self.id} is {self.state()}:\n{self.output()}"
        return self.output()


def new_file(name: str, text: str) -> Path:
    folder = Path(tempfile.mkdtemp(dir=TOP / "ada"))
    os.chown(folder, machines.UIDS["ada"], -1)
    (folder / name).write_text(text)
    return folder / name


def sbatch(options: str, script: str, conda: Conda | None = None) -> Job:
    """Submits a script that runs under `bash -e` in a new folder."""
    path = f"export PATH={conda.path}/bin:$PATH\n" if conda else ""
    file = new_file("job.sh", f"#!/bin/bash -e\n#SBATCH -o out {options}\n{path}{textwrap.dedent(script)}\n")
    said = output("ada", "compat", "slurm", "--", "sbatch", "--parsable", "-D", str(file.parent), str(file))
    return Job(re.findall(r"^\d+$", said, re.MULTILINE)[0], file.parent)


def submit(job_file: str) -> Job:
    file = new_file("job.yaml", f"retries: 0\n{textwrap.dedent(job_file)}\n")
    said = output("ada", "submit", str(file), "--parsable", "--workdir", str(file.parent))
    return Job(re.findall(r"^\d+$", said, re.MULTILINE)[0], file.parent)
