#!/usr/bin/env python3
"""Writes the dashboards in dashboards/. With --check, fails if they differ from what it would write."""

import json
import re
import sys
from pathlib import Path
from typing import Any

Json = dict[str, Any]
SOURCE = {"type": "prometheus", "uid": "${datasource}"}
LINK = {"type": "dashboards", "title": "Stoker", "tags": ["stoker"], "keepTime": True, "asDropdown": False,
        "includeVars": False, "targetBlank": False, "icon": "dashboard", "tooltip": ""}


def expand(query: str) -> str:
    """`[]` is Grafana's rate interval. `<<X>>` is X of the leader, because every controller reports the cluster."""
    query = re.sub(r"<<(.*?)>>", r"(\1 and on (instance) stoker_leader == 1)", query)
    return query.replace("[]", "[$__rate_interval]")


def graph(title: str, unit: str, description: str, *queries: str, kind: str = "timeseries") -> Json:
    """A panel. A query is PromQL, then ` # ` and its legend."""
    targets = [
        {"refId": chr(ord("A") + i), "expr": expand(expr), "legendFormat": legend}
        for i, (expr, _, legend) in enumerate(query.partition(" # ") for query in queries)
    ]
    return {"type": kind, "title": title, "description": description, "datasource": SOURCE, "targets": targets,
            "fieldConfig": {"defaults": {"unit": unit}, "overrides": []}}


def stat(title: str, unit: str, description: str, query: str) -> Json:
    return graph(title, unit, description, query, kind="stat") | {"options": {"colorMode": "none"}}


def heat_map(title: str, unit: str, description: str, query: str) -> Json:
    """One row for each series, coloured by its value."""
    options = {"calculate": False, "cellValues": {"unit": unit}, "color": {"mode": "scheme", "scheme": "Oranges"}}
    return graph(title, unit, description, query, kind="heatmap") | {"options": options, "maxDataPoints": 96}


def p95(histogram: str, by: str, selector: str = "", leader: bool = True) -> str:
    rate = f"rate({histogram}_bucket{selector}[5m])"
    return f"histogram_quantile(0.95, sum by (le, {by}) ({f'<<{rate}>>' if leader else rate})) # {{{{{by}}}}}"


def by(label: str, query: str, operator: str = "sum") -> str:
    return f"{operator} by ({label}) ({query}) # {{{{{label}}}}}"


def gpus(query: str) -> str:
    return f"topk(16, {query}) # {{{{hostname}}}} GPU {{{{gpu}}}}"


def spent(counter: str) -> str:
    return f"<<increase({counter}{QUEUE}[$__range])>>"


QUEUE = '{queue=~"$queue"}'
NODE = '{hostname=~"$hostname"}'
SERVICE = '{service=~"$service"}'
HTTP = "stoker_http_request_duration_seconds"

