"""Works in jobs as a person at a terminal does. usage: check.py LAUNCHER"""

import fcntl
import hashlib
import json
import os
import pty
import re
import select
import signal
import statistics
import struct
import subprocess
import sys
import tempfile
import termios
import time
import urllib.request
from pathlib import Path

from fixture import Daemons, free_address, free_port, start_process, until

STOKER = sys.argv[1]


def stoker(*words: str, stdin: bytes = b"", token: str | None = None) -> subprocess.CompletedProcess[bytes]:
    environment = os.environ | ({"STOKER_TOKEN": token} if token else {})
    return subprocess.run([STOKER, *words], input=stdin, capture_output=True, timeout=120, env=environment, check=False)


def output(*words: str, stdin: bytes = b"", token: str | None = None) -> str:
    done = stoker(*words, stdin=stdin, token=token)
    assert done.returncode == 0, done
    return done.stdout.decode().strip()


def state(job: str) -> str:
    return str(json.loads(output("job", job, "-o", "json"))["status"]["state"])


def running(*words: str) -> str:
    job = output("submit", "--parsable", *words)
    until(f"job {job} runs", lambda: state(job) == "RUNNING")
    return job


class Terminal:
    def __init__(self, *words: str) -> None:
        self.text = ""
        self.pid, self.master = pty.fork()
        if self.pid == 0:
            os.execv(STOKER, [STOKER, *words])
        self.resize(30, 100)

    def resize(self, rows: int, columns: int) -> None:
        fcntl.ioctl(self.master, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))

    def expect(self, pattern: str, keys: str = "") -> re.Match[str]:
        os.write(self.master, keys.encode())
        while not (found := re.search(pattern, self.text)):
            assert select.select([self.master], [], [], 60)[0], f"no {pattern} in {self.text!r}"
            try:
                self.text += os.read(self.master, 65536).decode(errors="replace")
            except OSError as closed:
                raise AssertionError(f"no {pattern} in {self.text!r}") from closed
        self.text = self.text[found.end() :]
        return found

    def shell(self) -> str:
        job = self.expect(r"job (\d+)")[1]
        self.expect(r"[$#] ")
        return job

    def code(self, keys: str) -> int:
        os.write(self.master, keys.encode())
        return os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])


def check_terminal() -> None:
    terminal = Terminal("run", "--gpus", "1", "--pty", "--", "bash", "--norc")
    job = terminal.shell()
    terminal.expect(rf"30 100\s+id={job}\b", "stty size; echo id=$STOKER_JOB_ID\n")
    terminal.resize(40, 120)
    terminal.expect(
        r"size=40 120", 'until [ "$(stty size)" != "30 100" ]; do sleep 0.1; done; echo size=$(stty size)\n'
    )
    terminal.expect(r"asleep\r", "sh -c 'echo asl''eep; exec sleep 1000'\n")
    terminal.expect(r"\^C", "\x03")
    terminal.expect(r"code=130", "echo code=$?\n")
    millis = []
    for _ in range(300):
        began = time.perf_counter()
        terminal.expect("x", "x")
        millis.append(1000 * (time.perf_counter() - began))
    print(f"echo of a key: p50 {statistics.median(millis):.2f} ms, p99 {sorted(millis)[296]:.2f} ms")
    assert terminal.code("\x15exit 7\n") == 7
    until("the job ends with its shell", lambda: state(job) == "FAILED")
    assert json.loads(output("job", job, "-o", "json"))["status"]["exitCode"] == 7


def check_closed_terminal() -> None:
    job = running("--", "sleep", "600")
    terminal = Terminal("exec", job, "--pty", "--", "bash", "--norc")
    terminal.expect(r"[$#] ")
    pids = terminal.expect(r"pids=(\d+) (\d+)", "trap '' HUP; sleep 999 & echo pids=$$ $!\n").groups()
    os.kill(terminal.pid, signal.SIGHUP)
    until("the shell is gone", lambda: not any(alive(pid) for pid in pids))
    assert state(job) == "RUNNING"
    terminal = Terminal("run", "--pty")
    held = terminal.shell()
    os.kill(terminal.pid, signal.SIGHUP)
    until("the job ends with its terminal", lambda: state(held) in ("FAILED", "CANCELLED"))
    output("cancel", job)


def alive(pid: str) -> bool:
    try:
        with open(f"/proc/{pid}/stat", encoding="utf-8") as stat:
            return ") Z " not in stat.read()
    except OSError:
        return False


def check_input() -> None:
    data = os.urandom(40 << 20)
    digest = hashlib.sha256(data).hexdigest()
    assert digest in output("run", "--", "sha256sum", stdin=data)
    assert output("run", "--", "head", "-c", "2", stdin=b"ab" * (8 << 20)) == "ab"
    job = running("--workers", "2", "--", "sleep", "600")
    done = stoker("exec", job, "--rank", "1", "--", "sh", "-c", "cat; echo $RANK >&2; exit 3", stdin=data)
    assert (done.returncode, done.stderr, done.stdout == data) == (3, b"1\n", True), done.stderr
    output("cancel", job)


