"""Runs commands on the lab's head, as its users. `root` has the administrator's token."""

import functools
import json
import os
import ssl
import subprocess
import urllib.request
from pathlib import Path
from typing import Any

STOKER = "/usr/bin/stoker"
SERVER = "https://10.0.0.1:8000"
TOP = Path(os.environ["TEST_HOST"])
AUTHORITY = TOP / "head/ca/ca.pem"


def shell(text: str) -> None:
    subprocess.run(["sh", "-ec", text], cwd=TOP, check=True)


def environment(user: str) -> dict[str, str]:
    path = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
    own = {"PATH": path, "HOME": f"{TOP}/{user}", "USER": user, "LANG": "C.UTF-8"}
    if user == "root":
        own |= {"STOKER_SERVER": SERVER, "STOKER_CA": str(AUTHORITY), "STOKER_TOKEN": admin_token()}
    return own


def admin_token() -> str:
    return (TOP / "head/token").read_text().strip()


def become(user: str) -> list[str]:
    return [] if user == "root" else ["setpriv", f"--reuid={user}", "--regid=lab", "--init-groups"]


def command(user: str, *words: str) -> list[str]:
    return [*become(user), STOKER, *words]


def script(user: str, text: str) -> subprocess.CompletedProcess[str]:
    return _run(user, [*become(user), "sh", "-ec", text], {})


def stoker(user: str, *words: str, **variables: str) -> subprocess.CompletedProcess[str]:
    """Only root has a token and knows the controller's address."""
    return _run(user, command(user, *words), variables)


def _run(user: str, words: list[str], variables: dict[str, str]) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        words,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        cwd=TOP if user == "root" else TOP / user,
        env=environment(user) | variables,
        timeout=60,
        check=False,
    )


def output(user: str, *words: str, **variables: str) -> str:
    done = stoker(user, *words, **variables)
    assert done.returncode == 0, done
    return done.stdout.strip()


@functools.cache
def doctor() -> str:
    """The checks of a new machine, which include those of a node."""
    return stoker("root", "doctor", "--data-dir", f"{TOP}/unused", STOKER_SIGN_IN_SOCKET=f"{TOP}/none").stdout


def refused(reason: str, user: str, *words: str, **variables: str) -> None:
    done = stoker(user, *words, **variables)
    assert done.returncode != 0 and reason in done.stdout, done


def api(path: str) -> Any:
    request = urllib.request.Request(f"{SERVER}/api/v1/{path}", headers={"Authorization": f"Bearer {admin_token()}"})
    with urllib.request.urlopen(request, timeout=30, context=ssl.create_default_context(cafile=AUTHORITY)) as reply:
        return json.load(reply)
