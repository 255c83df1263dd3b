"""Logs in through Debian's sshd, with the PAM lines of the manual. usage: test-host python3 logins.py LAUNCHER

The test host gets an /etc of its own. No logind runs there.
"""

import json
import os
import re
import signal
import subprocess
import time
from pathlib import Path

from check import STOKER, output, state
from fixture import Daemons, free_address, free_port, until

HOST = Path(os.environ["TEST_HOST"])
SSHD = Path(os.environ["STOKER_CACHE"]) / "sshd"
PAM = Path("/etc/pam.d/sshd")
SETTINGS = Path("/etc/stoker/agent.yaml")
PORT = free_port()
NODE = Path("/var/lib/node")
LINES = re.findall(r"(?m)^(?:account|session) .*\n", Path("docs/operate/ssh-to-nodes.md").read_text())
GUIDE = "".join(LINES).replace("/opt/stoker/bin/stoker", STOKER)
DEBIAN = (SSHD / "etc/pam.d/sshd").read_text()
GROUPS = "cat /proc/self/cgroup"
UNTIL_END = "until [ -e /run/end ]; do sleep 0.1; done"


def configure_pam(lines: str) -> None:
    PAM.write_text(DEBIAN.replace("@include common-session\n", "@include common-session\n" + lines))


def make_host() -> None:
    script = f"""
        cp -a /etc {HOST}/etc && mount --bind {HOST}/etc /etc && mkdir -p /etc/stoker /run/sshd {NODE}
        for user in sshd ada bob; do id $user >/dev/null 2>&1 || useradd -l -p '*' -d / -s /bin/bash $user; done
        useradd -l -p '*' -d / -s /bin/bash -G sudo admin
        ssh-keygen -q -t ed25519 -N '' -f /run/key
    """
    subprocess.run(["sh", "-ec", script], check=True)
    configure_pam(GUIDE)
    SETTINGS.write_text(f'dataDir: "{NODE}/n1" # of this node\n')
    (HOST / "sshd_config").write_text(
        f"ListenAddress 127.0.0.1:{PORT}\nHostKey /run/key\nAuthorizedKeysFile /run/key.pub\nStrictModes no\n"
        "UsePAM yes\nPidFile none\n"
    )


def ssh_words(user: str, script: str) -> list[str]:
    options = ["-oBatchMode=yes", "-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/run/known_hosts"]
    return ["ssh", "-n", "-F/dev/null", "-i/run/key", f"-p{PORT}", *options, f"{user}@127.0.0.1", script]


def ssh(user: str, script: str = "true") -> subprocess.CompletedProcess[str]:
    return subprocess.run(ssh_words(user, script), capture_output=True, text=True, timeout=30, check=False)


def refused(user: str, why: str) -> None:
    done = ssh(user, "echo inside")
    assert done.returncode != 0 and why in done.stderr and "inside" not in done.stdout, done


def administrators_get_in() -> None:
    for user in ("root", "admin"):
        done = ssh(user, GROUPS)
        assert done.returncode == 0 and "/login" not in done.stdout, done


def job_of(user: str, before: str = ":", then: str = "sleep 600 & wait", **keys: object) -> str:
    (HOST / "job.json").write_text(json.dumps({"user": user, "run": f"set +e; {before}; echo ready; {then}", **keys}))
    job = output("submit", "--parsable", str(HOST / "job.json"))
    until("the program runs", lambda: state(job) == "RUNNING" and "ready" in output("logs", job))
    return job


