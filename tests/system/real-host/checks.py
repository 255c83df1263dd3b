"""Installs the package on the emulated machine, follows the lab's guide, and tries the site's peculiarities."""

import re
import subprocess
import time
import traceback
from collections.abc import Callable
from pathlib import Path

import guide
from machine import api, attempt, is_in, run, submit, succeeds, until


def install() -> None:
    run("root", "STOKER_TRAIN=no dpkg --force-unsafe-io -i /mnt/stoker.deb; cp /mnt/*.aot /opt/stoker/current/")
    # Under emulation, Java with C2 crashes at the entries of methods. The daemons run without C2 too.
    run("root", "sed -i --follow-symlinks 's/TieredStopAtLevel=4/TieredStopAtLevel=1/' /opt/stoker/bin/stoker")
    run("root", "sed -i 's/^gpus: 0/gpus: 8/' /etc/stoker/agent.yaml; echo 'privateTmp: true' >>/etc/stoker/agent.yaml")
    until("the homes can be mounted", succeeds("ada", "true"))
    assert attempt("root", "ls /home/ada").returncode != 0, "root is not squashed"


def follow_the_guide() -> None:
    """The package replaces the first block, and the one machine needs no join."""
    for steps in guide.blocks(Path("/mnt/lab.md"))[1:]:
        for prompt, text, expected in steps:
            if "join" in text:
                continue
            guide.require_output(attempt(prompt if prompt in ("ada", "bob") else "root", text), expected)
            if text.endswith("--now stoker-controller"):
                until("the controller answers", lambda: api("nodes"))
            if text.endswith("--now stoker-agent"):
                until("the node is there", lambda: api("nodes").get("items"))


def a_squashed_home_holds_programs_and_checkpoints() -> None:
    script = """#!/bin/sh
        [ -z "$STOKER_RESUME_FROM" ] || exec cp "$STOKER_RESUME_FROM" resumed
        echo 5 >"$STOKER_CHECKPOINT_DIR/step-5"
        stoker-notify checkpoint --step 5 --path "$STOKER_CHECKPOINT_DIR/step-5"; sleep 3; exit 75"""
    run("ada", f"cat >train <<'SCRIPT'\n{script}\nSCRIPT\nchmod 700 train")
    job = submit("ada", run=["/home/ada/train"], workdir="/home/ada", checkpoint={"path": "/home/ada/saves"})
    until("the job has resumed", is_in(job, "COMPLETED"))
    assert run("ada", "cat resumed") == "5\n"


def a_job_has_limits_and_later_mounts_and_outlives_its_agent() -> None:
    text = """{ ulimit -l; cat /sys/fs/cgroup$(cut -d: -f3 /proc/self/cgroup)/memory.max; } >limits
        until [ -e finish ]; do sleep 1; done; cp /data/set/file found"""
    job = submit("ada", run=text, workdir="/home/ada", memory="64Mi", retries=0)
    until("the job runs", succeeds("ada", "test $(wc -l <limits) = 2"))
    assert run("ada", "cat limits") == f"unlimited\n{64 << 20}\n"
    run("root", "systemctl restart stoker-agent")
    until("the job is adopted", succeeds("root", "journalctl -u stoker-agent | grep '1 still run'"))
    run("ada", "touch finish")
    until("the job has ended", is_in(job, "COMPLETED"))
    assert len(api(f"jobs/{job}")["status"]["attempts"]) == 1
    assert run("ada", "cat found") == "samples\n"


def allow_logins() -> None:
    lines = re.findall(r"```text\n(account.*?)```", Path("/mnt/ssh-to-nodes.md").read_text(), re.DOTALL)[0]
    stack, place = Path("/etc/pam.d/sshd"), "@include common-session\n"
    stack.write_text(stack.read_text().replace(place, place + lines))
    run("root", "ssh-keygen -qN '' -t ed25519 -f /run/key")
    for user in ("root", "ada"):
        run(user, f"mkdir -p .ssh; echo '{Path('/run/key.pub').read_text().strip()}' >.ssh/authorized_keys")


def ssh(user: str, text: str) -> str:
    return f"ssh -i /run/key -o BatchMode=yes -o StrictHostKeyChecking=no {user}@127.0.0.1 '{text}'"


def a_login_needs_a_job_and_leaves_its_shared_memory() -> None:
    allow_logins()
    refused = attempt("root", ssh("ada", "true"))
    assert refused.returncode != 0 and "no running job" in refused.stdout, refused
    text = "echo kept >/dev/shm/segment; touch began; until [ -e leave ]; do sleep 1; done; cp /dev/shm/segment ."
    job = submit("ada", run=text, workdir="/home/ada", memory="256Mi", retries=0)
    until("the job runs", succeeds("ada", "test -e began"))

    assert f"/{job}." in run("root", ssh("ada", "touch /dev/shm/of-login; cat /proc/self/cgroup"))
    until("logind has cleaned up after the logout", lambda: not Path("/dev/shm/of-login").exists())
    with subprocess.Popen(ssh("ada", "touch in; sleep 600"), shell=True) as session:
        until("the second login", succeeds("ada", "test -e in"))
        run("ada", "touch leave")
        until("the job has ended", is_in(job, "COMPLETED"))
        assert session.wait(60) != 0
    assert run("ada", "cat segment") == "kept\n"


def a_batch_script_has_modules_and_the_umask() -> None:
    Path("/usr/share/modules/modulefiles/tool").write_text("#%Module\nsetenv TOOL 12\n")
    run(
        "ada",
        r"""printf '#!/bin/bash\nmodule load tool\necho $TOOL\n' >job.sh
        . /usr/share/modules/init/bash; umask 077; stoker compat slurm -- sbatch -W -o batch.out job.sh""",
    )
    assert run("ada", "cat batch.out; stat -c %a batch.out") == "12\n600\n"


def root_gets_in_without_an_agent() -> None:
    run("root", "systemctl stop stoker-agent; mv /var/lib/stoker-agent /var/lib/moved")
    assert "inside" in run("root", ssh("root", "echo inside"))


def passes(check: Callable[[], None]) -> bool:
    print(f"-- {check.__name__} (at {time.monotonic():.0f} s)")
    try:
        check()
    except (AssertionError, subprocess.TimeoutExpired):
        traceback.print_exc()
        print(attempt("root", "journalctl -n 20 --no-pager -u 'stoker-*' -u ssh").stdout, api("events?limit=8"))
        print(attempt("root", "head -n 40 /tmp/stoker-resident-*/*.log").stdout)
        return False
    return True


CHECKS = [
    a_squashed_home_holds_programs_and_checkpoints,
    a_job_has_limits_and_later_mounts_and_outlives_its_agent,
    a_login_needs_a_job_and_leaves_its_shared_memory,
    a_batch_script_has_modules_and_the_umask,
    root_gets_in_without_an_agent,
]
if passes(install) and passes(follow_the_guide) and not [check for check in CHECKS if not passes(check)]:
    print(f"all passed (at {time.monotonic():.0f} s)")