# Name, title, the metric and label of a variable, and panels.
DASHBOARDS: list[tuple[str, str, tuple[str, str] | None, list[Json]]] = [
    ("overview", "Overview", None, [
        stat("GPUs", "short", "All GPUs, virtual ones included", "sum(<<stoker_gpus>>)"),
        stat("Allocated", "percentunit", "GPUs that jobs hold",
             '(sum(<<stoker_gpus{state="allocated"}>>) or vector(0)) / sum(<<stoker_gpus>>)'),
        stat("Waiting jobs", "short", "Jobs that may start", "sum(<<stoker_scheduler_queue_depth>>)"),
        stat("Firing alerts", "short", "See docs/operate/alerts.md", 'count(ALERTS{alertstate="firing"}) or vector(0)'),
        graph("GPUs by state", "short", "Idle, allocated or out of service", by("state", "<<stoker_gpus>>")),
        graph("Utilization", "percentunit", "Mean over the GPUs of a type",
              by("gpu_type", "<<stoker_gpu_utilization_ratio>>", "avg")),
        graph("Nodes by state", "short", "Up, suspect, lost or drained", by("state", "<<stoker_nodes>>")),
        graph("Jobs a minute", "short", "Submitted, and finished by outcome",
              "60 * sum(<<rate(stoker_jobs_submitted_total[])>>) # submitted",
              "60 * " + by("outcome", "<<rate(stoker_jobs_finished_total[])>>")),
        graph("Burn rate", "short", "Over an hour; 1 uses up the error budget in 30 days",
              'stoker:slo_burn:ratio{window="1h"} # {{slo}}'),
        stat("Error budget left", "percentunit", "Of the last 30 days",
             "1 - sum_over_time(stoker:slo_bad:rate5m[30d]) / (sum_over_time(stoker:slo_events:rate5m[30d]) > 0)"
             " / stoker:slo_budget:ratio # {{slo}}"),
    ]),
    ("queues", "Queues", ("stoker_queue_info", "queue"), [
        graph("Allocated GPUs", "short", "What each queue holds",
              by("queue", f"<<stoker_queue_allocated_gpus{QUEUE}>>")),
        graph("Wanted GPUs", "short", "What waiting jobs ask for", by("queue", f"<<stoker_pending_gpus{QUEUE}>>")),
        graph("Why jobs wait", "short", "Waiting jobs by reason", by("reason", f"<<stoker_pending_jobs{QUEUE}>>")),
        graph("Longest wait", "s", "Of the jobs that wait now",
              by("queue", f"<<stoker_oldest_pending_job_age_seconds{QUEUE}>>", "max")),
        graph("Wait, p95", "s", "From submission to placement", p95("stoker_job_queue_wait_seconds", "queue", QUEUE)),
        graph("Wasted GPUs", "short", "GPU time without lasting work, counted when an attempt ends",
              by("cause", f"<<rate(stoker_gpu_badput_seconds_total{QUEUE}[1h])>>")),
    ]),
    ("gpu-health", "GPU health", ("DCGM_FI_DEV_GPU_TEMP", "hostname"), [
        stat("Quarantined GPUs", "short", "They take no work", "sum(<<stoker_quarantined_gpus>>) or vector(0)"),
        stat("Nodes at risk", "short", "5 % or more within 48 hours", "sum(<<stoker_health_at_risk_nodes>>)"),
        stat("Throttled GPUs", "short", "Slowed by heat or the power supply", f"sum(stoker_gpu_throttled{NODE})"),
        stat("Fewest NVLinks", "short", "Active links of the GPU with fewest", f"min(stoker_gpu_nvlinks_up{NODE})"),
        graph("Temperature", "celsius", "The 16 hottest GPUs", gpus(f"DCGM_FI_DEV_GPU_TEMP{NODE}")),
        graph("SM clock", "hertz", "The slowest busy GPU of each type",
              by("gpu_type", f"1e6 * DCGM_FI_DEV_SM_CLOCK{NODE} and DCGM_FI_DEV_GPU_UTIL > 50", "min")),
        graph("Corrected memory errors", "short", "In an hour",
              gpus(f"increase(DCGM_FI_DEV_ECC_SBE_VOL_TOTAL{NODE}[1h])")),
        graph("Remapped rows", "short", "Memory rows that were ever replaced", gpus(f"stoker_gpu_remapped_rows{NODE}")),
        graph("NVLink errors", "short", "In an hour", gpus(f"increase(stoker_gpu_nvlink_errors{NODE}[1h])")),
        graph("Last Xid", "none", "The driver's error code; 0 for none", gpus(f"DCGM_FI_DEV_XID_ERRORS{NODE}")),
        graph("Open faults", "short", "By class", by("class", "<<stoker_faults_open>>")),
        graph("Recovery, p95", "s", "From an interruption until the job runs",
              p95("stoker_recovery_seconds", "strategy")),
    ]),
    ("services", "Services", ("stoker_service_desired_replicas", "service"), [
        graph("Replicas", "short", "Ready and desired",
              f"<<stoker_service_ready_replicas{SERVICE}>> # {{{{service}}}} ready",
              f"<<stoker_service_desired_replicas{SERVICE}>> # {{{{service}}}} desired"),
        graph("Load", "short", "In the unit of the scaling metric", by("service", f"<<stoker_service_load{SERVICE}>>")),
        graph("Requests", "reqps", "By status", by("code", f"rate(stoker_gateway_requests_total{SERVICE}[])")),
        graph("Open and queued requests", "short", "At replicas, and waiting for one",
              f"sum(stoker_gateway_open_requests{SERVICE}) # open",
              f"sum(stoker_gateway_queued_requests{SERVICE}) # queued"),
        graph("First token, p95", "s", "Until the first byte of the body",
              p95("stoker_gateway_first_token_seconds", "service", SERVICE, leader=False)),
        graph("Duration, p95", "s", "Until the end of the answer",
              p95("stoker_gateway_request_duration_seconds", "service", SERVICE, leader=False)),
    ]),
    ("cost", "Cost and energy", ("stoker_queue_info", "queue"), [
        stat("Dollars an hour", "currencyUSD", "Of the GPUs that are held now",
             f"3600 * sum(<<stoker_cost_dollars_per_second{QUEUE}>>)"),
        stat("Spent", "currencyUSD", "In the time range, from samples; `stoker usage` is exact",
             f"sum({spent('stoker_cost_dollars_total')})"),
        stat("Energy", "kwatth", "In the time range, estimated from the types of held GPUs",
             f"sum({spent('stoker_estimated_energy_joules_total')}) / 3.6e6"),
        stat("Carbon", "massg", "CO2 of that energy", f"sum({spent('stoker_estimated_carbon_grams_total')})"),
        heat_map("Dollars an hour by queue", "currencyUSD", "Who spends when",
                 "3600 * " + by("queue", f"<<rate(stoker_cost_dollars_total{QUEUE}[])>>")),
        graph("Dollars an hour by GPU type", "currencyUSD", "Of the GPUs that are held",
              "3600 * " + by("gpu_type", f"<<stoker_cost_dollars_per_second{QUEUE}>>")),
        graph("Most expensive jobs", "currencyUSD", "Cost so far of running jobs",
              f"topk(10, <<stoker_job_cost_dollars{QUEUE}>>) # {{{{job_id}}}} of {{{{user}}}}"),
        graph("Power", "watt", "Estimated for held GPUs, and from telemetry for all GPUs",
              by("queue", f"<<stoker_estimated_power_watts{QUEUE}>>"), "sum(DCGM_FI_DEV_POWER_USAGE) # telemetry"),
        graph("GPUs without a price", "short", "No cost counts them; see `stoker price set`",
              by("gpu_type", f"<<stoker_unpriced_gpus{QUEUE}>>")),
    ]),
    ("control-plane", "Control plane", None, [
        graph("Leader", "none", "1 on the controller that leads", "stoker_leader # {{instance}}"),
        graph("Scraped processes", "short", "Those that answer", by("job", 'up{job=~"stoker-.*"}')),
        graph("API requests", "reqps", "By status", by("code", f"rate({HTTP}_count[])")),
        graph("API latency, p95", "s", "Streams count until they end", p95(HTTP, "route", leader=False)),
        graph("Launch, p95", "s", "From placement to the first worker",
              p95("stoker_bind_duration_seconds", "instance")),
        graph("Journal", "ops", "Commands appended", by("instance", "rate(stoker_journal_commands_total[])")),
        graph("Journal size", "bytes", "On disk", "stoker_journal_size_bytes # {{instance}}"),
        graph("History backlog", "short", "Beyond 200,000 entries the history gets a gap",
              "stoker_history_backlog_entries # {{instance}}"),
        graph("Heap", "bytes", "In use", 'jvm_memory_used_bytes{job="stoker-controller", area="heap"} # {{instance}}'),
        graph("CPU", "short", "Cores", 'rate(process_cpu_seconds_total{job="stoker-controller"}[]) # {{instance}}'),
    ]),
]


