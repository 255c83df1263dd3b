"""Measures how fast workers send. usage: tests/system/test-host python3 bandwidth.py LAUNCHER"""

import contextlib
import json
import os
import shutil
import subprocess
import sys
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from fixture import Daemons, until

HOST = Path(os.environ["TEST_HOST"])
IMAGE = HOST / "images/small"
SEND = "while :; do busybox nc 10.9.0.2 {} </dev/zero || true; sleep 0.1; done"
# Prints the Mbit/s of the second of two periods.
RECEIVE = """
import socket, sys, time
peer, _ = socket.create_server(("10.9.0.2", int(sys.argv[1]))).accept()
for seconds in (0.5, 2):
    start, size = time.monotonic(), 0
    while time.monotonic() < start + seconds:
        size += len(peer.recv(1 << 20))
print(size * 8e-6 / (time.monotonic() - start))
"""


def shell(text: str) -> str:
    return subprocess.check_output(["sh", "-ec", text], text=True)


def api(path: str, body: object = None) -> Any:
    data = None if body is None else json.dumps(body).encode()
    url = f"{os.environ['STOKER_SERVER']}/api/v1/{path}"
    with urllib.request.urlopen(urllib.request.Request(url, data, {"Content-Type": "application/json"})) as reply:
        return json.load(reply)


@contextlib.contextmanager
def cluster(name: str) -> Iterator[Daemons]:
    options = ["--insecure-loopback", "--gateway", "off", "--node-images", str(IMAGE.parent)]
    # The long lease keeps a worker alive while its rate is measured without an agent.
    options += ["--lease", "60s", "--node-bandwidth", "1Gbit", "--shape-interface", "near"]
    with Daemons(HOST) as daemons:
        os.environ["STOKER_SERVER"] = daemons.start_controller(name, sys.argv[1], "up", *options)
        yield daemons


@contextlib.contextmanager
def sender(port: int, **fields: str) -> Iterator[None]:
    job = api("jobs", {"run": SEND.format(port), "gpus": 0, **fields})["metadata"]["id"]
    yield
    api(f"jobs/{job}/cancel", {})


def measure(port: int) -> float:
    command = ["ip", "netns", "exec", "far", "python3", "-c", RECEIVE, str(port)]
    return float(subprocess.check_output(command, timeout=60))


def expect(what: str, port: int, mbps: int) -> None:
    """A busy machine may send less for a while, but never more."""

    def reached() -> bool:
        rate = measure(port)
        print(f"{what}: {rate:.1f} of {mbps} Mbit/s")
        assert rate < 1.1 * mbps
        return rate > 0.9 * mbps

    until(what, reached)


def check_limits(name: str) -> None:
    with cluster(name) as daemons:
        with sender(1, bandwidth="20Mbit"):
            expect(f"{name}, process", 1, 20)
            with sender(2, bandwidth="200Mbit", image="small"):
                expect(f"{name}, container", 2, 200)
            until("one class is left", lambda: shell("tc class show dev near").count("class htb") == 1)
            with sender(3):
                until("a worker without a request is not limited", lambda: measure(3) > 60)
            daemons.processes[name].kill()
            expect(f"{name}, without an agent", 1, 20)
            shell("nft flush ruleset")
            daemons.restart(name)
            until("the controller answers", lambda: api("nodes"), ignoring=(OSError,))
            until("the rules are back", lambda: shell("nft list tables"))
            expect(f"{name}, adopted", 1, 20)
        until("the qdisc is gone", lambda: "htb" not in shell("tc qdisc show dev near"))
        assert not shell("nft list tables")


def check_reasons() -> None:
    def runs_and_says(reason: str) -> None:
        with sender(1, bandwidth="1Mbit"):
            assert measure(1) > 10
            until(reason, lambda: reason in str(api("health/nodes/reasons")))

    shell("tc qdisc add dev near root handle 1: pfifo")
    with cluster("reasons"):
        runs_and_says("root qdisc of another program")
        assert "pfifo 1:" in shell("tc qdisc show dev near")
        shell(f"mount --bind /dev/null {shutil.which('tc')}")
        runs_and_says("install iproute2")


def main() -> None:
    shell(f"""
        ip netns add far && ip link add near type veth peer name far netns far
        ip address add 10.9.0.1/24 dev near && ip link set near up
        ip -n far address add 10.9.0.2/24 dev far && ip -n far link set far up
        mkdir -p {IMAGE}/bin && cp "$(command -v busybox)" {IMAGE}/bin && chroot {IMAGE} /bin/busybox --install -s /bin
    """)
    check_limits("host")
    if os.path.isdir("/sys/fs/cgroup/unified"):
        shell("mount --bind /sys/fs/cgroup/unified /sys/fs/cgroup")
        check_limits("cgroup-v2")
    check_reasons()


main()
