"""Installs the chart and uses it. Runs inside tests/system/test-host. usage: check.py DEBIAN_TAR STOKER_ARCHIVE"""

import base64
import http.client
import json
import re
import shutil
import socket
import ssl
import sys
import time
from pathlib import Path

import host
from cluster import CHART, FOLDER, HERE, Json, api, bound, kubectl, make, path, run, wait
from fixture import keeping_failure

NAMESPACE = "/api/v1/namespaces/stoker"
RELEASE = ["s", CHART, "--namespace", "stoker"]
EVERYTHING = ["--set", "controllers.replicas=3,gateways.enabled=true,agents.enabled=true,serviceMonitor.enabled=true"]
SMALL = {"resources": {"requests": {"cpu": "100m", "memory": "128Mi"}}}
QUICK_START = {"STOKER_JAVA_OPTS": "-XX:TieredStopAtLevel=1"}
VALUES = {
    "image": {"pullPolicy": "Never"},
    "controllers": {**SMALL, "env": QUICK_START, "priorityClassName": "high", "podAnnotations": {"a": "b"}},
    "scheduler": {"image": {"repository": "localhost/kube-scheduler"}, "names": ["stoker", "volcano"]},
    "jobs": {"podTemplates": {"team": {"metadata": {"namespace": "team"}, "spec": {"priorityClassName": "high"}}}},
    "agents": {"env": {**QUICK_START, "STOKER_VIRTUAL_GPUS": "2"}, "hostPath": str(FOLDER / "agents")},
    "gateways": {
        **SMALL,
        "env": QUICK_START,
        "autoscaling": {"minReplicas": 1, "behavior": {"scaleDown": {"stabilizationWindowSeconds": 0}}},
    },
}


def deploy(verb: str, *more: str, check: bool = True) -> str:
    return str(run("helm", verb, *RELEASE, "--values", "-", *more, stdin=json.dumps(VALUES), check=check))


def pods(component: str) -> list[Json]:
    return list(api("GET", f"{NAMESPACE}/pods?labelSelector=app.kubernetes.io/component={component}")["items"])


def ready(component: str) -> list[Json]:
    return list(filter(host.is_ready, pods(component)))


def secret(name: str, key: str) -> str:
    return base64.b64decode(api("GET", f"{NAMESPACE}/secrets/{name}").get("data", {}).get(key, "")).decode()


def stoker(*words: str, pod: int = 0) -> str:
    return str(kubectl("-n", "stoker", "exec", f"s-controller-{pod}", "--", "stoker", *words))


def scrape(component: str, route: str = "/metrics") -> tuple[int, str]:
    """With the names and credentials that the ServiceMonitor gives to Prometheus."""
    monitor = api("GET", f"/apis/monitoring.coreos.com/v1/namespaces/stoker/servicemonitors/s-{component}")
    endpoint = monitor["spec"]["endpoints"][0]
    pod = ready(component)[0]
    port = next(one for one in pod["spec"]["containers"][0]["ports"] if one["name"] == endpoint["port"])
    context = ssl.create_default_context(cadata=secret(**endpoint["tlsConfig"]["ca"]["secret"]))
    connection = http.client.HTTPConnection(endpoint["tlsConfig"]["serverName"])
    plain = socket.create_connection((pod["status"]["podIP"], port["containerPort"]), 30)
    connection.sock = context.wrap_socket(plain, server_hostname=connection.host)
    token = secret(**endpoint["authorization"]["credentials"])
    connection.request("GET", route, headers={"Authorization": "Bearer " + token})
    response = connection.getresponse()
    return response.status, response.read().decode()


def runs_pod(name: str, scheduler: str = "stoker") -> None:
    """Direct binding would refuse its anti-affinity."""
    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "other"}}}
    apart = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
    make(name, 1, script="true", affinity=apart, schedulerName=scheduler)
    bound(name)
    wait(f"{name} succeeds", lambda: api("GET", path(name))["status"]["phase"] == "Succeeded")