def session(user: str, script: str = ":") -> tuple[subprocess.Popen[bytes], Path]:
    """Returns an open session, and the folder in /proc of a process that has left it."""
    script += "; setsid nohup sleep 600 >/dev/null 2>&1 & echo $!; while :; do sleep 0.1; done"
    client = subprocess.Popen(ssh_words(user, script), stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    assert client.stdout
    return client, Path("/proc", str(int(client.stdout.readline())))


def ends(client: subprocess.Popen[bytes], detached: Path) -> None:
    assert client.wait(timeout=30) != 0
    until("the detached process is gone", lambda: not detached.exists())


def cancel(job: str) -> None:
    output("cancel", job)
    until("the job has ended", lambda: state(job) == "CANCELLED", 20)


def session_has_the_limits_of_the_newest_job() -> None:
    refused("ada", "ada has no running job")
    older, newer = job_of("ada"), job_of("ada", memory="64M")
    refused("bob", "bob has no running job")
    administrators_get_in()
    for job in (newer, older):
        seen = ssh("ada", GROUPS).stdout
        assert "/login" in seen and seen.replace("/login", "").strip() == output("exec", job, "--", *GROUPS.split())
        hog = ssh("ada", "head -c 200M /dev/zero | tail -c 200M >/dev/null")
        assert (hog.returncode == 0) == (job == older), hog
        assert state(job) == "RUNNING"
        cancel(job)
    refused("ada", "ada has no running job")


def session_is_no_rank_and_does_not_delay_a_stop() -> None:
    job = job_of("ada", "trap 'echo saved; exit 0' USR1 TERM", checkpoint={"signal": "USR1", "grace": "5m"})
    client, detached = session("ada", "trap 'echo signalled' USR1 TERM")
    cancel(job)
    ends(client, detached)
    assert client.stdout and client.stdout.read() == b"" and "saved" in output("logs", job)


def session_ends_with_a_job_that_succeeds() -> None:
    job = job_of("ada", then=UNTIL_END)
    opened = session("ada")
    Path("/run/end").touch()
    ends(*opened)
    until("the job has succeeded", lambda: state(job) == "COMPLETED")
    until("its groups are gone", lambda: not list(Path("/sys/fs/cgroup").glob("**/login")))


def faults_lock_no_administrator_out() -> None:
    PAM.write_text(DEBIAN + GUIDE)
    refused("ada", "must come before pam_env.so")
    administrators_get_in()
    configure_pam(GUIDE.replace(STOKER, "/missing"))
    assert ssh("ada").returncode != 0
    administrators_get_in()
    configure_pam(GUIDE.replace("pam-adopt", "pam-adopt --data-dir /missing"))
    refused("ada", "cannot read the agent's directory /missing")
    administrators_get_in()
    # Opening a pipe blocks, like a stalled disk.
    (NODE / "stalled/agent/workers/1.1.0").mkdir(parents=True)
    os.mkfifo(NODE / "stalled/agent/workers/1.1.0/user")
    configure_pam(GUIDE.replace("pam-adopt", f"pam-adopt --data-dir={NODE}/stalled"))
    began = time.monotonic()
    refused("ada", "did not answer")
    assert time.monotonic() - began < 15
    configure_pam(GUIDE)


def logins_need_no_agent(daemons: Daemons) -> None:
    Path("/run/end").unlink()
    job_of("ada", then=UNTIL_END)
    daemons.processes["n1"].send_signal(signal.SIGKILL)
    opened = session("ada")
    refused("bob", "bob has no running job")
    administrators_get_in()
    Path("/run/end").touch()
    ends(*opened)
    refused("ada", "ada has no running job")


def main() -> None:
    make_host()
    with Daemons(NODE) as daemons:
        libraries = f"LD_LIBRARY_PATH={next(SSHD.glob('usr/lib/*-linux-gnu'))}"
        daemons.start("sshd", "env", libraries, SSHD / "usr/sbin/sshd", "-De", "-f", HOST / "sshd_config")
        agents = free_address()
        options = ["--insecure-loopback", "--gateway", "off"]
        os.environ["STOKER_SERVER"] = daemons.start_controller("leader", STOKER, "controller", *options, agents=agents)
        daemons.start_stoker("n1", STOKER, "agent", "--agents", agents, "--gpus", "2", "--job-user", "submitter")
        until("the node has joined", lambda: "n1" in output("nodes"))
        for check in (
            session_has_the_limits_of_the_newest_job,
            session_is_no_rank_and_does_not_delay_a_stop,
            session_ends_with_a_job_that_succeeds,
            faults_lock_no_administrator_out,
        ):
            check()
            print("passed:", check.__name__, flush=True)
        logins_need_no_agent(daemons)
        print("passed: logins_need_no_agent")


main()
