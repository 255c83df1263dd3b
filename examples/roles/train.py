"""Teaches a model to write digits by REINFORCE. The policy is the served model plus a bias for each token."""

import http.client
import json
import os
import statistics
import time
import urllib.request
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from stoker import worker

STEPS = int(os.environ.get("STEPS", "100"))
SAMPLES = 16
TOKENS = 24
RATE = 0.3
PATIENCE_SECONDS = 120

# The servers are in the cluster, whatever proxy the environment names.
direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def sample(number: int, bias: dict[int, float]) -> tuple[str, dict[str, Any]]:
    """Returns a server's address and its answer. While one server restarts, the other one does its work."""
    body = {
        "prompt": "Count:",
        "n_predict": TOKENS,
        "seed": number,
        "samplers": ["temperature"],
        "temperature": 1,
        "logit_bias": list(bias.items()),
        "return_tokens": True,
    }
    give_up = time.monotonic() + PATIENCE_SECONDS
    while time.monotonic() < give_up:
        # Read each time, since a server may return on another node.
        servers = worker.gang().addresses.get("server", {}).get("http", ())
        for turn in range(len(servers)):
            server = servers[(number + turn) % len(servers)]
            try:
                with direct.open(f"http://{server}/completion", json.dumps(body).encode(), timeout=30) as reply:
                    return server, json.load(reply)
            except (OSError, http.client.HTTPException):
                continue
        time.sleep(0.2)
    raise TimeoutError(f"no server has answered for {PATIENCE_SECONDS} s; see `stoker logs JOB --role server`")


def main() -> None:
    bias: dict[int, float] = {}
    with ThreadPoolExecutor(4) as pool:
        for step in range(1, STEPS + 1):
            batch = list(pool.map(sample, range(step * SAMPLES, (step + 1) * SAMPLES), [dict(bias)] * SAMPLES))
            rewards = [sum(map(str.isdigit, answer["content"])) / TOKENS for _, answer in batch]
            mean, spread = statistics.fmean(rewards), statistics.pstdev(rewards) or 1
            for (_, answer), reward in zip(batch, rewards, strict=True):
                for token, count in Counter(answer["tokens"]).items():
                    bias[token] = bias.get(token, 0) + RATE * (reward - mean) / spread * count / SAMPLES
            print(f"step {step}/{STEPS} reward {mean:.2f} servers {len({server for server, _ in batch})}")
    Path(os.environ["STOKER_OUTPUT_DIR"], "bias.json").write_text(json.dumps(bias))


if __name__ == "__main__":
    main()