def wrong_values_are_refused() -> None:
    run("helm", "lint", "--strict", CHART)
    run("helm", "lint", "--strict", CHART, *EVERYTHING)
    for wrong, words in {
        "controllers.replicas=2": "replicas",
        "controller.replicas=3": "controller",
        "controllers.heap=1Gi": "heap",
        "controllers.storage.size=10": "size",
        "agents.hostPath=/": "hostPath",
        "gateways.autoscaling.minReplicas=11": "at most maxReplicas (10), found 11",
        "jobs.namespace=stoker": "expected another namespace",
        "jobs.podTemplates.a.metadata.namespace=stoker": "expected another namespace",
        "scheduler.binding=auto": "binding",
        "scheduler.names={default-scheduler}": "no other scheduler serves",
        "controllers.env.STOKER_KUBE_BINDING=direct": "set scheduler.binding",
    }.items():
        answer = run("helm", "template", *RELEASE, "--set", wrong, check=False)
        assert answer.startswith("Error") and words in answer, f"{wrong}: {answer[:500]}"


def apiserver_accepts_every_object() -> None:
    host.define_service_monitor()
    other = "jobs.namespace=default,jobs.createNamespace=false,history.secretName=db,image.pullSecrets={registry}"
    for more in [], ["--set", "gateways.autoscaling.enabled=false,gateways.tlsSecret=own,serviceMonitor.labels.a=b"]:
        objects = run("helm", "template", *RELEASE, *EVERYTHING, "--set", other, *more)
        kubectl("apply", "--dry-run=server", "--validate=strict", "-f-", stdin=objects)


def upgrade_keeps_the_binding() -> None:
    def binding(*more: str) -> str:
        run("helm", "upgrade", "old", CHART, *flags, *more)
        return str(re.findall(r"STOKER_KUBE_BINDING, value: (\w+)", run("helm", "get", "manifest", "old"))[0])

    # No pod starts, because no node has this label and no volume this class.
    flags = "--set", "controllers.storage.className=none,scheduler.nodeSelector.no=node,jobs.namespace=old-jobs"
    older = shutil.copytree(CHART, FOLDER / "older")
    newer = r"^scheduler:\n(  .*\n)+|^  (priorityClassName|\w+Annotations|podTemplates):.*\n"
    (older / "values.yaml").write_text(re.sub(newer, "", (CHART / "values.yaml").read_text(), flags=re.M))
    assert run("helm", "template", older) == run("helm", "template", CHART), "_helpers.tpl has other defaults"
    for file in older.glob("templates/scheduler*"):
        file.unlink()
    run("helm", "install", "old", older, *flags)
    assert binding("--reuse-values") == "direct"
    assert binding("--reuse-values", "--set", "scheduler.binding=extender") == binding() == "extender"
    assert binding("--set", "scheduler.binding=direct") == binding() == "direct"
    run("helm", "uninstall", "old")
    assert api("GET", "/api/v1/namespaces/old-jobs")["status"]["phase"] == "Active", "the jobs' results are deleted"
    assert 'kube-scheduler:v1.33.4"' in run("helm", "template", CHART, "--kube-version", "v1.33.4-gke.1200")
    old = "helm", "template", CHART, "--kube-version", "v1.31.2"
    assert "kube-scheduler:v1.31.2" in run(*old)
    assert run(*old) == run(*old, "--set", "scheduler.binding=extender")


def only_new_agents_get_a_cpu_request() -> None:
    def resources(*more: str) -> Json:
        run("helm", "upgrade", "--install", "cpu", CHART, "--reset-values", "--set", ",".join([*flags, *more]))
        pod = api("GET", "/apis/apps/v1/namespaces/default/daemonsets/cpu-agent")["spec"]["template"]["spec"]
        assert pod["initContainers"][0]["resources"] == pod["containers"][0]["resources"]
        return dict(pod["containers"][0]["resources"])

    flags = ["controllers.storage.className=none", "scheduler.binding=direct", "jobs.namespace=cpu-jobs"]
    flags += ["agents.enabled=true", "agents.nodeSelector.no=node"]
    assert resources() == {"requests": {"cpu": "500m"}}
    assert resources("agents.resources.requests.memory=1Gi") == {"requests": {"cpu": "500m", "memory": "1Gi"}}
    assert resources("agents.resources.requests.cpu=0") == {"requests": {"cpu": "0"}}
    assert resources("agents.resources.limits.cpu=4") == {"limits": {"cpu": "4"}}
    assert resources() == {}, "the DaemonSet had no request"
    run("helm", "uninstall", "cpu")


def one_controller_binds_a_pod() -> None:
    kubectl("label", "namespace", "stoker", "pod-security.kubernetes.io/enforce=restricted")
    deploy("install")
    wait("the controller is ready", lambda: ready("controller"))
    runs_pod("first")


