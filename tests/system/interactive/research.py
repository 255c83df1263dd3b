"""Works as two researchers who share a node.

usage: tests/system/test-host python3 research.py LAUNCHER|ARCHIVE [CHECK...]
"""

import csv
import json
import os
import subprocess
import sys
import time
import traceback
from pathlib import Path
from typing import Any

from fixture import keep_failure, keeping_failure, start_process, stop_process, until

TOP = Path(os.environ["TEST_HOST"])
USERS = {"ada": 42001, "bob": 42002}


def command(user: str, script: str) -> list[str]:
    variables = [f"HOME={TOP}/{user}", f"USER={user}", f"PATH={TOP}/bin:/usr/bin:/bin", "LANG=C.UTF-8"]
    variables += [f"STOKER_SIGN_IN_SOCKET={TOP}/sign-in.sock", f"PYTHONPATH={TOP}/python"]
    become = ["setpriv", f"--reuid={user}", "--regid=lab", "--init-groups"]
    return [*become, "env", "-i", "-C", f"{TOP}/{user}", *variables, "bash", "-ec", script]


def attempt(script: str, user: str = "ada") -> subprocess.CompletedProcess[str]:
    words = command(user, script)
    return subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=900, check=False)


def sh(script: str, user: str = "ada") -> str:
    done = attempt(script, user)
    assert done.returncode == 0, done
    return done.stdout.strip()


def write(name: str, text: str, user: str = "ada") -> None:
    subprocess.run(command(user, f"mkdir -p $(dirname {name}); cat >{name}"), input=text.encode(), check=True)


def submit(user: str = "ada", **keys: object) -> str:
    write("job.json", json.dumps({"cpus": 0.1, "retries": 0} | keys), user)
    return sh("stoker submit job.json --parsable", user)


def show(job: str, user: str = "ada") -> Any:
    return json.loads(sh(f"stoker job {job} -o json", user))


def log(job: str, user: str = "ada") -> str:
    return attempt(f"stoker logs {job}", user).stdout


def result(job: str, user: str = "ada") -> str:
    done = attempt(f"stoker wait {job}", user)
    assert done.returncode == 0, (done, log(job, user))
    return log(job, user).splitlines()[-1]


def running(**keys: Any) -> str:
    job = submit(**keys)
    until(f"job {job} runs", lambda: show(job)["status"]["state"] == "RUNNING")
    return job


def setup_runs_once_for_each_user_and_content() -> None:
    setup = 'mkdir "$STOKER_SETUP_DIR/bin"; printf "#!/bin/sh\\necho $(id -u) $(cat needs.txt) $(mktemp -u XXXXXX)"'
    setup += ' >"$STOKER_SETUP_DIR/bin/tool"; chmod +x "$STOKER_SETUP_DIR/bin/tool"'
    for image in (None, "small"):
        keys: dict[str, Any] = {"setup": setup, "run": ["tool"], "upload": "project", "image": image}
        keys["setupKey"] = ["needs.txt"]
        for user in USERS:
            write("project/needs.txt", "torch", user)
        first = submit(**keys)
        made = result(first)
        assert made.startswith("42001 torch ")
        write("project/train.py", f"edited after {first}")
        second = submit(**keys)
        assert result(second) == made, (log(first), log(second))
        other = submit("bob", **keys)
        assert result(other, "bob").startswith("42002 torch ")
        write("project/needs.txt", "jax")
        changed = submit(**keys)
        assert result(changed).startswith("42001 jax ")
    assert show(first)["spec"]["setup"] == setup and "needs.txt" not in json.dumps(show(first, "bob"))
    folder = result(submit(setup="true", setupKey=[], run="echo $STOKER_SETUP_DIR"))
    assert "Permission denied" in attempt(f"ls {folder}", "bob").stderr


def setup_is_taken_over_from_a_job_that_is_stopped() -> None:
    # Without `flock` in the image, and with a daemon that outlives the setup.
    setup = 'cd "$STOKER_SETUP_DIR"; env -i PATH="$PATH" sh -c "sleep 600 &"; echo begun $(mktemp part-XXXXXX); '
    setup += 'until [ -e /tmp/go ]; do sleep 0.1; done; rm /tmp/go'
    keys: dict[str, Any] = {"setup": setup, "run": 'ls "$STOKER_SETUP_DIR"; sleep 600', "image": "small"}
    keys["setupKey"] = []
    first = submit(**keys)
    until("the setup hangs", lambda: "begun" in log(first))
    waiting = [submit(**keys) for _ in range(3)]
    until("the others wait", lambda: all(f"job {first} began the same setup" in log(job) for job in waiting))
    sh(f"stoker cancel {first}")
    until("one takes over", lambda: any("begun" in log(job) for job in waiting))
    (second,) = (job for job in waiting if "begun" in log(job))
    sh(f"stoker exec {second} -- touch /tmp/go")
    parts = {job: log(job).partition("begun ")[2].split()[0] for job in (first, second)}
    until("all run", lambda: all(parts[second] in log(job).splitlines() for job in waiting))
    assert not any(parts[first] in log(job) for job in waiting)
    assert "stopped before its program started" in log(first)
    sh(f"stoker cancel {' '.join(waiting)}")


