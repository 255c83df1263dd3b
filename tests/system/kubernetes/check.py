"""Stoker binds directly in a real control plane: first on fake nodes, then under a real kubelet."""

import json
import os
import time
import urllib.request

import cluster as k
from cluster import gang
from fixture import keeping_failure, start_process


def state(job: object) -> str:
    return str(k.get(f"jobs/{job}")["status"]["state"]).lower()


def check_missing_rights() -> None:
    k.fake_node("a", 8, {"stoker.io/rack": "r1"})
    k.fake_node("b", 8, {"stoker.io/rack": "r2"})
    k.wait("the log names the right", lambda: 'cannot list resource "pods"' in (k.FOLDER / "stoker.log").read_text())
    rights = (k.HERE / "rights.yaml").read_text()
    k.kubectl("apply", "-f", "-", stdin=rights.replace("pods/binding, ", ""))
    k.make("first", 1)
    k.waits("first", "pods/binding")
    k.kubectl("apply", "-f", "-", stdin=rights)
    k.bound("first")
    assert "H100" in k.stoker("nodes")


def check_gang() -> None:
    k.stoker("price", "set", "H100", "3600")
    k.make("g-0", 8, gang("g", 2))
    k.waits("g-0", "gang g has 1 of its 2 pods")
    assert "gang g has 1 of its 2 pods" in k.kubectl("describe", "pod", "g-0")
    k.make("g-1", 8, gang("g", 3))
    k.waits("g-0", "disagree about its size")
    k.remove("g-1")
    k.make("g-1", 8, gang("g", 2))
    k.bound("g-0", "g-1")
    assert {k.node_of("g-0"), k.node_of("g-1")} == {"a", "b"}
    job = k.job_of("g-0")
    k.set_phase("Running", "g-0", "g-1")
    k.wait("the job runs", lambda: state(job) == "running")
    k.make("next", 1)
    k.waits("next", "(Resources)")
    k.api("PATCH", "/api/v1/nodes/a", {"metadata": {"labels": {"new": "label"}}})
    k.wait("the label arrives", lambda: "new=label" in k.stoker("nodes", "-o", "wide"))
    k.set_phase("Succeeded", "g-0", "g-1")
    k.wait("the job completes", lambda: state(job) == "completed")
    k.bound("next")
    k.wait("the namespace has a cost", lambda: k.get("usage")["total"]["knownCostDollars"])
    assert "k8s:default" in k.stoker("usage", "--by", "user")


def check_other_schedulers() -> None:
    k.make("theirs", 6, schedulerName="other", nodeName="a")
    k.make("one", 4)
    k.make("two", 4)
    k.bound("one", "two")
    assert k.node_of("one") == k.node_of("two") == "b"
    k.make("three", 4)
    k.waits("three", "(Resources)")
    k.remove("theirs")
    k.bound("three")


def check_preemption() -> None:
    k.kubectl("create", "priorityclass", "high", "--value", "1000")
    for name in "low-0", "low-1":
        k.make(name, 8, gang("low", 2))
    k.bound("low-0", "low-1")
    k.set_phase("Running", "low-0", "low-1")
    k.make("high", 8, priorityClassName="high")
    k.evicted("low-0")
    k.evicted("low-1")
    assert "DisruptionTarget" in json.dumps(k.api("GET", k.path("low-0"))["status"])
    time.sleep(2)
    assert not k.node_of("high"), "it was bound beside its victims"
    k.remove("low-0", "low-1")
    k.bound("high")


