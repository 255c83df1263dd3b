"""Checks of the suite `monitoring`. usage: check.py runbook | check.py demo PROMETHEUS_URL"""

import json
import re
import sys
import time
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any

# What the eight panels of NVIDIA's dashboard 12239 ask for, on one machine.
ONE = '{instance=~"$instance", gpu=~".*"}'
NVIDIA = [f"DCGM_FI_DEV_{name}{ONE}" for name in ("GPU_TEMP", "POWER_USAGE", "SM_CLOCK", "GPU_UTIL", "FB_USED")] + [
    f"DCGM_FI_PROF_PIPE_TENSOR_ACTIVE{ONE}", f"avg(DCGM_FI_DEV_GPU_TEMP{ONE})", f"sum(DCGM_FI_DEV_POWER_USAGE{ONE})"]


def runbook() -> None:
    rules = "".join(file.read_text() for file in Path("deploy/prometheus/rules").iterdir())
    alerts = re.findall(r"alert: (\w+)", rules)
    assert re.findall(r"alerts.md#(\w+)", rules) == [alert.lower() for alert in alerts]
    assert re.findall(r"^## (\w+)", Path("docs/operate/alerts.md").read_text(), re.M) == alerts
    assert re.findall(r'alertname="(\w+)"', Path("deploy/prometheus/tests/alerts.yml").read_text()) == alerts
    documented = set(re.findall(r"`(stoker_\w+)`", Path("docs/reference/metrics.md").read_text()))
    used = {re.sub(r"_(count|bucket)$", "", name) for name in re.findall(r"\bstoker_\w+", rules)}
    assert used <= documented, used - documented
    print(f"{len(alerts)} alerts have a test and a runbook section")


def ask(url: str, path: str, **parameters: str) -> Any:
    with urllib.request.urlopen(f"{url}/api/v1/{path}?{urllib.parse.urlencode(parameters)}", timeout=30) as reply:
        return json.load(reply)["data"]


def has_data(url: str, query: str) -> bool:
    query = re.sub(r"\$\w+", ".*", query.replace("$__rate_interval", "1m").replace("$__range", "1h"))
    return any(series["value"][1] != "NaN" for series in ask(url, "query", query=query)["result"])


def demo(url: str) -> None:
    panels = [panel for file in Path("deploy/grafana/dashboards").iterdir()
              for panel in json.loads(file.read_text())["panels"]]
    queries = [target["expr"] for panel in panels for target in panel["targets"]]
    empty = queries + [query.replace("$instance", "sim-1") for query in NVIDIA] + [
        'stoker_node_job_info{job_id=~"[0-9]+", job="stoker-controller"}',
        "count(stoker:slo_good:rate5m > 0) == count(stoker:slo_budget:ratio)"]
    deadline = time.monotonic() + 120
    while (empty := [query for query in empty if not has_data(url, query)]) and time.monotonic() < deadline:
        time.sleep(2)
    assert not empty, "no data:\n" + "\n".join(empty)
    broken = [rule for group in ask(url, "rules")["groups"] for rule in group["rules"] if rule["health"] != "ok"]
    assert not broken, broken
    print(f"{len(queries)} queries of {len(panels)} panels, {len(NVIDIA)} of NVIDIA's, and every objective have data")


if sys.argv[1] == "runbook":
    runbook()
else:
    demo(sys.argv[2])
