"""Starts one controller and one node with 8 slots of each system on a test host, and names its commands."""

import json
import os
import shlex
import shutil
import subprocess
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

SLOTS = 8
USER, CONTROLLER_USER = 61_001, 61_002
SLEEP = ["sleep", "3600"]


def until(condition: Callable[[], object], seconds: float = 60) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"{condition.__qualname__}: still false after {seconds} s")
        time.sleep(0.02)


class System:
    """The test host ends the daemons."""

    controller: subprocess.Popen[bytes]
    agent: subprocess.Popen[bytes]
    version: str
    listing: list[str]
    interactive: dict[str, list[str]] = {}
    sbatch: list[str] = []

    def __init__(self, work: Path) -> None:
        self.work = work
        self.home = self.folder("home", USER)
        path = f"{work}/bin:/usr/sbin:/usr/bin:/sbin:/bin"
        self.variables = {"PATH": path, "HOME": str(self.home), "USER": "ada", "LANG": "C.UTF-8"}

    def folder(self, name: str, owner: int = 0) -> Path:
        path = self.work / name
        path.mkdir()
        os.chown(path, owner, owner)
        return path

    def write(self, name: str, text: str) -> str:
        (self.work / name).write_text(text)
        return str(self.work / name)

    def _as(self, user: int, **variables: str) -> dict[str, Any]:
        return {"user": user, "group": user, "extra_groups": [], "env": self.variables | variables, "cwd": self.home}

    def daemon(self, name: str, user: int, command: list[str], **variables: str) -> subprocess.Popen[bytes]:
        with open(self.work / f"{name}.log", "wb") as log:
            return subprocess.Popen(command, stdout=log, stderr=log, **self._as(user, **variables))

    def call(self, *command: str, check: bool = True) -> str:
        done = subprocess.run(command, capture_output=True, text=True, timeout=120, **self._as(USER))
        if check and done.returncode:
            raise RuntimeError(f"{shlex.join(command)}: exit code {done.returncode}: {done.stdout}{done.stderr}")
        return "" if done.returncode else done.stdout

    def submit(self, command: list[str]) -> list[str]:
        raise NotImplementedError

    def array(self, tasks: int) -> list[str]:
        raise NotImplementedError

    def tasks_left(self) -> int:
        """Raises an error if a task has failed."""
        raise NotImplementedError

    def cancel(self) -> None:
        raise NotImplementedError

    def add_waiting_job(self) -> None:
        self.call(*self.submit(SLEEP))


def request(url: str, body: object = None, token: str = "") -> Any:
    headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
    data = None if body is None else json.dumps(body).encode()
    with urllib.request.urlopen(urllib.request.Request(url, data, headers), timeout=60) as reply:
        return json.load(reply)


def install(archive: str, folder: Path) -> None:
    folder.mkdir()
    subprocess.run(["tar", "-xf", archive, "-C", folder, "--strip-components=1"], check=True)
    if os.environ.get("STOKER_TRAIN") != "no":
        subprocess.run([folder / "bin/stoker", "optimize"], check=True, stdout=subprocess.DEVNULL)