def setup_comes_before_the_steps_of_a_batch_job() -> None:
    setup = 'sleep 1; id -u >"$STOKER_SETUP_DIR/id"'
    for image in (None, "small"):
        run = 'srun cat "$STOKER_SETUP_DIR/id"'
        job = submit(setup=setup, setupKey=[], run=run, launcher="batch", workers=2, image=image)
        result(job)
        assert log(job).count("42001") == 2 and log(job).count("setup: finished") == 1, log(job)


def skypilot_finds_what_its_setup_wrote() -> None:
    write("sky/code.txt", "code\n")
    setup = "[[ 1 ]] && echo x >>~/count; echo more >>code.txt"
    write("sky.yaml", f"workdir: sky\nsetup: '{setup}'\nrun: echo $(<code.txt); rm code.txt")
    for _ in range(2):
        assert result(sh("stoker import skypilot sky.yaml >sky.job; stoker submit sky.job --parsable")) == "code more"
    assert sh("cat count") == "x\nx"


def ssh_serves_the_tools_of_openssh() -> None:
    write(".ssh/config", "Host other\n    User me\n")
    job = running(run=["sleep", "600"], gpus=1, env={"NOTE": "a 'b'\nc"})
    host = f"stoker-{job}"
    assert sh(f"stoker ssh {job} -- 'echo $STOKER_JOB_ID $(id -un)'") == f"{job} ada"
    assert attempt(f"stoker ssh {job} -- sh -c 'exit 7'").returncode == 7
    assert sh("cat .ssh/config").count("Include") == 1 and sh("ssh -G other | grep '^user '") == "user me"
    ssh = f"env -i -C / /usr/bin/ssh {host}"
    assert sh(f"""{ssh} 'echo "$CUDA_VISIBLE_DEVICES $NOTE"'""") in ("0 a 'b'\nc", "1 a 'b'\nc")
    done = attempt(f"echo in | {ssh} 'cat; echo error >&2; exit 3'")
    assert (done.returncode, done.stdout, done.stderr) == (3, "in\n", "error\n"), done
    assert "/dev/pts/" in sh(f"echo 'tty; exit' | ssh -tt {host}")
    sh(f"""mkdir data; head -c 30M /dev/urandom >data/big; rsync -a data {host}:; rsync -a {host}:data/ back
        scp data/big {host}:copy; echo 'get copy' | sftp -b - {host}; cmp data/big back/big; cmp data/big copy
        ssh -o RekeyLimit=1M {host} cat <copy | cmp - copy""")
    # As VS Code does: a shell without a terminal starts a server, which is reached through SOCKS.
    serve = "echo 'echo page >index.html; python3 -m http.server -b 127.0.0.1 23456 >/dev/null 2>&1'"
    connect = f"exec ssh -T -D 23457 -L 23458:localhost:23456 {host} bash < <({serve})"
    with subprocess.Popen(command("ada", connect)) as editor:
        until("the page comes", lambda: attempt("curl -s --socks5 127.0.0.1:23457 127.0.0.1:23456").stdout == "page\n")
        sh("seq 8 | xargs -P 8 -I N sh -c 'curl -s 127.0.0.1:23458/copy | cmp - copy'")
        assert attempt("curl -sk --socks5 127.0.0.1:23457 https://127.0.0.1:8000").returncode == 97
        # Older clients lose a SIGTERM that arrives while they close a channel (OpenSSH bug 3531).
        editor.kill()
    until("the server ends with its connection", lambda: attempt("curl -s 127.0.0.1:23456").returncode == 7)
    assert attempt(f"stoker ssh {job} -- id", "bob").returncode == 5 and not (TOP / "bob/.ssh/stoker").exists()
    write("entry", sh(f"cat .ssh/stoker/{host}").replace("/ada", "/bob"), "bob")
    done = attempt(f"ssh -F entry {host} id", "bob")
    assert done.returncode == 255 and "ada" in done.stderr and not done.stdout, done
    sh(f"stoker cancel {job}")
    assert "running job" in attempt(f"ssh {host} id").stderr


def ssh_needs_no_sshd_and_no_account_in_an_image() -> None:
    job = running(run=["sleep", "600"], image="small", setup="true")
    until("its container runs", lambda: attempt(f"stoker ssh {job} -- true").returncode == 0)
    seen = sh(f"ssh stoker-{job} 'id -u; ls /bin/busybox; echo $PATH | grep -c $STOKER_SETUP_DIR'")
    assert seen == "42001\n/bin/busybox\n1"
    assert "has no sftp-server" in attempt(f"sftp stoker-{job}").stderr
    sh(f"stoker cancel {job}")