def commands_of_the_notes_run_a_job() -> None:
    notes = run("helm", "get", "notes", "s", "--namespace", "stoker").replace("debian:12", "localhost/busybox:1")
    commands = "\n".join(line for line in notes.splitlines() if line.startswith("  "))
    commands = commands.replace("ADDRESS", ready("controller")[0]["status"]["podIP"])
    start = f"cd {FOLDER}; USER=ada; PATH={FOLDER}/image/root/opt/stoker/bin:$PATH"
    run("bash", "-ec", f"{start}\n{commands}\nstoker logs --follow 3 >job.log")
    assert "hello" in (FOLDER / "job.log").read_text()
    assert api("GET", "/api/v1/namespaces/stoker-jobs/pods")["items"]


def rights_are_those_of_the_other_tests() -> None:
    kubectl("apply", "-f", HERE / "rights.yaml")
    rbac, name = "/apis/rbac.authorization.k8s.io/v1/", "stoker:s-controller"
    for own, tested in {
        f"clusterroles/{name}": "clusterroles/stoker",
        f"namespaces/stoker-jobs/roles/{name}": "namespaces/default/roles/stoker-jobs",
    }.items():
        assert api("GET", rbac + own)["rules"] == api("GET", rbac + tested)["rules"], f"{own} differs from rights.yaml"
    account = "--as=system:serviceaccount:stoker:s-controller"
    for words in "create pods", "list secrets", "get secrets/s-gateway-tls":
        assert run("kubectl", "-n", "stoker", account, "auth", "can-i", *words.split(), check=False).strip() == "no"


def scheduler_may_not_bind_or_delete() -> None:
    account = "--as=system:serviceaccount:stoker:s-scheduler"
    for words in "delete pods", "create pods --subresource binding", "update leases/kube-scheduler -n kube-system":
        assert run("kubectl", account, "auth", "can-i", *words.split(), check=False).strip() == "no"
    assert "forbidden" not in kubectl("logs", "-n", "stoker", "-lapp.kubernetes.io/component=scheduler", "--tail=-1")


def queue_has_its_pod_template() -> None:
    stoker("queue", "create", "team")
    assert "hello" in stoker("run", "--queue", "team", "--image", "localhost/busybox:1", "--", "echo", "hello")
    (pod,) = api("GET", "/api/v1/namespaces/team/pods")["items"]
    assert pod["spec"]["priorityClassName"] == "high"


def second_scheduler_takes_over() -> None:
    lease = api("GET", "/apis/coordination.k8s.io/v1/namespaces/stoker/leases/s-scheduler")
    kubectl("-n", "stoker", "delete", "pod", lease["spec"]["holderIdentity"].split("_")[0])
    runs_pod("after-takeover", "volcano")


def upgrade_adds_controllers_gateways_and_agents() -> None:
    kubectl("label", "namespace", "stoker", "pod-security.kubernetes.io/enforce-")
    deploy("upgrade", *EVERYTHING)
    wait("all are ready", lambda: [len(ready(name)) for name in ("controller", "gateway", "agent")] == [3, 1, 1])
    members = stoker("controllers", pod=2)
    assert (members.count("leader"), members.count("follower")) == (1, 2), members
    wait("the agent is a node", lambda: "real-agent" in scrape("controller", "/api/v1/nodes")[1])
    assert "uid=20000 " in stoker("run", "--gpus", "1", "--workdir", "/tmp", "--", "id")
    assert "stoker_leader" in scrape("controller")[1]
    assert "stoker_gateway_connected 1" in scrape("gateway")[1]
    joins = [f"{NAMESPACE}/secrets/s-{name}-join" for name in ("controller", "agent")]
    wait("join tokens are removed", lambda: all(list(api("GET", one)["data"]) == ["ca.pem"] for one in joins))
    budget = "/apis/policy/v1/namespaces/stoker/poddisruptionbudgets/s-controller"
    wait("one controller may be evicted", lambda: api("GET", budget)["status"]["disruptionsAllowed"] == 1)
    assert "would lose the majority" in deploy("upgrade", check=False)


def autoscaler_scales_the_gateways() -> None:
    millicores = 130
    host.serve_cpu_metrics(lambda: pods("gateway"), lambda: millicores)
    wait("two gateways are ready", lambda: len(ready("gateway")) == 2)
    millicores = 20
    wait("one gateway is left", lambda: len(ready("gateway")) == 1)


