"""Starts the site of the folder `site` under Slurm and under Stoker: two nodes with 8 cores and 4 GPUs each."""

import contextlib
import os
import re
import shutil
import socket
import stat
import subprocess
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from fixture import Daemons

SITE = Path(__file__).resolve().parent / "site"
STOKER = os.environ.get("STOKER_LAUNCHER", str(SITE.parents[3] / "stoker"))
FIRST_JOB = 70_000
Variables = dict[str, str]


class Site(Daemons):
    def run(self, *argv: str, check: bool = True) -> str:
        done = subprocess.run(argv, env=self.variables, cwd=self.work, capture_output=True, text=True, timeout=120)
        if check and done.returncode:
            raise SystemExit(f"failure: {' '.join(argv)}: {done.stdout}{done.stderr}")
        return done.stdout if done.returncode == 0 else ""

    def add_packages(self, *names: str) -> None:
        """Lays the unpacked packages that these variables name over the test host's /usr."""
        if folders := "".join(f"{os.environ[name]}/usr:" for name in names if name in os.environ):
            self.run("mount", "-t", "overlay", "overlay", "-o", f"lowerdir={folders}/usr", "/usr")

    def wait_for_nodes(self) -> None:
        query = ("sinfo", "-h", "-t", "idle", "-o", "%N")
        self.await_start("n2", lambda: self.run(*query, check=False).strip() == "n[1-2]")


def base_variables(work: Path) -> Variables:
    return {"PATH": "/usr/local/bin:/usr/bin:/bin:/usr/sbin", "HOME": str(work), "LANG": "C.UTF-8", "TZ": "UTC"}


def copy_site(site: Path, work: Path) -> None:
    """A folder of `sites` has only the files in which it differs."""
    shutil.copytree(SITE, work / "site")
    shutil.copytree(site, work / "site", dirs_exist_ok=True)


@contextlib.contextmanager
def slurm(work: Path, site: Path = SITE) -> Iterator[Variables]:
    """Needs a test host, whose /usr gets Slurm's files."""
    variables = base_variables(work) | {"SLURM_CONF": str(work / "site/slurm.conf")}
    with Site(work, variables) as daemons:
        daemons.add_packages("SLURM_FILES", "MODULE_FILES")
        socket.sethostname("localhost")
        # Name lookups only return IPv4 addresses on a host that has another than 127.0.0.1.
        daemons.run("ip", "address", "add", "127.0.0.2/8", "dev", "lo")
        for folder in ("munge", "slurm/state", "slurm/n1", "slurm/n2"):
            os.makedirs(f"/run/{folder}")
        for gpu in range(4):
            os.mknod(f"/run/slurm/gpu{gpu}", stat.S_IFCHR | 0o666, os.makedev(195, gpu))
        copy_site(site, work)
        start_accounting(daemons)
        # A partition's QOS must exist when slurmctld starts, and only slurmctld makes GPUs known to the accounting.
        for qos in re.findall(r"^QOS - '(\w+)'", (work / "site/accounts.cfg").read_text(), re.MULTILINE)[1:]:
            daemons.run("sacctmgr", "-i", "add", "qos", qos)
        daemons.start("slurmctld", "/usr/sbin/slurmctld", "-D")
        for node in ("n1", "n2"):
            daemons.start(node, "/usr/sbin/slurmd", "-D", "-N", node)
        daemons.wait_for_nodes()
        load_accounts(daemons)
        yield variables


def start_accounting(daemons: Site) -> None:
    work = daemons.work
    secrets = {
        work / "munge.key": os.urandom(64).hex(),
        work / "site/slurmdbd.conf": "DbdHost=localhost\nSlurmUser=root\nPidFile=/run/slurm/dbd.pid\n"
        "StorageType=accounting_storage/mysql\nStorageHost=127.0.0.1\nStorageUser=root\n",
    }
    for file, text in secrets.items():
        file.write_text(text)
        file.chmod(0o600)
    daemons.start("munge", "munged", "-Ff", f"--key-file={work}/munge.key", f"--seed-file={work}/munge.seed")
    os.makedirs("/run/mysqld/data")
    options = ["--no-defaults", "--user=root", "--datadir=/run/mysqld/data", "--innodb-log-file-size=8M"]
    daemons.run("mariadb-install-db", *options, "--force", "--skip-test-db")
    daemons.start("mariadb", "mariadbd", *options, "--bind-address=127.0.0.1", "--skip-grant-tables")
    daemons.await_start("mariadb", lambda: daemons.run("mariadb", "--no-defaults", "-e", "select 1", check=False))
    daemons.start("slurmdbd", "slurmdbd", "-D")
    daemons.await_start("slurmdbd", lambda: daemons.run("sacctmgr", "show", "qos", check=False))
    daemons.run("sacctmgr", "-i", "add", "cluster", "stoker")


