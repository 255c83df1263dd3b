"""Works as two people who share a cluster. usage: check.py ARCHIVE"""

import json
import os
import re
import resource
import subprocess
import sys
import tempfile
import time
import traceback
import urllib.request
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

import cluster
import lab
import machines
import researcher
from cluster import TOP, api, output, refused, stoker
from fixture import free_port, keeping_failure, until

SECRET = "ada-private-data"
WAIT = f"while [ -d {TOP} ]; do sleep 0.2; done"


def write(user: str, name: str, text: str) -> str:
    (TOP / user / name).write_text(text)
    cluster.shell(f"chown {user}:lab {user}/{name}")
    return name


def job_file(user: str, name: str, /, **keys: object) -> str:
    return write(user, f"{name}.json", json.dumps({"name": name, "gpus": 1, "cpus": 0.1} | keys))


def state(job: str) -> str:
    return str(api(f"jobs/{job}")["status"]["state"])


def worker(job: str) -> Path:
    return max(TOP.glob(f"n?/agent/workers/{job}.*.0"), key=lambda path: int(path.name.split(".")[1]))


def identity() -> None:
    report = "id -un; id -G; echo $HOME; ulimit -n; grep locked /proc/self/limits; echo again >>/dev/stdout"
    lines = output("ada", "run", "--", "sh", "-c", report).splitlines()
    assert lines[-6:-2] == ["ada", "42000 42010", f"{TOP}/ada", "777"] and lines[-1] == "again", lines
    locked = resource.getrlimit(resource.RLIMIT_MEMLOCK)[0]
    assert lines[-2].split()[3] == ("unlimited" if locked < 0 else str(locked)), lines


def container() -> None:
    doctor = cluster.doctor()
    assert "by default as the account of their submitter" in doctor, doctor
    if "runs jobs with `image`" not in doctor:
        assert not os.environ.get("CI"), f"CI needs a container engine: {doctor}"
        print("skipped: the container: `stoker doctor` finds no engine")
        return
    run = "echo $(id -u) $(id -G) $(ulimit -n); echo made > made-inside"
    text = output("ada", "submit", "--follow", job_file("ada", "box", image="small", workdir=f"{TOP}/ada", run=run))
    assert "42001 42000 42010 777" in text, text
    assert (TOP / "ada/made-inside").owner() == "ada"
    with tempfile.TemporaryDirectory(dir="/tmp") as hidden:
        Path(hidden).chmod(0o755)
        file = job_file("ada", "tmp", image="small", workdir=hidden, retries=0, run="id")
        refused("its own /tmp", "ada", "submit", "--follow", file)


def batch_script() -> None:
    write("ada", "inner.sh", "#!/bin/sh\n#SBATCH --output=inner.out\nid -un\n")
    script = """#!/bin/bash
#SBATCH --nodes=2 --gres=gpu:1 --output=batch.out
export KEPT=yes
srun sh -c 'echo $SLURM_NODEID $(id -un) $(ulimit -n) $KEPT $PWD'
echo piped | srun --output=step-%t.out cat
sbatch --wait inner.sh
"""
    output("ada", "compat", "slurm", "--", "sbatch", "--wait", write("ada", "batch.sh", script))
    text = (TOP / "ada/batch.out").read_text()
    assert all(f"{node} ada 777 yes {TOP}/ada\n" in text for node in (0, 1)), text
    for name, content in (("step-1.out", "piped\n"), ("inner.out", "ada\n")):
        assert (TOP / "ada" / name).read_text() == content and (TOP / "ada" / name).owner() == "ada", name


def names_without_a_personal_account() -> None:
    refused("'root' is a system account", "root", "run", "--", "id")
    refused("as another user", "bob", "submit", job_file("bob", "claim", user="ada", run="id"))
    number = re.findall(r"stoker_\w{72}", output("root", "token", "create", "0"))[0]
    job = output("root", "submit", "--parsable", "--", "id", STOKER_TOKEN=number)
    until("the job of an unknown account fails", lambda: state(job) == "FAILED")
    text = json.dumps(api(f"jobs/{job}"))
    assert "no account '0'" in text and '"NODE"' in text and "USER_ERROR" not in text, text


def account_on_one_node() -> None:
    output("root", "drain", "n1")
    job = output("cleo", "submit", "--parsable", job_file("cleo", "any", array="0-3", run="id -un >> $HOME/ran"))
    task = str(int(job) + 1)
    until("her task waits for n1", lambda: "no account on n2" in stoker("cleo", "why", task).stdout)
    output("root", "undrain", "n1")
    until("her tasks complete", lambda: state(job) == "COMPLETED")
    assert (TOP / "cleo/ran").read_text() == "cleo\n" * 4