def render(name: str, title: str, variable: tuple[str, str] | None, panels: list[Json]) -> str:
    """The dashboard as JSON with one panel a line. Leading stats take a quarter of the width, the others half."""
    variables: list[Json] = [{"name": "datasource", "type": "datasource", "query": "prometheus"}]
    if variable:
        variables.append({"name": variable[1], "type": "query", "datasource": SOURCE, "refresh": 2,
                          "query": "label_values({}, {})".format(*variable), "multi": True, "includeAll": True,
                          "allValue": ".*", "current": {"text": "All", "value": "$__all"}})
    head = {"uid": f"stoker-{name}", "title": f"Stoker: {title}", "tags": ["stoker"], "schemaVersion": 39,
            "graphTooltip": 1, "refresh": "30s", "time": {"from": "now-1h", "to": "now"},
            "links": [LINK], "templating": {"list": variables}}
    lines, x, y = [], 0, 0
    for number, panel in enumerate(panels, 1):
        width, height = (6, 4) if panel["type"] == "stat" and y == 0 else (12, 8)
        lines.append(json.dumps({"id": number, "gridPos": {"x": x, "y": y, "w": width, "h": height}} | panel))
        x, y = (x + width, y) if x + width < 24 else (0, y + height)
    return json.dumps(head)[:-1] + ', "panels": [\n' + ",\n".join(lines) + "\n]}\n"


for dashboard in DASHBOARDS:
    file = Path(__file__).parent / "dashboards" / f"{dashboard[0]}.json"
    if sys.argv[1:] != ["--check"]:
        file.write_text(render(*dashboard))
    elif not file.exists() or file.read_text() != render(*dashboard):
        sys.exit(f"{file} is out of date: run {__file__}")
