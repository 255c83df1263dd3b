"""Empty machines on the test host, each with its own network, /etc, /opt and /var/lib. They share the home folders.

As on a site's nodes, /tmp is noexec, a machine's own name is 127.0.1.1, and sudo does not search /usr/local/bin.
"""

import re
import subprocess
from pathlib import Path

from cluster import TOP, shell
from fixture import start_process, stop_process

UIDS = {"ada": 42001, "bob": 42002, "cleo": 42003}
ADDRESSES = {"head": "10.0.0.1", "n1": "10.0.0.11", "n2": "10.0.0.12"}
VARIABLES = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8"}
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


def create(**more: str) -> None:
    """This process is on the head. All users share one primary group, and n2 does not know cleo.

    `more` has the addresses of further machines, whose names resolve nowhere.
    """
    ADDRESSES.update(more)
    TOP.chmod(0o755)
    shell(f"""ip link add lab type bridge; ip address add {ADDRESSES["head"]}/24 dev lab; ip link set lab up
        mkdir -p images/small/bin; cp "$(command -v busybox)" images/small/bin/busybox
        for name in sh id cat grep; do ln -s busybox images/small/bin/$name; done""")
    for node in ("n1", "n2", *more):
        words = ["unshare", "--net", "--mount", "--uts", "sh", "-c", "echo; exec sleep infinity"]
        holder = subprocess.Popen(words, stdout=subprocess.PIPE)
        assert holder.stdout and holder.stdout.readline()
        entries[node] = ["nsenter", f"--target={holder.pid}", "--net", "--mount", "--uts"]
        shell(f"ip link add {node} type veth peer name eth0 netns {holder.pid}; ip link set {node} master lab up")
        prepare(node, f"ip address add {ADDRESSES[node]}/24 dev eth0; ip link set eth0 up; ip link set lo up")
    prepare("head", "; ".join(f"install -d -m 700 -o {name} -g lab {name}" for name in UIDS))


def prepare(machine: str, more: str) -> None:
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