def check_constraints() -> None:
    k.fake_node("c", 8, {"disk": "ssd"}, taints=[{"key": "team", "value": "x", "effect": "NoSchedule"}])
    k.make("untolerated", 1, nodeSelector={"disk": "ssd"})
    k.make("tolerated", 1, nodeSelector={"disk": "ssd"}, tolerations=[{"key": "team", "operator": "Exists"}])
    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {}}
    k.make("apart", 1, affinity={"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}})
    k.make("volume", 1, volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}])
    k.make("gated", 1, schedulingGates=[{"name": "example.com/gate"}])
    for name in "rack-0", "rack-1":
        k.make(name, 4, gang("rack", 2), {"stoker.io/topology": "rack"})
    k.bound("tolerated", "rack-0", "rack-1")
    assert k.node_of("tolerated") == "c" and k.node_of("rack-0") == k.node_of("rack-1")
    k.waits("untolerated", "nodeSelector")
    k.waits("apart", "anti-affinity is not supported")
    k.waits("volume", "PersistentVolumeClaim data in default does not exist")
    assert not k.node_of("gated")
    size = {"accessModes": ["ReadWriteMany"]}
    on_ssd = {"nodeSelectorTerms": [{"matchExpressions": [{"key": "disk", "operator": "In", "values": ["ssd"]}]}]}
    volume = {**size, "capacity": {"storage": "1Gi"}, "local": {"path": "/data"}, "nodeAffinity": {"required": on_ssd}}
    k.api("POST", "/api/v1/persistentvolumes", {"metadata": {"name": "local"}, "spec": volume})
    claims = "/api/v1/namespaces/default/persistentvolumeclaims"
    claim = {**size, "volumeName": "local", "resources": {"requests": {"storage": "1Gi"}}}
    k.api("POST", claims, {"metadata": {"name": "data"}, "spec": claim})
    k.api("PATCH", claims + "/data/status", {"status": {"phase": "Bound"}})
    k.api("PATCH", "/api/v1/nodes/c", {"spec": {"taints": []}})
    k.bound("untolerated", "volume")
    assert k.node_of("volume") == "c"


def check_other_conventions() -> None:
    for group, version in ("scheduling.x-k8s.io", "v1alpha1"), ("scheduling.volcano.sh", "v1beta1"):
        k.define_pod_groups(group, version)
        made = {"apiVersion": f"{group}/{version}", "kind": "PodGroup", "metadata": {"name": version}}
        k.api("POST", f"/apis/{group}/{version}/namespaces/default/podgroups", {**made, "spec": {"minMember": 2}})
    kinds = {
        "plugins": ({"scheduling.x-k8s.io/pod-group": "v1alpha1"}, {}),
        "volcano": ({}, {"scheduling.k8s.io/group-name": "v1beta1"}),
        "kueue": ({"kueue.x-k8s.io/pod-group-name": "q"}, {"kueue.x-k8s.io/pod-group-total-count": "2"}),
    }
    for name, (labels, notes) in kinds.items():
        k.make(name + "-0", 0, labels, notes)
        k.waits(name + "-0", "has 1 of its 2 pods")
        k.make(name + "-1", 2, labels, notes)
        k.bound(name + "-0", name + "-1")
    k.set_phase("Running", "plugins-0", "plugins-1")
    k.make("plugins-2", 1, *kinds["plugins"])
    k.bound("plugins-2")


def check_faults() -> None:
    for name in "f-0", "f-1", "f-2":
        k.make(name, 8, gang("f", 3))
    k.bound("f-0", "f-1", "f-2")
    k.set_phase("Running", "f-0", "f-1", "f-2")
    job = k.job_of("f-0")
    k.run(k.HERE / "control-plane", k.PLANE, "crash")
    k.make("meanwhile", 1)
    k.waits("meanwhile", "(Resources)")
    assert state(job) == "running"
    k.api("DELETE", "/api/v1/nodes/c")
    for name in "f-0", "f-1", "f-2":
        k.evicted(name)
    k.remove("f-0", "f-1", "f-2")
    k.bound("meanwhile")
    for name in "c-0", "c-1":
        k.make(name, 8, gang("c", 2))
    k.waits("c-0", "(Resources)")
    k.stoker("cancel", k.api("GET", k.path("c-0"))["status"]["conditions"][0]["message"].split()[1])
    k.wait("its pods are deleted", lambda: not k.pods("c-"))


