"""Runs commands on the emulated machine, as root or as one of its users."""

import json
import subprocess
import time
from collections.abc import Callable
from typing import Any


def attempt(user: str, text: str) -> subprocess.CompletedProcess[str]:
    become = ["setpriv", f"--reuid={user}", f"--regid={user}", "--init-groups", "--reset-env", "--"]
    words = [*become, "bash", "-ec", f"cd; {text}"]
    return subprocess.run(
        words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=240
    )


def run(user: str, text: str) -> str:
    done = attempt(user, text)
    assert done.returncode == 0, done
    return done.stdout


def until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 180
    while not condition():
        assert time.monotonic() < deadline, f"timeout waiting until {what}"
        time.sleep(3)


def succeeds(user: str, text: str) -> Callable[[], bool]:
    return lambda: attempt(user, text).returncode == 0


def api(path: str) -> Any:
    """With curl, because Java starts slowly here."""
    token = "Authorization: Bearer $(cat /var/lib/stoker/token)"
    curl = f'curl -fsS --cacert /run/stoker/sign-in.sock.pem -H "{token}" https://10.0.0.1:8000/api/v1/{path}'
    done = attempt("root", curl)
    return json.loads(done.stdout) if done.returncode == 0 else {}


def submit(user: str, **job: object) -> str:
    return run(user, f"stoker submit --parsable - 2>/dev/null <<'JOB'\n{json.dumps(job)}\nJOB").strip()


def is_in(job: str, state: str) -> Callable[[], bool]:
    def holds() -> bool:
        status = api(f"jobs/{job}").get("status", {})
        assert status.get("state") != "FAILED", status
        return bool(status.get("state") == state)

    return holds