def start_private_job() -> tuple[str, int]:
    port = free_port()
    write("ada", "data", SECRET)
    run = f"""if [ -n "$STOKER_RESUME_FROM" ]; then
          echo more >> $STOKER_RESUME_FROM/weights && touch $STOKER_CHECKPOINT_DIR/deep/new
          stat -c %U $STOKER_RESUME_FROM/weights | cat $STOKER_RESUME_FROM/weights - > ~/resumed; exit
        fi
        mkdir -p $STOKER_CHECKPOINT_DIR/deep/1; saved=$STOKER_CHECKPOINT_DIR/deep/1
        cat ~/data | tee own $TMPDIR/own $STOKER_OUTPUT_DIR/own $saved/weights
        stoker-notify checkpoint --step 1 --path $saved
        /usr/bin/python3 -m http.server -b 127.0.0.1 {port} & echo $$ > ~/pid; {WAIT}"""
    job = output("ada", "submit", "--parsable", job_file("ada", "private", run=run, env={"KEY": SECRET}))
    until("ada's job runs", (TOP / "ada/pid").exists)
    until("a second node has her checkpoint", lambda: all(kept(job, node) for node in ("n1", "n2")))
    return job, port


def kept(job: str, node: str) -> bool:
    store = TOP / node / "agent/checkpoint-store"
    return any(job in path.relative_to(store).parts for path in store.rglob("*.manifest"))


def other_user_is_refused(job: str, port: int) -> None:
    for words in (
        ("exec", job, "--", "id"),
        ("port-forward", job, f"{free_port()}:{port}"),
        ("logs", job),
        ("cancel", job),
    ):
        refused("ada", "bob", *words)


def own_port_is_forwarded(job: str, port: int) -> None:
    local = free_port()

    def served() -> bool:
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{local}/own", timeout=10) as reply:
                return bool(reply.read().decode() == SECRET)
        except OSError:
            return False

    words = cluster.command("ada", "port-forward", job, f"{local}:{port}")
    with subprocess.Popen(words, env=cluster.environment("ada"), cwd=TOP, stdout=subprocess.DEVNULL) as forward:
        try:
            until("ada reaches her own port", served)
        finally:
            forward.terminate()


def queue_administrator_is_refused(job: str) -> None:
    made = output("root", "token", "create", "bob", "--role", "admin", "--queue", "vision")
    refused("only ada", "root", "exec", job, "--", "id", STOKER_TOKEN=re.findall(r"stoker_\w{72}", made)[0])


def other_job_gets_nothing(job: str) -> None:
    folder, pid = worker(job), (TOP / "ada/pid").read_text().strip()
    agent = folder.parent.parent
    data = f"{TOP}/ada/data"
    script = f"""#!/bin/bash
#SBATCH --nodes=2 --gres=gpu:1
kill -0 {pid} && echo SIGNALLED
cat /proc/{pid}/environ {folder}/stdout.log {folder / "work"}/own {agent}/outputs/{job}/own
cat {agent}/checkpoints/{job}/deep/1/weights $STOKER_OUTPUT_DIR/../{job}/own
srun sh -c 'timeout 20 grep -rsah -D skip "ada-priv[a]te" {TOP}/n1 {TOP}/n2 {TOP}/head'
ln -s {data} link; ln -s {data} $STOKER_CHECKPOINT_DIR/latest; ln -s {TOP}/ada $STOKER_CHECKPOINT_DIR/hers
mkfifo $STOKER_CHECKPOINT_DIR/latest_checkpointed_iteration.txt
for path in $STOKER_CHECKPOINT_DIR/hers/data {data} $STOKER_CHECKPOINT_DIR/../{job}/deep/1; do
  stoker-notify checkpoint --step 1 --path $path
done
sbatch link; srun -N1 --input=link cat; srun -N1 --open-mode=truncate --output=link echo overwritten
request() {{ mkdir $STOKER_ASKS/new; cd $STOKER_ASKS/new; printf 'squeue\\0--help\\0' > words
  touch environment directory output errors; mkfifo answer; eval "$2"; cd; mv $STOKER_ASKS/new $STOKER_ASKS/$1; }}
request 900000001 'ln -sf {data} output; ln -sf {data} errors; ln -s {data} ended.next'
request 900000002 'rm output; mkfifo output'
request 900000003 'ln -sf {data} words'
request 900000004 'exec 8<>answer; dd if=/dev/zero of=answer bs=4096 oflag=nonblock'
ln -s {TOP}/ada $STOKER_ASKS/900000005
sleep 1; srun echo still served
"""
    slurm = ("compat", "slurm", "--", "sbatch", "--wait", "--parsable")
    overwrites = stoker("bob", *slurm, "--output=../ada/data", "--wrap=echo overwritten")
    assert overwrites.returncode == 73, overwrites
    assert "cannot be written" in output("bob", "logs", overwrites.stdout.strip())
    own_job = output("bob", *slurm, write("bob", "curious.sh", script))
    text = output("bob", "logs", own_job)
    assert SECRET not in text and "SIGNALLED" not in text, text
    assert "still served" in text and "Unable to open file link" in text, text
    assert text.count("does not count") == 3, text
    assert (TOP / "ada/data").read_text() == SECRET
    assert not [path for path in (TOP / "ada").iterdir() if path.owner() != "ada"]