def check_kubelet() -> None:
    for name in "a", "b", "c":
        k.api("DELETE", "/api/v1/nodes/" + name)
    k.run(k.HERE / "kubelet", k.PLANE / "admin.conf")
    k.run(k.HERE / "control-plane", k.PLANE, "controllers")
    k.wait("the node is there", lambda: k.api("GET", "/api/v1/nodes/real"))
    k.api("PATCH", "/api/v1/nodes/real/status", {"status": {"capacity": {k.GPU: "4"}, "allocatable": {k.GPU: "4"}}})
    template = {"spec": k.pod_spec(2, "echo index $JOB_COMPLETION_INDEX; sleep 2")}
    spec = {"completionMode": "Indexed", "completions": 3, "parallelism": 2, "template": template}
    k.api("POST", "/apis/batch/v1/namespaces/default/jobs", {"metadata": {"name": "train"}, "spec": spec})
    k.kubectl("wait", "--for=condition=Complete", "--timeout=170s", "job/train")
    first, second, last = (k.job_of(pod["metadata"]["name"]) for pod in k.pods("train-"))
    assert first == second != last, (first, second, last)
    assert state(first) == "completed"


def submit(text: str) -> str:
    return k.stoker("submit", "--parsable", "-", stdin="image: localhost/busybox:1\n" + text).split()[0]


def check_own_jobs() -> None:
    assert "image: expected one" in k.stoker("submit", "-", stdin="run: date", check=False)
    job = submit("""workers: 2
gpus: 2
env: {TEXT: "$(RANK) $$"}
run: |
  echo "rank $RANK of $WORLD_SIZE, $TEXT"
  mkfifo /dev/shm/open # At the end of its input, nc would hang up before the greeting comes.
  [ $RANK = 1 ] || exec nc -l -p $MASTER_PORT <>/dev/shm/open
  until echo hello | nc $MASTER_ADDR $MASTER_PORT; do sleep 1; done
""")
    k.wait("the gang completes", lambda: state(job) not in ("pending", "scheduled", "running"))
    log = k.stoker("logs", job)
    assert state(job) == "completed" and "rank 1 of 2, $(RANK) $$" in log and "hello" in log, log


def check_own_jobs_fail_and_are_cancelled() -> None:
    run = ["run", "--image", "localhost/busybox:1", "--", "expr", "6000", "+", "543"]
    assert "6543" in k.run(k.LAUNCHER, *run)
    failing = submit("retries: 0\nrun: exit 3")
    endless = submit("run: echo started; sleep 600")
    k.wait("its log arrives", lambda: "started" in k.stoker("logs", endless, check=False))
    k.stoker("cancel", endless)
    k.wait("its pod ends", lambda: k.pods(f"stoker-{endless}-")[0]["status"]["phase"] == "Failed")
    assert "started" in k.stoker("logs", endless)
    k.wait("the other fails", lambda: state(failing) == "failed")
    assert "exit code 3" in k.stoker("job", failing)


def check_forced_cancel() -> None:
    k.make("stubborn", 1, script="trap '' TERM; sleep 600", terminationGracePeriodSeconds=600)
    k.bound("stubborn")
    job = k.job_of("stubborn")
    k.wait("the job runs", lambda: state(job) == "running")
    k.stoker("cancel", "--force", job)
    k.wait("its pod is gone", lambda: not k.pods("stubborn"))


def check_forced_cancel_comes_late() -> None:
    k.make("slow", 0, script="trap 'echo stopping' TERM; while :; do sleep 1; done", terminationGracePeriodSeconds=600)
    k.bound("slow")
    job = k.job_of("slow")
    k.wait("the job runs", lambda: state(job) == "running")
    k.stoker("cancel", job)
    k.wait("the kubelet stops it", lambda: "stopping" in k.kubectl("logs", "slow"))
    k.stoker("cancel", "--force", job)
    k.warned("slow", "StillStopping")
    pod = k.api("GET", k.path("slow"))
    assert pod["metadata"]["deletionGracePeriodSeconds"] == 1 and pod["status"]["phase"] == "Running"


