"""Empty machines on the test host, each with its own network, /etc, /opt and /var/lib. They share the home folders.

As on a site's nodes, /tmp is noexec, a machine's own name is 127.0.1.1, and sudo does not search /usr/local/bin.
The head exports the homes with root_squash, /srv/data is mounted late, logind deletes users' files in /dev/shm, and
Environment Modules and Lmod are installed. NFS, the automounter and logind are stand-ins: real-host.sh has real ones.
"""

import os
import re
import subprocess
from pathlib import Path

from cluster import TOP, shell
from fixture import start_process, stop_process, until

UIDS = {"ada": 42001, "bob": 42002, "cleo": 42003}
ADDRESSES = {"head": "10.0.0.1", "n1": "10.0.0.11", "n2": "10.0.0.12"}
VARIABLES = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8"}
HOMES = Path("/var/cache/homes")
# What RemoveIPC does, as if each user logged out every second.
LOGIND = "while sleep 1; do find /dev/shm -mindepth 1 -uid +999 -delete; done"
entries: dict[str, list[str]] = {"head": []}
daemons: dict[str, subprocess.Popen[bytes]] = {}


def run(machine: str, text: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [*entries[machine], "sh", "-ec", f"cd {TOP}; {text}"],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        env=VARIABLES,
        timeout=600,
        check=False,
    )


def create(*, services: bool = True, **more: str) -> None:
    """This process is on the head. All users share one primary group, and n2 does not know cleo.

    `more` has the addresses of further machines, whose names resolve nowhere. Without `services`, the machines lack
    NFS, the automounter, logind and modules.
    """
    ADDRESSES.update(more)
    TOP.chmod(0o755)
    shell(f"""ip link add lab type bridge; ip address add {ADDRESSES["head"]}/24 dev lab; ip link set lab up
        mkdir -p images/small/bin; cp "$(command -v busybox)" images/small/bin/busybox
        for name in sh id cat grep; do ln -s busybox images/small/bin/$name; done""")
    shell("; ".join(f"install -d -m 700 -o {uid} -g 42000 {name}" for name, uid in UIDS.items()))
    if services:
        export_homes()
    for node in ("n1", "n2", *more):
        words = ["unshare", "--net", "--mount", "--uts", "sh", "-c", "echo; exec sleep infinity"]
        holder = subprocess.Popen(words, stdout=subprocess.PIPE)
        assert holder.stdout and holder.stdout.readline()
        entries[node] = ["nsenter", f"--target={holder.pid}", "--net", "--mount", "--uts"]
        shell(f"ip link add {node} type veth peer name eth0 netns {holder.pid}; ip link set {node} master lab up")
        prepare(node, f"ip address add {ADDRESSES[node]}/24 dev eth0; ip link set eth0 up; ip link set lo up")
    prepare("head")
    if services:
        for machine in entries:
            add_services(machine)


def export_homes() -> None:
    HOMES.mkdir()
    start_process(TOP / "homes.out", "/usr/bin/python3", Path(__file__).with_name("squashed.py"), TOP, HOMES)
    until("the homes are exported", HOMES.is_mount)


def add_services(machine: str) -> None:
    """The mounts are shared, as systemd leaves them."""
    modules = f"{os.environ['MODULE_FILES']}/usr"
    done = run(
        machine,
        f"""for name in {" ".join(UIDS) if machine != "head" else ""}; do mount --bind {HOMES}/$name $name; done
        for name in share lib; do mount -t overlay overlay -o "lowerdir={modules}/$name:/usr/$name" /usr/$name; done
        cp -a '{modules}/bin/.' /usr/bin; mkdir -p /opt/modulefiles/cuda
        printf '#%%Module\\nsetenv CUDA_HOME /opt/cuda-12\\n' >/opt/modulefiles/cuda/12
        mount -t tmpfs tmpfs /dev/shm; mount -t tmpfs -o mode=755 tmpfs /srv; mkdir /srv/data
        mount --make-rshared /""",
    )
    assert done.returncode == 0, done
    start_process(TOP / "logind.out", *entries[machine], "sh", "-c", LOGIND)


def automount(machine: str) -> None:
    """Stands in for the automounter, which mounts in the machine's namespace when a running job asks."""
    done = run(machine, "mount -t tmpfs -o mode=755 share /srv/data; hostname >/srv/data/index")
    assert done.returncode == 0, done


def prepare(machine: str, more: str = "") -> None:
    people = [name for name in UIDS if (machine, name) != ("n2", "cleo")]
    known = {name: address for name, address in ADDRESSES.items() if name in ("head", "n1", "n2")}
    hosts = " ".join(f"{address} {name}" for name, address in (known | {machine: "127.0.1.1"}).items())
    disk = TOP / f"{machine}.disk"
    done = run(
        machine,
        f"""hostname {machine}; mkdir -p {disk}/opt {disk}/lib {disk}/bin {disk}/work; cp -a /etc {disk}/etc
        mount --bind {disk}/etc /etc; mount --bind {disk}/opt /opt; mount --bind {disk}/lib /var/lib
        for folder in /run /usr/local/bin; do mount -t tmpfs -o mode=755 tmpfs $folder; done
        mount -t overlay overlay -o lowerdir=/usr/bin,upperdir={disk}/bin,workdir={disk}/work /usr/bin
        mount --bind /tmp /tmp; mount -o remount,bind,noexec /tmp
        echo 'Defaults secure_path="/sbin:/bin:/usr/sbin:/usr/bin"' >/etc/sudoers.d/path
        rm -rf /usr/bin/stoker /etc/stoker /etc/hosts /etc/resolv.conf; mkdir -p /etc/systemd/system
        sed -i '/^stoker:/d' /etc/passwd /etc/shadow /etc/group /etc/gshadow
        printf '%s %s\\n' 127.0.0.1 localhost {hosts} >/etc/hosts
        printf '%s:*:%s:42000::{TOP}/%s:/bin/sh\\n' {" ".join(f"{n} {UIDS[n]} {n}" for n in people)} >>/etc/passwd
        printf 'lab:x:42000:\\nvision:x:42010:ada\\n' >>/etc/group
        printf 'ada - nofile 777\\nada - memlock 16\\n' >/etc/security/limits.conf
        ln -s {disk}/lib/{"stoker" if machine.startswith("head") else "stoker-agent"} {machine}; {more}""",
    )
    assert done.returncode == 0, done


def start(machine: str, *flags: str) -> None:
    """Stands in for systemd: runs the command of the installed unit as the unit's user."""
    kind = "controller" if machine.startswith("head") else "agent"
    unit = Path(TOP, f"{machine}.disk/etc/systemd/system/stoker-{kind}.service").read_text()
    keys = dict(re.findall(r"^(\w+)=(.*)", unit, re.MULTILINE))
    user = keys.get("User", "root")
    if "RuntimeDirectory" in keys:
        run(machine, f"install -d -o {user} /run/{keys['RuntimeDirectory']}")
    become = ["setpriv", f"--reuid={user}", f"--regid={user}", "--init-groups"]
    hardware = ["--gpus=4", f"--node-images={TOP}/images"] if kind == "agent" else []
    command = [*entries[machine], *become, *keys["ExecStart"].split(), *hardware, *flags]
    daemons[machine] = start_process(TOP / f"{machine}.out", *command, cwd="/", env=VARIABLES)


def stop(machine: str) -> None:
    stop_process(daemons.pop(machine))