def load_accounts(daemons: Site) -> None:
    """Adds the dump line by line: `sacctmgr load` of 22.05 reads no QOS."""
    parent = "root"
    for line in (daemons.work / "site/accounts.cfg").read_text().replace("'", "").splitlines()[1:]:
        kind, fields = line.split(" - ")
        name, *values = fields.split(":")
        if kind == "Parent":
            parent = name
        elif kind == "QOS":
            daemons.run("sacctmgr", "-i", "modify", "qos", name, "set", *values)
        elif kind == "Cluster":
            daemons.run("sacctmgr", "-i", "modify", "account", "root", "set", *values, check=False)
        elif (kind, parent) != ("User", "root"):
            place = {"Account": [f"Parent={parent}"], "User": [f"Account={parent}"]}[kind]
            own = [value for value in values if not value.startswith("DefaultAccount")]
            daemons.run("sacctmgr", "-i", "add", kind, name, *place, *own)
    daemons.run("sacctmgr", "-i", "modify", "user", "root", "set", "DefaultAccount=main")
    query = ("scontrol", "show", "assoc_mgr", "users=root", "flags=users")
    daemons.await_start("slurmctld", lambda: "DefAccount=main" in daemons.run(*query, check=False))


def free_addresses(count: int) -> list[str]:
    """Returns ports on an address of this process's own, so that no other test takes them meanwhile."""
    host = f"127.{100 + os.getpid() % 100}.{os.getpid() // 100 % 250}.1"
    return [f"{host}:{7300 + number}" for number in range(count)]


@contextlib.contextmanager
def stoker(work: Path, site: Path = SITE) -> Iterator[Variables]:
    """Sets the site up as an administrator would, from what `stoker import slurm-site` writes."""
    http, raft, agents = free_addresses(3)
    variables = base_variables(work) | {"STOKER_SERVER": f"http://{http}", "STOKER": STOKER, "STOKER_MAVEN": "no"}
    variables["PATH"] = f"{work}/bin:{variables['PATH']}"
    (work / "hosts").write_text(f"127.0.0.1 localhost n1 n2 {socket.gethostname()}\n")
    # Only for the daemons: with this variable, each command would start its own Java.
    daemon = ["env", f"STOKER_JAVA_OPTS=-Djdk.net.hosts.file={work}/hosts", STOKER]
    (work / "host/sys/devices/system/cpu").mkdir(parents=True)
    (work / "host/sys/devices/system/cpu/online").write_text("0-7\n")
    (work / "host/proc").mkdir()
    (work / "host/proc/meminfo").write_text(f"MemTotal: {16_000 << 10} kB\n")
    with Site(work, variables) as daemons:
        daemons.add_packages("MODULE_FILES")
        copy_site(site, work)
        accounts = work / "site/accounts.cfg"
        accounts.write_text(accounts.read_text().replace("User - 'root'", f"User - '{user()}'"))
        daemons.run(STOKER, "import", "slurm-site", "site", "--out", "imported")
        daemons.run(STOKER, "compat", "slurm", "--install", "bin")
        for node, verb in (("n1", ["up", "--insecure-loopback", "--http", http, "--raft", raft]), ("n2", ["agent"])):
            settings = work / f"imported/agents/{node}.yaml"
            # Virtual GPUs stand in for the site's cards.
            settings.write_text(settings.read_text().replace("expectedGpus", "gpus"))
            places = ["--config", str(settings), "--data-dir", f"{work}/{node}"]
            daemons.start(node, *daemon, *verb, *places, "--agents", agents, "--host-root", f"{work}/host")
            daemons.await_start(node, partial(daemons.run, STOKER, "node", node, check=False))
        # The tasks of one array take the numbers below Slurm's first.
        daemons.run("scancel", daemons.run("sbatch", "--parsable", "-H", f"-a1-{FIRST_JOB - 2}", "--wrap=:").strip())
        daemons.run("imported/queues.sh")
        daemons.wait_for_nodes()
        yield variables


def user() -> str:
    return subprocess.run(["id", "-un"], capture_output=True, text=True, check=True).stdout.strip()