def check_resize() -> None:
    def sized(memory: str) -> k.Json:
        return {"name": "main", "resources": {"requests": {"memory": memory}}}

    k.stoker("queue", "create", "small", "--max-memory", "100Mi")
    containers = [{**k.pod_spec(0)["containers"][0], **sized("64Mi")}]
    k.make("grows", 0, {"stoker.io/queue": "small"}, {"volcano.sh/preemptable": "false"}, containers=containers)
    k.warned("grows", "IgnoredAnnotations")
    k.kubectl("wait", "--for=condition=Ready", "--timeout=120s", "pod/grows")
    patch = json.dumps({"spec": {"containers": [sized("128Mi")]}})
    k.kubectl("patch", "pod", "grows", "--subresource=resize", "-p", patch)
    k.wait("the kubelet grants it", lambda: "128Mi" in json.dumps(k.api("GET", k.path("grows"))["status"]))
    k.warned("grows", "OverLimit")


def check_templates() -> None:
    k.kubectl("create", "namespace", "team")
    k.kubectl("label", "namespace", "team", "pod-security.kubernetes.io/enforce=restricted")
    k.kubectl("-n", "team", "create", "role", "jobs", "--verb=create,patch,get", "--resource=pods,pods/log")
    k.kubectl("-n", "team", "create", "rolebinding", "jobs", "--role=jobs", "--user=stoker")
    k.kubectl("-n", "team", "create", "configmap", "data", "--from-literal=text=mounted")
    k.kubectl("-n", "team", "create", "serviceaccount", "trainer")
    k.kubectl("create", "priorityclass", "team", "--value", "7")
    k.kubectl("taint", "node", "real", "team=a:NoSchedule")
    k.stoker("queue", "create", "team")
    template = """apiVersion: v1
kind: PodTemplate
metadata: {name: team, annotations: {stoker.io/queue: team}}
template:
  metadata: {namespace: team}
  spec:
    serviceAccountName: trainer
    priorityClassName: team
    tolerations: [{key: team, value: a}]
    securityContext: {runAsNonRoot: true, runAsUser: 1234}
    volumes: [{name: data, configMap: {name: data}}]
    containers:
      - name: any
        image: replaced:1
        env: [{name: A, value: default}, {name: B, value: default}]
        securityContext: {capabilities: {drop: [ALL]}}
        volumeMounts: [{name: data, mountPath: /data}]
"""
    k.kubectl("apply", "-f", "-", stdin=template)
    k.wait("the node suits the queue", lambda: "stoker/template/team" in json.dumps(k.get("nodes/real")))
    job = submit("queue: team\nenv: {B: own}\nrun: echo $(id -u) $(cat /data/text) $A $B; sleep 600")
    k.wait("the job runs", lambda: state(job) == "running")
    k.kubectl("delete", "podtemplate", "team")
    k.wait("its log arrives", lambda: "1234 mounted default own" in k.stoker("logs", job, check=False))
    k.stoker("cancel", job)
    k.kubectl("-n", "team", "wait", "--for=jsonpath={.status.phase}=Failed", "--timeout=90s", "pods", "--all")
    k.kubectl("taint", "node", "real", "team-")
    k.wait("the taint is gone", lambda: "stoker/tainted" not in json.dumps(k.get("nodes/real")))


def check_service() -> None:
    submit("kind: Service\nname: web\ngpus: 1\nrun: echo served >/tmp/page; httpd -f -p $PORT -h /tmp")
    url = "http://127.0.0.1:7423/s/web/page"
    k.wait("the gateway answers", lambda: urllib.request.urlopen(url, timeout=10).read() == b"served\n")


def main() -> None:
    k.run(k.HERE / "control-plane", k.PLANE, "up")
    os.environ["STOKER_SERVER"] = "http://127.0.0.1:7420"
    words = "up --http 127.0.0.1:7420 --insecure-loopback --policy-preemption priority".split()
    words += ["--kube-template-namespace", "default", "--kube-limit-growth"]
    files = ["--data-dir", k.FOLDER / "data", "--kubeconfig", k.PLANE / "stoker.conf"]
    start_process(k.FOLDER / "stoker.log", k.LAUNCHER, *words, *files)
    k.wait("Stoker is ready", lambda: k.call(os.environ["STOKER_SERVER"] + "/readyz"))
    k.run_checks(globals())


with keeping_failure(k.FOLDER):
    main()
