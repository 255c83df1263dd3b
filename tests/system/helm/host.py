"""A one-node Kubernetes cluster for the chart, with stand-ins for kube-proxy, cluster DNS and metrics-server."""

import base64
import hashlib
import http.server
import json
import os
import re
import shutil
import socket
import ssl
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path

from cluster import FOLDER, GPU, HERE, PLANE, Json, api, kubectl, run, wait

NODE_ADDRESS = "10.244.0.1"
API_SERVICE_ADDRESS = "10.96.0.1"
METRICS = "metrics.k8s.io/v1beta1"
# What the chart needs beyond the cluster of tests/system/kubernetes.
ARGUMENTS = {
    "kube-apiserver": '"${@/ServiceAccount,/}"',
    "kube-controller-manager": '"$@" --root-ca-file certs/apiserver.crt --controllers '
    "persistentvolumeclaim-protection-controller,"
    "serviceaccount-controller,root-ca-certificate-publisher-controller",
    "kubelet": f'"$@" --cluster-dns {NODE_ADDRESS} --cluster-domain cluster.local',
}


def background(work: Callable[..., object], *arguments: object) -> None:
    threading.Thread(target=work, args=arguments, daemon=True).start()


def apply(kind: str, version: str, name: str, **more: object) -> None:
    kubectl("apply", "-f-", stdin=json.dumps({"apiVersion": version, "kind": kind, "metadata": {"name": name}, **more}))


def is_ready(pod: Json) -> bool:
    containers = pod["status"].get("containerStatuses", [])
    return "deletionTimestamp" not in pod["metadata"] and any(one["ready"] for one in containers)


def start_control_plane() -> None:
    wrappers = FOLDER / "bin"
    wrappers.mkdir()
    for name, arguments in ARGUMENTS.items():
        (wrappers / name).write_text(f'#!/bin/bash\nexec "{shutil.which(name)}" {arguments}\n')
        (wrappers / name).chmod(0o755)
    os.environ.update(PATH=f"{wrappers}:{os.environ['PATH']}", KUBECONFIG=str(PLANE / "admin.conf"), HOME=str(FOLDER))
    run(HERE / "control-plane", PLANE, "up")
    run(HERE / "control-plane", PLANE, "controllers")
    scheduler = ["kube-scheduler", "--kubeconfig", os.environ["KUBECONFIG"], "--leader-elect=false", "--secure-port=0"]
    subprocess.Popen(scheduler, stderr=subprocess.DEVNULL)


def start_node(debian: Path, archive: Path) -> None:
    run(HERE / "kubelet", PLANE / "admin.conf")
    run("ip", "address", "add", API_SERVICE_ADDRESS + "/32", "dev", "lo")
    # Pods have no default route.
    cni = FOLDER / "node/cni/pods.conflist"
    cni.write_text(cni.read_text().replace('"isGateway"', '"isDefaultGateway"'))
    background(forward_api_service)
    background(serve_dns)
    import_image(debian, archive)
    wait("the node is there", lambda: api("GET", "/api/v1/nodes/real"))
    api("PATCH", "/api/v1/nodes/real/status", {"status": {"capacity": {GPU: "8"}, "allocatable": {GPU: "8"}}})
    for number in range(4):
        (FOLDER / f"volume{number}").mkdir()
        here = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["real"]}]}
        spec = {
            "capacity": {"storage": "10Gi"},
            "accessModes": ["ReadWriteOnce"],
            "local": {"path": str(FOLDER / f"volume{number}")},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [here]}},
        }
        apply("PersistentVolume", "v1", f"volume{number}", spec=spec)


def import_image(debian: Path, archive: Path) -> None:
    """The paths and users are those of deploy/Containerfile. The image is also kube-scheduler's."""
    root = FOLDER / "image/root"
    for folder in "opt/stoker", "usr/local/bin", "etc":
        (root / folder).mkdir(parents=True)
    run("tar", "-xf", archive, "-C", root / "opt/stoker", "--strip-components=1")
    (root / "usr/local/bin/stoker").symlink_to("/opt/stoker/bin/stoker")
    shutil.copy(str(shutil.which("kube-scheduler")), root / "usr/local/bin")
    users = {"root": (0, "/root"), "stoker": (10001, "/var/lib/stoker"), "job": (10002, "/tmp")}
    (root / "etc/passwd").write_text("".join(f"{n}:x:{i}:{i}::{home}:/bin/false\n" for n, (i, home) in users.items()))
    (root / "etc/group").write_text("".join(f"{name}:x:{uid}:\n" for name, (uid, _) in users.items()))
    folder, layers = root.parent, ["debian.tar", "stoker.tar"]
    (folder / layers[0]).symlink_to(debian.resolve())
    run("tar", "-C", root, "-cf", folder / layers[1], ".")
    config = {
        "architecture": run("dpkg", "--print-architecture").strip(),
        "os": "linux",
        "config": {"Env": ["PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"], "WorkingDir": "/var/lib/stoker"},
        "rootfs": {
            "type": "layers",
            "diff_ids": ["sha256:" + hashlib.sha256((folder / name).read_bytes()).hexdigest() for name in layers],
        },
    }
    (folder / "config.json").write_text(json.dumps(config))
    version = re.findall(r"v\d+\.\d+\.\d+", run("kube-scheduler", "--version"))[0]
    tags = ["localhost/stoker:latest", "localhost/kube-scheduler:" + version]
    manifest = [{"Config": "config.json", "RepoTags": tags, "Layers": layers}]
    (folder / "manifest.json").write_text(json.dumps(manifest))
    run("sh", "-c", 'cd "$0" && tar -ch *.json *.tar | ctr -n k8s.io images import -', folder)


