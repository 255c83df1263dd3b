"""The apiserver and a Stoker controller, for the checks in this folder."""

import json
import os
import ssl
import subprocess
import sys
import time
import urllib.error
import urllib.request
from functools import partial
from pathlib import Path
from typing import Any

from fixture import until

Json = dict[str, Any]
HERE = Path(__file__).parent
FOLDER = Path(os.environ["TEST_HOST"])
PLANE = FOLDER / "plane"
LAUNCHER = os.environ.get("STOKER_LAUNCHER", str(HERE.parents[2] / "stoker"))
CHART = HERE.parents[2] / "deploy/helm/stoker"
GPU = "nvidia.com/gpu"
wait = partial(until, seconds=120, ignoring=(OSError,))


def run(*command: object, stdin: str = "", check: bool = True) -> str:
    done = subprocess.run([str(word) for word in command], input=stdin, text=True, capture_output=True, timeout=180)
    assert done.returncode == 0 or not check, f"{command}: {done.stdout}{done.stderr}"
    return done.stdout + done.stderr


def kubectl(*words: object, stdin: str = "") -> str:
    return run("kubectl", "--kubeconfig", PLANE / "admin.conf", *words, stdin=stdin)


def stoker(*words: object, stdin: str = "", check: bool = True) -> str:
    return run(LAUNCHER, *words, stdin=stdin, check=check)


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


def call(url: str, body: bytes | None = None, token: str = "") -> str:
    """Calls a controller; under TLS with the credentials that the command line takes from the environment."""
    request, context = urllib.request.Request(url, body), None
    if url.startswith("https:"):
        token = token or Path(os.environ["STOKER_TOKEN_FILE"]).read_text().strip()
        request.add_header("Authorization", "Bearer " + token)
        context = ssl.create_default_context(cafile=os.environ["STOKER_CA"])
    with urllib.request.urlopen(request, timeout=60, context=context) as response:
        return str(response.read().decode())


def get(path: str) -> Any:
    return json.loads(call(f"{os.environ['STOKER_SERVER']}/api/v1/{path}"))


def run_checks(functions: Json) -> None:
    """Runs each check_NAME. Arguments choose names instead."""
    try:
        for function, check in list(functions.items()):
            prefix, _, name = function.partition("_")
            if prefix == "check" and (name in sys.argv or not sys.argv[1:]):
                began = time.monotonic()
                check()
                remove()
                print(f"{name}: ok in {time.monotonic() - began:.0f} s", flush=True)
        assert "ERROR" not in (FOLDER / "stoker.log").read_text()
    except BaseException:
        print(kubectl("get", "pods", "-A", "-o", "wide"), stoker("jobs", "--all", check=False))
        for pod in pods():
            print(pod["metadata"]["name"], pod["status"].get("conditions"))
        raise


def gang(name: str, size: int) -> Json:
    return {"stoker.io/gang": name, "stoker.io/gang-size": str(size)}


def fake_node(name: str, gpus: int, labels: Json | None = None, **spec: object) -> None:
    size = {"cpu": "64", "memory": "512Gi", "pods": "110", GPU: str(gpus)}
    status = {"capacity": size, "allocatable": size, "conditions": [{"type": "Ready", "status": "True"}]}
    labels = {"nvidia.com/gpu.product": "NVIDIA-H100-80GB-HBM3", **(labels or {})}
    api("POST", "/api/v1/nodes", {"metadata": {"name": name, "labels": labels}, "spec": spec, "status": status})


def define_pod_groups(group: str, version: str) -> None:
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    versions = [{"name": version, "served": True, "storage": True, "schema": schema}]
    names = {"plural": "podgroups", "kind": "PodGroup"}
    spec = {"group": group, "scope": "Namespaced", "names": names, "versions": versions}
    metadata = {"name": "podgroups." + group, "annotations": {"api-approved.kubernetes.io": "unapproved, a test"}}
    api("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {"metadata": metadata, "spec": spec})
    kubectl("wait", "--for=condition=Established", "crd/podgroups." + group)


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


def warned(name: str, reason: str) -> None:
    events = f"/api/v1/namespaces/default/events?fieldSelector=involvedObject.name={name},type=Warning,reason={reason}"
    wait(f"{name} has the event {reason}", lambda: api("GET", events)["items"])


def evicted(name: str) -> None:
    wait(f"{name} is deleted", lambda: "deletionTimestamp" in api("GET", path(name))["metadata"])


def set_phase(phase: str, *names: str) -> None:
    for name in names:
        api("PATCH", path(name) + "/status", {"status": {"phase": phase}})


def remove(*names: str) -> None:
    for name in names or [pod["metadata"]["name"] for pod in pods()]:
        api("DELETE", path(name), {"gracePeriodSeconds": 0})