def piped(script: str, data: bytes) -> tuple[subprocess.Popen[bytes], str]:
    """Returns a run on the node `lost`, and its job, once the script has printed a line. Its input stays open."""
    words = ["run", "--cpus", "0.1", "--node-selector", "hostname=lost", "--", "sh", "-c", script]
    run = subprocess.Popen([STOKER, *words], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    assert run.stdin and run.stdout
    run.stdin.write(data)
    run.stdin.flush()
    return run, run.stdout.readline().decode().strip()


def check_lost_input(agents: str, folder: str) -> None:
    command = [STOKER, "agent", "--agents", agents, "--name", "lost", "--data-dir", f"{folder}/lost"]
    agent = start_process(Path(folder, "lost.out"), *command)
    try:
        until("the node has joined", lambda: "lost" in output("nodes"))
        waiting, _ = piped("echo; cat", b"")
        once = f"[ -e {folder}/ran ] && exit; touch {folder}/ran; read _; echo $STOKER_JOB_ID; sleep 600"
        retried, job = piped(once, b"half\n")
        output("requeue", job)
        assert b"a part of an earlier attempt's output" in retried.communicate(timeout=120)[1]
        partial = [piped(f"read _; echo $STOKER_JOB_ID; {rest}", b"half\n") for rest in ("cat", "sleep 600")]
        for run, _ in partial:
            run.send_signal(signal.SIGSTOP)  # Its end would have the agent kill the job.
        agent.kill()
        agent.wait()
        for run, _ in partial:
            run.kill()
        agent = start_process(Path(folder, "lost.out"), *command)
        for _, job in partial:
            assert stoker("wait", job).returncode != 0
            assert "in the middle of its standard input" in output("job", job)
        assert waiting.communicate(b"late", timeout=120)[0] == b"late"
        assert waiting.returncode == 0
    finally:
        agent.terminate()
        agent.wait()


def check_slurm() -> None:
    terminal = Terminal("compat", "slurm", "--", "salloc", "-N1", "--gres=gpu:1")
    job = terminal.shell()
    terminal.expect(rf"step of {job}\b", "srun -n1 sh -c 'echo step of $SLURM_JOB_ID'\n")
    assert terminal.code("exit 0\n") == 0
    until("the allocation ends", lambda: state(job) == "COMPLETED")
    terminal = Terminal("compat", "slurm", "--", "srun", "--gres=gpu:1", "--pty", "bash", "--norc")
    terminal.shell()
    terminal.expect(r"/dev/pts/\d+", "tty\n")
    assert terminal.code("exit 4\n") == 4


def check_ports_and_rights() -> None:
    serve = f"echo hello > index.html; exec {sys.executable} -m http.server -b 127.0.0.1 $PORT"
    with tempfile.TemporaryDirectory() as folder:
        job = running("--port", "web", "--workdir", folder, "--", "sh", "-c", serve)
        port = output("exec", job, "--", "printenv", "STOKER_PORT_WEB")
        local = free_port()
        with subprocess.Popen([STOKER, "port-forward", job, f"{local}:web"], stdout=subprocess.PIPE) as forward:
            assert forward.stdout and forward.stdout.readline()
            until("the page comes", lambda: fetch(f"http://127.0.0.1:{local}/") == b"hello\n")
            token = output("token", "create", "eve", "--role", "operator").split()[0]
            for words in (["exec", job, "--", "id"], ["port-forward", job, "web"]):
                assert stoker(*words, token=token).returncode == 5
            other = running("--", "sleep", "600")
            with subprocess.Popen([STOKER, "port-forward", other, f"0:{port}"], stderr=subprocess.PIPE) as foreign:
                assert foreign.stderr and b"no process of this worker listens" in foreign.stderr.readline()
                output("cancel", job, other)
    assert f"/api/v1/jobs/{job}/port?port=web" in output("audit", "show")


def fetch(url: str) -> bytes | None:
    try:
        with urllib.request.urlopen(url, timeout=10) as reply:
            return bytes(reply.read())
    except OSError:
        return None


def check_idle() -> None:
    job = running("--idle-timeout", "3s", "--", "sleep", "600")
    until("the idle job ends", lambda: state(job) == "TIMED_OUT")
    assert "idle" in output("logs", job)


def cancel_jobs() -> None:
    for job in stoker("jobs", "-o", "name").stdout.decode().split():
        stoker("cancel", job.removeprefix("job/"))


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, Daemons(Path(folder)) as daemons:
        agents = free_address()
        url = daemons.start_controller("one", STOKER, "up", "--gpus", "2", "--gateway", "off", agents=agents)
        token = Path(folder, "one/token").read_text().strip()
        os.environ.update(STOKER_SERVER=url, STOKER_TOKEN=token, STOKER_DATA_DIR=f"{folder}/one")
        try:
            for check in (
                check_terminal,
                check_closed_terminal,
                check_input,
                check_slurm,
                check_ports_and_rights,
                check_idle,
            ):
                check()
                print("passed:", check.__name__, flush=True)
            check_lost_input(agents, folder)
            print("passed: check_lost_input", flush=True)
            output("drain", "lost")
            os.environ["STOKER_SERVER"] = daemons.start_controller("two", STOKER, "controller", "--join", url)
            until("the follower is ready", lambda: fetch(os.environ["STOKER_SERVER"] + "/readyz"))
            check_terminal()
            print("passed: check_terminal through a follower")
        finally:
            cancel_jobs()


if __name__ == "__main__":
    main()