def rolling_upgrade_keeps_jobs_and_secrets() -> None:
    def secrets() -> list[str]:
        return [secret("s-gateway", "token"), secret("s-prometheus", "token"), secret("s-gateway-tls", "tls.key")]

    before = secrets()
    deploy("upgrade", *EVERYTHING, "--set", "controllers.heap=512m")
    wait(
        "all are replaced",
        lambda: sum("512m" in json.dumps(pod["spec"]) for pod in ready("controller")) == 3,
        seconds=240,
    )
    runs_pod("second")
    assert "first" in scrape("controller", "/api/v1/jobs/1")[1]
    assert secrets() == before


def first_controller_rejoins_with_an_empty_volume() -> None:
    authority = secret("s-controller-join", "ca.pem")
    kubectl("-n", "stoker", "delete", "pvc/data-s-controller-0", "pod/s-controller-0")
    wait("it is ready again", lambda: len(ready("controller")) == 3)
    assert stoker("certs", "export-ca") == authority
    assert stoker("controllers").count("follower") == 2


def controllers_return_together_at_new_addresses() -> None:
    kubectl("-n", "stoker", "delete", "pods", "-l", "app.kubernetes.io/component=controller")
    wait("they are ready again", lambda: len(ready("controller")) == 3)
    runs_pod("third")
    wait("the gateway is connected", lambda: "stoker_gateway_connected 1" in scrape("gateway")[1])
    assert "again" in stoker("run", "--gpus", "1", "--workdir", "/tmp", "--", "echo", "again")


def revoked_token_is_replaced() -> None:
    before = secret("s-prometheus", "token")
    (row,) = (line for line in stoker("token", "list").splitlines() if "prometheus" in line)
    assert "viewer" in row, row
    stoker("token", "delete", row.split()[0])
    wait("a new token works", lambda: secret("s-prometheus", "token") != before and scrape("controller")[0] == 200)


def revoked_certificate_is_replaced() -> None:
    before = secret("s-scheduler", "scheduler.pem")
    stoker("certs", "delete", "--scheduler", "kube-scheduler")
    wait("there is a new one", lambda: secret("s-scheduler", "scheduler.pem") != before)
    runs_pod("after-rotation")


def direct_binding_needs_no_scheduler() -> None:
    deploy("upgrade", *EVERYTHING, "--set", "scheduler.binding=direct")
    wait("kube-scheduler is gone", lambda: not pods("scheduler"))
    wait(
        "all are replaced",
        lambda: sum('"direct"' in json.dumps(pod) for pod in ready("controller")) == 3,
        seconds=240,
    )
    make("direct", 1)
    bound("direct")


def main() -> None:
    start = time.monotonic()
    host.start_control_plane()
    host.start_node(Path(sys.argv[1]), Path(sys.argv[2]))
    kubectl("create", "namespace", "stoker")
    kubectl("create", "namespace", "team")
    kubectl("create", "priorityclass", "high", "--value", "1000")
    for check in (
        wrong_values_are_refused,
        apiserver_accepts_every_object,
        upgrade_keeps_the_binding,
        only_new_agents_get_a_cpu_request,
        one_controller_binds_a_pod,
        commands_of_the_notes_run_a_job,
        rights_are_those_of_the_other_tests,
        scheduler_may_not_bind_or_delete,
        queue_has_its_pod_template,
        second_scheduler_takes_over,
        upgrade_adds_controllers_gateways_and_agents,
        autoscaler_scales_the_gateways,
        rolling_upgrade_keeps_jobs_and_secrets,
        first_controller_rejoins_with_an_empty_volume,
        controllers_return_together_at_new_addresses,
        revoked_token_is_replaced,
        revoked_certificate_is_replaced,
        direct_binding_needs_no_scheduler,
    ):
        print(f"-- {check.__name__.replace('_', ' ')} (at {time.monotonic() - start:.0f} s)")
        try:
            check()
        except BaseException:
            print(kubectl("get", "events", "-A", "--field-selector", "type=Warning"))
            print(kubectl("get", "pods", "-A", "-o", "wide"))
            raise
    print(f"-- done (at {time.monotonic() - start:.0f} s)")


with keeping_failure(FOLDER, Path("/var/log/pods")):
    main()