class Stoker(System):
    """A slot is a virtual GPU, because a node offers no more cores than it has."""

    def __init__(self, work: Path, installed: Path) -> None:
        super().__init__(work)
        (self.folder("bin", USER) / "stoker").symlink_to(f"{installed}/bin/stoker")
        self.call("stoker", "compat", "slurm", "--install", f"{work}/bin")
        self.version = self.call("stoker", "version", "--client").splitlines()[0]
        self.listing = ["stoker", "jobs"]
        self.sbatch = ["sbatch", "--gpus=1"]
        self.interactive = {"run": ["stoker", "run", "--gpus", "1", "--", "true"], "srun": ["srun", "--gpus=1", "true"]}

        def command(role: str, *options: str) -> list[str]:
            config = ["--config", f"{installed}/config/{role}.yaml", "--data-dir", f"{work}/{role}"]
            return ["stoker", role, *config, "--agents", "127.0.0.1:25002", *options]

        sockets = self.folder("/run/stoker", CONTROLLER_USER)
        home = str(self.folder("controller", CONTROLLER_USER))
        controller = command("controller", "--http", "127.0.0.1:25000", "--raft", "127.0.0.1:25001")
        self.controller = self.daemon("controller", CONTROLLER_USER, controller, HOME=home, USER="stoker")
        until((sockets / "sign-in.sock").exists)
        home = str(self.folder("root"))
        self.agent = self.daemon("agent", 0, command("agent", "--gpus", str(SLOTS)), HOME=home, USER="root")
        until(lambda: self.call("stoker", "status", check=False))
        self.token = self.call("stoker", "token", "show").strip()

    def submit(self, command: list[str], *options: str) -> list[str]:
        return ["stoker", "submit", "--gpus", "1", *options, "--", *command]

    def array(self, tasks: int) -> list[str]:
        return self.submit(["true"], "--array", f"1-{tasks}")

    def _jobs(self, query: str, body: object = None) -> Any:
        return request("http://127.0.0.1:25000/api/v1/jobs" + query, body, self.token)

    def tasks_left(self) -> int:
        active = self._jobs("?state=active&withoutTasks=true&fields=status.tasks")["items"]
        counts = [job.get("status", {}).get("tasks") for job in active]
        if not counts and self._jobs("?state=FAILED,REJECTED&limit=1")["items"]:
            raise RuntimeError("a job has failed")
        return sum(tasks["pending"] + tasks["running"] if tasks else 1 for tasks in counts)

    def cancel(self) -> None:
        self.call("stoker", "cancel", "--user", "ada")

    def add_waiting_job(self) -> None:
        time.sleep(0.01)  # Stays below the limit of a user's requests.
        self._jobs("", {"gpus": 1, "run": SLEEP})


class Slurm(System):
    """Tuned for short jobs. The end of the epilog starts a scheduling pass at once, and not at the next second."""

    def __init__(self, work: Path) -> None:
        super().__init__(work)
        layers = f"lowerdir={os.environ['SLURM_FILES']}/usr:/usr"
        subprocess.run(["mount", "-t", "overlay", "overlay", "-o", layers, "/usr"], check=True)
        settings = f"""
            ClusterName=bench SlurmctldHost=localhost SlurmUser=root SlurmctldPort=25000 SlurmdPort=25001
            StateSaveLocation={self.folder("state")} SlurmdSpoolDir={self.folder("spool")}
            ProctrackType=proctrack/linuxproc TaskPlugin=task/none SlurmdParameters=config_overrides
            SelectType=select/cons_tres SelectTypeParameters=CR_CPU
            SchedulerType=sched/builtin SchedulerParameters=sched_min_interval=0,batch_sched_delay=0
            PriorityType=priority/basic Epilog=/bin/true MinJobAge=5 SlurmctldDebug=error SlurmdDebug=error
            """.split()
        settings += [f"NodeName=localhost CPUs={SLOTS}", "PartitionName=all Nodes=ALL Default=YES\n"]
        self.variables["SLURM_CONF"] = self.write("slurm.conf", "\n".join(settings))
        self.version = self.call("sinfo", "--version").strip()
        self.listing = ["squeue"]
        self.sbatch = ["sbatch"]
        self.interactive = {"run": ["srun", "true"], "srun": ["srun", "true"]}
        munge = self.folder("/run/munge")
        (munge / "key").touch(0o600)
        (munge / "key").write_bytes(os.urandom(64))
        files = [f"--key-file={munge}/key", f"--seed-file={munge}/seed"]
        self.daemon("munge", 0, ["munged", "-Ff", "--num-threads=10", *files])
        until((munge / "munge.socket.2").exists)
        self.controller = self.daemon("controller", 0, ["/usr/sbin/slurmctld", "-D"])
        until(lambda: self.call("sinfo", check=False))
        self.agent = self.daemon("agent", 0, ["/usr/sbin/slurmd", "-D"])
        until(lambda: self.call("sinfo", "-h", "-t", "idle", "-o", "%N").strip())

    def submit(self, command: list[str]) -> list[str]:
        return ["sbatch", "--wrap", f"exec {shlex.join(command)}"]

    def array(self, tasks: int) -> list[str]:
        return [*self.submit(["true"]), f"--array=1-{tasks}"]

    def tasks_left(self) -> int:
        # `squeue --array` would take more CPU time from the tasks than these ranges.
        ranges = [part.split("-") for part in self.call("squeue", "-h", "-o", "%K").replace(",", " ").split()]
        if not ranges and self.call("squeue", "-h", "-t", "FAILED,NODE_FAIL"):
            raise RuntimeError("a job has failed")
        return sum(int(ends[1]) - int(ends[0]) + 1 if len(ends) == 2 else 1 for ends in ranges)

    def cancel(self) -> None:
        self.call("scancel", "--user", "ada")