def folders_of_others_are_refused() -> None:
    refused("may enter", "bob", "submit", "--follow", job_file("bob", "enter", workdir=f"{TOP}/ada", run="cat data"))
    saves = job_file("bob", "saves", checkpoint={"path": f"{TOP}/bob/../ada/saves"}, run="true")
    refused("checkpoint.path", "bob", "submit", "--follow", saves)


def exec_after_adoption(job: str) -> None:
    node = worker(job).parents[2].name
    machines.stop(node)
    machines.start(node)
    words = ("exec", job, "--", "sh", "-c", "echo $(id -un) $(id -G) $(ulimit -n) $KEY $(cat own)")
    until("the new agent serves exec", lambda: stoker("ada", *words).returncode == 0)
    assert output("ada", *words) == f"ada 42000 42010 777 {SECRET} {SECRET}"
    assert output("ada", "exec", job, "--pty", "--", "sh", "-c", "stat -c %U $(tty)") == "ada"


def checkpoint_moves(job: str) -> None:
    first = worker(job).parents[2].name
    output("root", "drain", first)
    output("ada", "requeue", job)
    until("the job completes on the other node", lambda: state(job) == "COMPLETED")
    assert worker(job).parents[2].name != first
    assert (TOP / "ada/resumed").read_text() == f"{SECRET}more\nada\n"


def local_sign_in() -> None:
    refused("operator", "ada", "queue", "update", "default", "--weight=2")
    refused("no personal account", "root", "jobs", STOKER_SERVER="", STOKER_TOKEN="")


def together(*checks: Callable[[], None]) -> None:
    started = time.monotonic()
    with ThreadPoolExecutor(4) as pool:
        failures = [failure for done in [pool.submit(check) for check in checks] if (failure := done.exception())]
    for failure in failures:
        traceback.print_exception(failure)
    assert not failures
    print(f"ok ({time.monotonic() - started:.0f} s):", ", ".join(getattr(one, "func", one).__name__ for one in checks))


def uploads_and_outputs() -> None:
    cluster.shell("mkdir ada/code bob/code; chown -R ada ada/code")
    write("ada", "code/secret", SECRET)
    run = "stat -c %U secret; printenv STOKER_UPLOAD STOKER_JOB_ID STOKER_OUTPUT_DIR; cp secret $STOKER_OUTPUT_DIR"
    owner, upload, job, outputs = output("ada", "run", "--upload", "code", "--", "sh", "-c", run).splitlines()[-4:]
    assert owner == "ada", owner
    output("ada", "cp", f"{job}:secret", "fetched")
    assert (TOP / "ada/fetched").read_text() == SECRET
    assert [one["name"] for one in api(f"jobs/{job}/outputs/list")["items"]] == ["secret"]
    refused("only ada", "bob", "cp", f"{job}:secret", ".")
    assert upload not in output("bob", "job", job, "-o", "json")
    guessed = job_file("bob", "guessed", upload=upload, retries=0, run="cat secret")
    refused("no controller has this folder", "bob", "submit", "--follow", guessed)

    (TOP / "bob/code/link").symlink_to(outputs)
    run = "cat link/secret; mkfifo pipe; touch closed; chmod 0 closed; echo $STOKER_JOB_ID"
    text = output("bob", "run", "--upload", "code", "--", "sh", "-c", run)
    assert SECRET not in text, text
    own = text.splitlines()[-1]
    refused("found a link", "bob", "cp", f"{own}:link/secret", ".")
    refused("found a pipe", "bob", "cp", f"{own}:pipe", ".")
    refused("without '..'", "bob", "cp", f"{own}:../{job}/secret", ".")
    refused("there is no", "bob", "cp", f"{own}:{outputs}/secret", ".")
    output("bob", "cp", f"{own}:closed", "own-closed")
    # The agent, as root, could read this file.
    for closed in TOP.glob("n?/agent/**/closed"):
        os.chown(closed, 0, 0)
    refused("permission denied", "bob", "cp", f"{own}:closed", ".")

    refused("ada", "bob", "delete-outputs", job)
    [stored] = TOP.glob(f"n?/agent/outputs/{job}/secret")
    output("ada", "delete-outputs", job)
    assert not stored.exists()


def main() -> None:
    (TOP / Path(sys.argv[1]).name).symlink_to(sys.argv[1])
    machines.create()
    together(lab.follow_page)
    together(
        names_without_a_personal_account,
        batch_script,
        identity,
        container,
        folders_of_others_are_refused,
        uploads_and_outputs,
        lab.queues_bind_inside_jobs,
        lab.packaged_policies_apply,
    )
    # Alone, because it drains a node.
    together(account_on_one_node)
    together(*researcher.CHECKS)
    job, port = start_private_job()
    together(
        partial(other_job_gets_nothing, job),
        partial(other_user_is_refused, job, port),
        partial(own_port_is_forwarded, job, port),
        partial(queue_administrator_is_refused, job),
        lab.disabling_ends_sign_in_and_shell,
    )
    assert "drain" not in output("root", "nodes").lower()
    together(partial(exec_after_adoption, job), local_sign_in)
    together(partial(checkpoint_moves, job))


with keeping_failure(TOP, Path("/opt/stoker/current")):
    main()