def a_sweep_is_read_as_a_whole() -> None:
    texts = ["=1+1", "$(touch ~/hacked), 100%2C", "007"]
    report = 'echo "$LR $TEXT" | tee "$STOKER_OUTPUT_DIR/out"; stoker-notify progress --step 3; '
    report += 'stoker-notify scalar lr "$LR" --step 3'
    write("sweep.yaml", f"cpus: 0.1\nmatrix: {{TEXT: {json.dumps(texts)}, LR: [9]}}\nrun: {json.dumps(report)}")
    job = sh("stoker submit sweep.yaml --matrix LR=1e-3,0.10 --array %2 --parsable")
    rows = [(text, rate) for text in texts for rate in ("1e-3", "0.10")]
    lines = [f"[{job}_{index}] {rate} {text}" for index, (text, rate) in enumerate(rows)]
    assert sorted(sh(f"stoker logs {job} -f").splitlines()) == lines == log(job).splitlines()
    table = list(csv.DictReader(sh(f"stoker tasks {job} -o csv").splitlines()))
    first = {"id": f"{job}_0", "state": "COMPLETED", "exit": "0", "text": "'=1+1", "lr": "1e-3"}
    assert table[0] == first | {"step": "3", "metric:lr": "0.001"}, table
    assert sh(f"stoker cp {job}: all; cat all/3/out") == f"0.10 {texts[1]}" and not (TOP / "ada/hacked").exists()
    seen = sh(f"for words in 'tasks {job}' 'job {job}' 'job {job}_1' events; do stoker $words -o json; done", "bob")
    assert "COMPLETED" in seen and "hacked" not in seen and '"lr"' not in seen
    assert attempt(f"stoker logs {job}", "bob").returncode == attempt(f"stoker cp {job}: x", "bob").returncode == 5
    write("sweep.py", """import stoker
job = stoker.Client().submit(run='echo $N | tee $STOKER_OUTPUT_DIR/n', cpus=0.1, matrix={'N': range(5, 7)})
print([line.split('_')[1] for line in job.logs(follow=True)], [row['values'] for row in job.tasks()])
print((job.download('n', 'each') / '1/n').read_text())""")
    assert sh("python3 sweep.py") == "['0] 5', '1] 6'] [{'N': '5'}, {'N': '6'}]\n6"


def mistakes_get_their_remedy() -> None:
    write("secret.yaml", "run: 'true'\nsecrets: {TOKEN: hf}")
    sh("echo value | stoker secret set hf", "bob")
    assert "stoker secret set hf" in attempt("stoker submit secret.yaml").stderr
    assert "warning" not in attempt("echo value | stoker secret set hf; stoker submit secret.yaml").stderr
    job = submit(setup="false\necho goes on", run="echo runs")
    attempt(f"stoker wait {job}")
    assert "setup: exit code 1" in show(job)["status"]["message"] and "nothing is cached" in log(job)
    assert "goes on" not in log(job) and "\nruns" not in log(job)


def start() -> subprocess.Popen[bytes]:
    launcher = sys.argv[1]
    accounts = "".join(f"{name}:*:{uid}:42000::{TOP}/{name}:/bin/sh\n" for name, uid in USERS.items())
    script = f"""cp -r python {TOP}; cd {TOP}; chmod -R a+rX .; cp -a /etc etc; mount --bind etc /etc
        printf '{accounts}' >>/etc/passwd; echo lab:x:42000: >>/etc/group
        for name in {" ".join(USERS)}; do install -d -m 700 -o $name -g lab $name; done
        mkdir -p bin release images/small/bin; cp "$(command -v busybox)" images/small/bin
        chroot images/small /bin/busybox --install -s /bin"""
    subprocess.run(["sh", "-ec", script], check=True)
    if launcher.endswith(".tar.gz"):
        subprocess.run(["tar", "-xzf", launcher, "-C", f"{TOP}/release", "--strip-components=1"], check=True)
        launcher = f"{TOP}/release/bin/stoker"
    (TOP / "bin/stoker").symlink_to(launcher)
    options = ["--gpus=2", "--gateway=off", "--tls=on", "--job-user=submitter", f"--node-images={TOP}/images"]
    options += [f"--data-dir={TOP}/cluster", f"--sign-in-socket={TOP}/sign-in.sock"]
    cluster = start_process(TOP / "up.log", launcher, "up", *options)
    until("the node has joined", lambda: "virtual" in attempt("stoker gpus").stdout)
    return cluster


CHECKS = (
    setup_runs_once_for_each_user_and_content,
    setup_is_taken_over_from_a_job_that_is_stopped,
    setup_comes_before_the_steps_of_a_batch_job,
    skypilot_finds_what_its_setup_wrote,
    ssh_serves_the_tools_of_openssh,
    ssh_needs_no_sshd_and_no_account_in_an_image,
    a_sweep_is_read_as_a_whole,
    mistakes_get_their_remedy,
)


def main() -> int:
    failures = 0
    cluster = start()
    for check in CHECKS:
        if sys.argv[2:] and not any(word in check.__name__ for word in sys.argv[2:]):
            continue
        began = time.monotonic()
        try:
            check()
            print(f"passed in {time.monotonic() - began:.0f} s: {check.__name__}", flush=True)
        except AssertionError:
            failures += 1
            traceback.print_exc()
            keep_failure(TOP)
            print(attempt("stoker jobs -a | tail").stdout, flush=True)
    stop_process(cluster)
    return min(failures, 1)


if __name__ == "__main__":
    with keeping_failure(TOP):
        status = main()
    sys.exit(status)