def forward_api_service() -> None:
    def copy(source: socket.socket, target: socket.socket) -> None:
        try:
            while data := source.recv(65536):
                target.sendall(data)
            target.shutdown(socket.SHUT_WR)
        except OSError:
            target.close()

    server = socket.create_server((API_SERVICE_ADDRESS, 443))
    while True:
        pod, _ = server.accept()
        apiserver = socket.create_connection(("127.0.0.1", int((PLANE / "api.port").read_text())))
        background(copy, pod, apiserver)
        background(copy, apiserver, pod)


def serve_dns() -> None:
    """Knows the names of a StatefulSet's pods. The controllers' Service is the last ready one."""
    addresses: dict[str, str] = {}

    def refresh() -> None:
        nonlocal addresses
        name = "{spec[hostname]}.{spec[subdomain]}.{metadata[namespace]}.svc.cluster.local"
        while True:
            pods = api("GET", "/api/v1/pods?labelSelector=statefulset.kubernetes.io/pod-name")["items"]
            found = {name.format(**pod): pod["status"]["podIP"] for pod in pods if "podIP" in pod["status"]}
            for pod in filter(is_ready, pods):
                found["s-controller.stoker.svc.cluster.local"] = pod["status"]["podIP"]
            addresses = found
            time.sleep(1)

    background(refresh)
    server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    server.bind((NODE_ADDRESS, 53))
    while True:
        query, client = server.recvfrom(512)
        labels, at = [], 12
        while query[at]:
            labels.append(query[at + 1 : at + 1 + query[at]].decode())
            at += 1 + query[at]
        address = addresses.get(".".join(labels))
        record = b""
        if address and query[at + 1 : at + 3] == b"\0\1":
            # The name of the question, type A, class IN, a lifetime of 1 s, four bytes.
            record = bytes.fromhex("c00c 0001 0001 00000001 0004") + socket.inet_aton(address)
        flags = b"\x85\x80" if address else b"\x85\x83"
        counts = bytes([0, 1, 0, bool(record), 0, 0, 0, 0])
        server.sendto(query[:2] + flags + counts + query[12 : at + 5] + record, client)


def serve_cpu_metrics(pods: Callable[[], list[Json]], total_millicores: Callable[[], int]) -> None:
    """Reports a load that the pods share evenly."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            resource = {"name": "pods", "namespaced": True, "kind": "PodMetrics", "verbs": ["list"]}
            body: Json = {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": METRICS}
            body["resources"] = [resource]
            if "/pods" in self.path:
                found = pods()
                usage = {"cpu": f"{total_millicores() // max(1, len(found))}m"}
                sample = {"timestamp": time.strftime("%FT%TZ", time.gmtime()), "window": "1s"}
                containers = [{"name": "gateway", "usage": usage}]
                items = [{"metadata": pod["metadata"], "containers": containers, **sample} for pod in found]
                body = {"kind": "PodMetricsList", "apiVersion": METRICS, "items": items}
            self.send_response(200 if self.path.startswith("/apis/" + METRICS) else 404)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps(body).encode())

        def log_message(self, *_: object) -> None:
            pass

    certificate, key = FOLDER / "metrics.crt", FOLDER / "metrics.key"
    request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=metrics -addext subjectAltName=DNS:metrics.default.svc"
    run("openssl", *request.split(), "-out", certificate, "-keyout", key)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    background(server.serve_forever)
    apply("Service", "v1", "metrics", spec={"type": "ExternalName", "externalName": "localhost"})
    spec = {
        "group": "metrics.k8s.io",
        "version": "v1beta1",
        "groupPriorityMinimum": 100,
        "versionPriority": 100,
        "service": {"name": "metrics", "namespace": "default", "port": server.server_port},
        "caBundle": base64.b64encode(certificate.read_bytes()).decode(),
    }
    apply("APIService", "apiregistration.k8s.io/v1", "v1beta1.metrics.k8s.io", spec=spec)


def define_service_monitor() -> None:
    """Without the Prometheus Operator's schema: any field is accepted."""
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    spec = {
        "group": "monitoring.coreos.com",
        "scope": "Namespaced",
        "names": {"kind": "ServiceMonitor", "plural": "servicemonitors"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
    }
    apply("CustomResourceDefinition", "apiextensions.k8s.io/v1", "servicemonitors.monitoring.coreos.com", spec=spec)
    kubectl("wait", "--for=condition=Established", "crd", "--all")
