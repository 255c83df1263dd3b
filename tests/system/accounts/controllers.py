"""Grows the lab to three controllers, and checks that nobody depends on one. usage: controllers.py ARCHIVE"""

import re
import subprocess
import sys
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

import cluster
import lab
import machines
from cluster import TOP, output
from fixture import keeping_failure, until

HEADS = ("head", "head2", "head3")
CONFIG = "/etc/stoker/controller.yaml"
# The job runs each script that ada puts into her folder, so one process lives through the whole test.
JOB = """cd; echo $$ >> pids; while [ -d ~ ]; do
  if [ -e ask ]; then mv ask asked; sh -e asked > said 2>&1; echo "exit $?" >> said; mv said answer; fi; sleep 0.2
done"""
CALLS = """stoker jobs; squeue
python3 -c 'import os, stoker; stoker.Client().job(os.environ["STOKER_JOB_ID"])'
"""
SERVICE = "{kind: Service, name: web, gpus: 0, run: 'python3 -m http.server -b $STOKER_HOST $PORT'}"
gateways: list[subprocess.Popen[bytes]] = []


def on(machine: str, text: str) -> str:
    done = machines.run(machine, text)
    assert done.returncode == 0, done
    return done.stdout


def admin(machine: str, words: str) -> str:
    return on(machine, f"sudo -u stoker stoker {words}")


def inside(script: str) -> None:
    answer = TOP / "ada/answer"
    answer.unlink(missing_ok=True)
    (TOP / "ada/next").write_text(script)
    (TOP / "ada/next").rename(TOP / "ada/ask")
    until("the job answers", answer.exists)
    assert answer.read_text().endswith("exit 0\n"), answer.read_text()


def start(head: str) -> None:
    log = TOP / f"{head}.out"
    log.write_text("")
    machines.start(head)
    until(f"{head} is up", lambda: "is up" in log.read_text())


def start_gateway() -> None:
    """It is given the first controller only, and a CA file that it cannot change."""
    words = f"gateway --server {cluster.SERVER} --ca {TOP}/first.pem --gateway 127.0.0.1:8013 --data-dir {TOP}/bob/gw"
    variables = cluster.environment("bob") | {"STOKER_TOKEN": (TOP / "gateway.token").read_text()}
    with (TOP / "gateway.out").open("ab") as log:
        command = cluster.command("bob", *words.split())
        gateways.append(subprocess.Popen(command, env=variables, stdout=log, stderr=log))


def gateway_is_connected() -> bool:
    call = f"curl -sf -H 'Authorization: Bearer {cluster.admin_token()}' http://127.0.0.1:8013"
    text = machines.run("head", f"{call}/s/web/ && {call}/metrics").stdout
    return "stoker_gateway_connected 1" in text


def grow() -> None:
    output("ada", "compat", "slurm", "--", "sbatch", "--wrap", JOB)
    (TOP / "bob/web.yaml").write_text(SERVICE)
    output("bob", "submit", "web.yaml", "--wait")
    (TOP / "first.pem").write_text(admin("head", "certs export-ca"))
    token = re.findall(r"stoker_\w{72}", admin("head", "token create gateway --role gateway"))[0]
    (TOP / "gateway.token").write_text(token)
    start_gateway()
    for head in HEADS[1:]:
        invitation = re.findall(r"stoker-join-\S+", admin("head", "certs join --controller"))[0]
        on(head, f"echo 'listen: {machines.ADDRESSES[head]}' >> {CONFIG}")
        machines.start(head, f"--join={invitation}")
        until(f"{head} has joined", partial(has_text, TOP / f"{head}.out", "is up"))
    until("the gateway knows all", partial(has_text, TOP / "bob/gw/gateway-8013.controllers", "10.0.0.3"))
    output("ada", "jobs")


def has_text(file: Path, text: str) -> bool:
    return file.exists() and text in file.read_text()


def lose(head: str) -> None:
    """The head also has the users and the gateway, so it loses its controller only."""
    if head != "head":
        cluster.shell(f"ip link set {head} down")
    machines.daemons[head].kill()
    machines.daemons.pop(head).wait()
    if head == "head":
        machines.stop("n1")
        machines.start("n1")
        gateways[0].terminate()
        gateways.pop().wait()
        start_gateway()
    assert "ada" in output("ada", "run", "--", "id", "-un")
    inside(CALLS)
    until("the gateway has a controller", gateway_is_connected)
    assert f"no answer from {head} at" in admin("head2" if head == "head" else "head", "doctor")
    if head != "head":
        cluster.shell(f"ip link set {head} up")
    start(head)


def rotate() -> None:
    machines.stop("n2")
    assert "stays trusted for node n2" in admin("head2", "certs rotate")
    # The machines share their processes, and an agent kills workers under its own path that it does not know.
    on("n2", "mkdir /var/lib/n2; mount --bind /var/lib/stoker-agent /var/lib/n2")
    machines.start("n2", "--data-dir=/var/lib/n2")
    old = (TOP / "first.pem").read_text()
    files = [f"{head}/ca/ca.pem" for head in HEADS] + ["n1/keys/node/ca.pem", "n2/keys/node/ca.pem"]
    until("nobody trusts the old authority", lambda: not any(has_text(TOP / file, old) for file in files))
    inside(CALLS + 'curl -sSf --cacert "$STOKER_API_CA" "$STOKER_API/healthz"')
    on("head", f"curl -sSf --cacert first.pem {cluster.SERVER}/healthz")
    assert "accepts this node" in on("n2", "stoker doctor")


def restore() -> None:
    admin("head", "backup /var/lib/stoker/saved.backup --authority; mv /var/lib/stoker/saved.backup .")
    for head in HEADS:
        machines.stop(head)
    on("head", "rm -r /var/lib/stoker/*")
    admin("head", "restore saved.backup --data-dir /var/lib/stoker")
    admin("head", "token resume --all --data-dir /var/lib/stoker")
    start("head")
    assert "bob" in output("bob", "run", "--", "id", "-un")
    inside(CALLS)


def main() -> None:
    (TOP / Path(sys.argv[1]).name).symlink_to(sys.argv[1])
    machines.create(head2="10.0.0.2", head3="10.0.0.3")
    steps: list[Callable[[], object]] = [partial(lab.follow_page, optimize=False), grow, rotate]
    steps += [*(partial(lose, head) for head in HEADS), restore]
    for step in steps:
        started = time.monotonic()
        step()
        name = (step.func if isinstance(step, partial) else step).__name__
        print(f"ok ({time.monotonic() - started:.0f} s):", name, flush=True)
    assert len((TOP / "ada/pids").read_text().split()) == 1, "the job was started again"


with keeping_failure(TOP):
    main()