class Nomad(System):
    """Uses the driver raw_exec, which isolates nothing. It asks for no update, cloud, Consul, Vault or Docker."""

    URL = "http://127.0.0.1:25000"

    def __init__(self, work: Path) -> None:
        super().__init__(work)
        # The user may not be able to enter the folder of the installation.
        shutil.copy(Path(os.environ["NOMAD_FILES"], "bin/nomad"), self.folder("bin"))
        self.variables |= {"NOMAD_ADDR": self.URL, "CHECKPOINT_DISABLE": "1", "DOCKER_HOST": f"unix://{work}/none"}
        self.version = self.call("nomad", "version").splitlines()[0]
        self.listing = ["nomad", "job", "status", "single"]
        self.controller = self._start("controller", 25000, server={"enabled": True, "bootstrap_expect": 1})
        # A client that registers before the server has its keys tries again only after many seconds.
        until(lambda: "active" in self.call("nomad", "operator", "root", "keyring", "list", check=False))
        options = {
            "driver.allowlist": "raw_exec",
            "fingerprint.allowlist": "arch,cpu,host,memory,network,nomad,signal,storage",
            "fingerprint.denylist": "consul,vault,env_aws,env_azure,env_digitalocean,env_gce",
        }
        client = {"enabled": True, "servers": ["127.0.0.1:25001"], "network_interface": "lo", "options": options}
        plugins = {"raw_exec": {"config": {"enabled": True}}, "docker": {"config": {"endpoint": f"unix://{work}/none"}}}
        self.agent = self._start("agent", 25010, client=client | {"cpu_total_compute": 1000 * SLOTS}, plugin=plugins)
        until(lambda: "ready" in self.call("nomad", "node", "status"))
        dispatched = {"ParameterizedJob": {"MetaRequired": ["run"]}}
        self.call(*self._run("single", 1, {"command": "/bin/sh", "args": ["-c", "exec $NOMAD_META_run"]}, dispatched))

    def _start(self, name: str, port: int, **role: object) -> subprocess.Popen[bytes]:
        ports = {"http": port, "rpc": port + 1, "serf": port + 2}
        config = {
            "data_dir": f"{self.folder(name, USER)}/data",
            "bind_addr": "127.0.0.1",
            "ports": ports,
            "advertise": dict.fromkeys(ports, "127.0.0.1"),
            "consul": dict.fromkeys(["auto_advertise", "client_auto_join", "server_auto_join"], False),
            "disable_update_check": True,
        }
        file = self.write(f"{name}.json", json.dumps(config | role))
        return self.daemon(name, USER, ["nomad", "agent", "-config", file])

    def _run(self, name: str, count: int, config: object, more: dict[str, Any]) -> list[str]:
        task = {"Name": "task", "Driver": "raw_exec", "Config": config, "Resources": {"CPU": 1000, "MemoryMB": 32}}
        job = {"ID": name, "Type": "batch", "TaskGroups": [{"Name": "all", "Count": count, "Tasks": [task]}], **more}
        return ["nomad", "job", "run", "-detach", "-json", self.write(f"{name}.job", json.dumps({"Job": job}))]

    def submit(self, command: list[str]) -> list[str]:
        return ["nomad", "job", "dispatch", "-detach", "-meta", f"run={shlex.join(command)}", "single"]

    def array(self, tasks: int) -> list[str]:
        return self._run("array", tasks, {"command": "true"}, {})

    def tasks_left(self) -> int:
        jobs = [job for job in request(f"{self.URL}/v1/jobs") if job["ID"] != "single"]
        counts = [(job["Status"], job["JobSummary"]["Summary"]["all"]) for job in jobs]
        if any(tasks["Failed"] for _, tasks in counts):
            raise RuntimeError("a job has failed")
        active = [tasks for status, tasks in counts if status != "dead"]
        return sum(max(1, tasks["Queued"] + tasks["Starting"] + tasks["Running"]) for tasks in active)

    def cancel(self) -> None:
        self.call("nomad", "job", "stop", "-detach", "array")

    def add_waiting_job(self) -> None:
        request(f"{self.URL}/v1/job/single/dispatch", {"Meta": {"run": shlex.join(SLEEP)}})
