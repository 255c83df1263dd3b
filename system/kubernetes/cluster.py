"""The apiserver and a Stoker controller, for the checks in this folder."""

import json
import os
import ssl
import subprocess
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

Json = dict[str, Any]
HERE = Path(__file__).parent
FOLDER = Path(os.environ["TEST_HOST"])
PLANE = FOLDER / "plane"
LAUNCHER = os.environ.get("STOKER_LAUNCHER", str(HERE.parent.parent / "stoker"))
STOKER_URL = "http://127.0.0.1:7420"
GPU = "nvidia.com/gpu"


def run(*command: object, stdin: str = "", check: bool = True) -> str:
    done = subprocess.run([str(word) for word in command], input=stdin, text=True, capture_output=True, timeout=180)
    assert done.returncode == 0 or not check, f"{command}: {done.stdout}{done.stderr}"
    return done.stdout + done.stderr


def kubectl(*words: object, stdin: str = "") -> str:
    return run("kubectl", "--kubeconfig", PLANE / "admin.conf", *words, stdin=stdin)


def stoker(*words: object, stdin: str = "", check: bool = True) -> str:
    return run(LAUNCHER, *words, "--server", STOKER_URL, stdin=stdin, check=check)


def api(method: str, path: str, body: Json | None = None) -> Any:
    """Returns the object, or None for 404."""
    config = json.loads((PLANE / "admin.conf").read_text())
    cluster = config["clusters"][0]["cluster"]
    headers = {
        "Authorization": "Bearer " + config["users"][0]["user"]["token"],
        "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json",
    }
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(cluster["server"] + path, data, headers, method=method)
    context = ssl.create_default_context(cafile=cluster["certificate-authority"])
    try:
        with urllib.request.urlopen(request, timeout=60, context=context) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        assert error.code == 404 and method != "POST", f"{method} {path}: {error.read().decode()}"
        return None


def get(path: str) -> Any:
    with urllib.request.urlopen(f"{STOKER_URL}/api/v1/{path}", timeout=60) as response:
        return json.load(response)


def wait(what: str, holds: Callable[[], object], seconds: int = 120) -> None:
    end = time.monotonic() + seconds
    while True:
        try:
            if holds():
                return
        except OSError:
            pass
        assert time.monotonic() < end, f"timed out: {what}\n{kubectl('get', 'pods', '-A', '-o', 'wide')}"
        time.sleep(0.2)


def start_stoker() -> "subprocess.Popen[bytes]":
    command = [LAUNCHER, "up", "--data-dir", str(FOLDER / "data"), "--http", STOKER_URL.removeprefix("http://")]
    command += ["--insecure-loopback", "--kubeconfig", str(PLANE / "stoker.conf"), "--policy-preemption", "priority"]
    with open(FOLDER / "stoker.log", "ab") as log:
        process = subprocess.Popen(command, stdout=log, stderr=log)
    wait("Stoker is ready", lambda: urllib.request.urlopen(STOKER_URL + "/readyz", timeout=5).status == 200)
    return process


def fake_node(name: str, gpus: int, labels: Json | None = None, **spec: object) -> None:
    size = {"cpu": "64", "memory": "512Gi", "pods": "110", GPU: str(gpus)}
    status = {"capacity": size, "allocatable": size, "conditions": [{"type": "Ready", "status": "True"}]}
    labels = {"nvidia.com/gpu.product": "NVIDIA-H100-80GB-HBM3", **(labels or {})}
    api("POST", "/api/v1/nodes", {"metadata": {"name": name, "labels": labels}, "spec": spec, "status": status})


def pod_spec(gpus: int, script: str = "sleep 600", **more: object) -> Json:
    container = {"name": "main", "image": "localhost/busybox:1", "command": ["sh", "-c", script]}
    containers = [{**container, "resources": {"limits": {GPU: gpus}}}]
    return {"schedulerName": "stoker", "restartPolicy": "Never", "containers": containers, **more}


def path(name: str = "") -> str:
    return "/api/v1/namespaces/default/pods" + (name and "/" + name)


def make(name: str, gpus: int, labels: Json | None = None, notes: Json | None = None, **more: Any) -> None:
    metadata = {"name": name, "labels": labels or {}, "annotations": notes or {}}
    api("POST", path(), {"metadata": metadata, "spec": pod_spec(gpus, **more)})


def pods(prefix: str = "") -> list[Json]:
    return [pod for pod in api("GET", path())["items"] if pod["metadata"]["name"].startswith(prefix)]


def node_of(name: str) -> str:
    return str(api("GET", path(name))["spec"].get("nodeName", ""))


def job_of(name: str) -> str:
    return str(api("GET", path(name))["metadata"]["annotations"]["stoker.io/job"])


def bound(*names: str) -> None:
    wait(f"{names} are bound", lambda: all(map(node_of, names)))


def waits(name: str, words: str) -> None:
    wait(f"{name} says: {words}", lambda: words in json.dumps(api("GET", path(name))["status"]))
    assert not node_of(name), name


def evicted(name: str) -> None:
    wait(f"{name} is deleted", lambda: "deletionTimestamp" in api("GET", path(name))["metadata"])


def set_phase(phase: str, *names: str) -> None:
    for name in names:
        api("PATCH", path(name) + "/status", {"status": {"phase": phase}})


def remove(*names: str) -> None:
    for name in names or [pod["metadata"]["name"] for pod in pods()]:
        api("DELETE", path(name), {"gracePeriodSeconds": 0})
