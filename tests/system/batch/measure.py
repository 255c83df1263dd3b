"""Measures a batch on an idle service, and then a live caller without and beside one. Needs an idle machine."""

import http.client
import json
import os
import ssl
import sys
import time
from contextlib import ExitStack, closing, suppress
from pathlib import Path

from cluster import SLOTS, Cluster, read, request, until


def live_p99_millis(cluster: Cluster, calls: int) -> float:
    """The time inside the engine is left out."""
    context = ssl.create_default_context(cafile=cluster.ca)
    context.check_hostname = False
    headers = {"Authorization": f"Bearer {cluster.token}", "Content-Type": "application/json"}
    seconds: list[float] = []
    with closing(http.client.HTTPSConnection(cluster.address, context=context)) as connection:
        for _ in range(calls):
            began = time.monotonic()
            connection.request("POST", "/v1/completions", '{"model": "chat", "prompt": "x", "seconds": 0.01}', headers)
            answer = json.load(connection.getresponse())
            seconds.append(time.monotonic() - began - (answer["ended"] - answer["began"]))
    return 1000 * sorted(seconds)[calls * 99 // 100]


def measure(cluster: Cluster, prompts: int) -> None:
    Path("in").write_text("".join(request(n, prompt="word " * 200, seconds=0.1) for n in range(prompts)))
    job = cluster.detach()
    until("a result", lambda: os.path.getsize("out"))
    status, peak_kib = Path(f"/proc/{cluster.pid('_inference')}/status"), 0
    with suppress(OSError, IndexError):  # The process has ended.
        while True:
            peak_kib = int(status.read_text().split("VmHWM:")[1].split()[0])
            time.sleep(0.2)
    job.wait(check=True)
    results = read("out")
    assert sorted(int(one["custom_id"]) for one in results) == list(range(prompts))
    began, ended = ([one["response"]["body"][key] for one in results] for key in ("began", "ended"))
    seconds = max(ended) - min(began)
    busy = (sum(ended) - sum(began)) / (SLOTS * seconds)
    print(f"{prompts} prompts of 100 ms in {seconds:.0f} s: {SLOTS} slots {busy:.1%} busy, peak {peak_kib >> 10} MiB")

    alone = live_p99_millis(cluster, prompts // 50)
    os.remove("out")
    job = cluster.detach()
    until("a result", lambda: os.path.getsize("out"))
    beside = live_p99_millis(cluster, prompts // 50)
    assert job.state == "RUNNING", "the batch ended before the live calls; give more prompts"
    print(f"live p99 outside the engine: {alone:.1f} ms alone, {beside:.1f} ms beside a batch")


if __name__ == "__main__":
    with ExitStack() as stack:
        measure(Cluster(stack), int(sys.argv[1]))
