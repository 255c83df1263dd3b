"""What a new user does from a laptop, with the commands of the manual."""

import json
import re
import sys
import traceback
from pathlib import Path

import laptop
import machines
import site_nodes
from cluster import SERVER, TOP, api
from fixture import keeping_failure, start_process, until
from laptop import as_root, run, write

TRAIN = """import os, dep
print("trained with dep", dep.VERSION)
os.makedirs("runs", exist_ok=True)
open("runs/model.pt", "w").write(f"model {dep.VERSION}")
"""


def newest_job() -> int:
    return max(int(job["metadata"]["id"]) for job in api("jobs?limit=1000")["items"])


def sign_in() -> None:
    assert "stoker login" in run("stoker jobs", fails=True)
    advice = machines.run("head", "stoker nodes").stdout
    assert "sudo -u stoker stoker" in advice and "stoker up" not in advice, advice
    assert " DEBUG " not in machines.run("n1", "stoker doctor").stdout
    write("ca.pem", as_root("head", "sudo -u stoker stoker certs export-ca"))
    write("token", as_root("head", "sudo -u stoker stoker token create ada 2>/dev/null"))
    assert "Signed in as ada" in run(f"stoker login {SERVER} --ca ca.pem <token")


def first_commands() -> None:
    assert run("stoker run -- hostname 2>/dev/null").split()[-1] in ("head", "n1")
    write("first/loop.py", "import time\nprint('epoch 1')\ntime.sleep(600)\n")
    assert "--upload" in run("cd first; stoker run -- python3 loop.py", fails=True)
    run("cd first; stoker submit --name loop --gpus 1 --upload . -- python3 loop.py")
    start_process(TOP / "follow.out", *laptop.command("stoker logs -f loop"), env=laptop.VARIABLES)
    until("the line is in the log", lambda: "epoch 1" in (TOP / "follow.out").read_text())
    run(f"stoker cancel {newest_job()}")


def project(name: str, manifest: str, text: str, job: str) -> None:
    """Three runs on two nodes, so that one meets the cache; then a new dependency."""
    write(f"{name}/train.py", TRAIN)
    write(f"{name}/job.yaml", f"name: {name}\ngpus: 1\nupload: .\n{job}")
    for version in "1112":
        write(f"{name}/{manifest}", text.replace("VERSION", version))
        log = run(f"cd {name}; stoker submit job.yaml --follow")
        assert f"trained with dep {version}" in log and "stoker: setup:" in log
    run(f"stoker cp {newest_job()}: {name}-results")
    assert run(f"cd {name}-results; find . -type f ! -name uv.lock; cat runs/*") == "./runs/model.pt\nmodel 2"


def uv() -> None:
    manifest = '[project]\nname = "mine"\nversion = "0"\ndependencies = ["dep==VERSION"]\n'
    project("uv", "pyproject.toml", manifest, "setup: uv sync\nrun: uv run train.py\n")
    job = newest_job()
    run(f"rm -r uv; stoker requeue {job}; stoker wait {job}")
    assert api(f"jobs/{job}")["status"]["attempt"] == 2


def venv() -> None:
    job = """setup: |
  python3 -m venv .venv
  source .venv/bin/activate
  pip install -r requirements.txt
run: |
  source .venv/bin/activate
  python train.py
"""
    project("venv", "requirements.txt", "dep==VERSION\n", job)


def conda() -> None:
    job = """setup: conda env create -q -p "$STOKER_SETUP_DIR/env"
setupKey: [environment.yml]
run: |
  eval "$(conda shell.bash hook)"
  conda activate "$STOKER_SETUP_DIR/env"
  python3 train.py
"""
    project("conda", "environment.yml", "channels: [/opt/mirror]\ndependencies: [dep=VERSION]\n", job)


def handover() -> None:
    """The second job's node fetches its input under TLS, and only the job's user can read the copy."""
    flow = """name: handover
jobs:
  write:
    nodeSelector: {hostname: head}
    run: umask 077; echo 42 > "$STOKER_OUTPUT_DIR/answer"
  read:
    needs: [write]
    nodeSelector: {hostname: n1}
    run: cd "$STOKER_INPUT_DIR"; echo "$(hostname) $(cat answer) $PWD"
"""
    write("handover.yaml", flow)
    run("stoker submit handover.yaml --wait")
    node, answer, copy = run(f"stoker logs {newest_job()}").split()[-3:]
    assert (node, answer) == ("n1", "42")
    assert "denied" in as_root("n1", f"sudo -u nobody cat {copy}/answer 2>&1 || true")
    assert "through the leader" not in (TOP / "n1.out").read_text()


def notebook() -> None:
    page = (Path(__file__).parents[3] / "docs/jobs/interactive.md").read_text().partition("## Jupyter")[2]
    write("notebook.yaml", re.findall(r"```yaml\n(.*?)```", page, re.DOTALL)[0])
    run("stoker submit notebook.yaml")
    job = newest_job()
    token = until("Jupyter has started", lambda: re.findall(r"token=(\w+)", run("stoker logs notebook")), 180)[0]
    start_process(TOP / "forward.out", *laptop.command(f"stoker port-forward {job} 8888:jupyter"), env=laptop.VARIABLES)
    until("the port is forwarded", lambda: "8888" in (TOP / "forward.out").read_text())
    run(f"""curl -fsS -d '{{"type": "notebook"}}' 'http://127.0.0.1:8888/api/contents?token={token}'""")
    run(f"stoker cancel {job}; stoker cp {job}:Untitled.ipynb .; grep nbformat Untitled.ipynb")


def model() -> None:
    engine = (Path(__file__).parents[1] / "batch/engine.py").read_text()
    write("chat/engine.py", engine.replace('"127.0.0.1"', 'os.environ["STOKER_HOST"]'))
    write("chat/service.yaml", "kind: Service\nname: chat\ngpus: 1\nupload: .\nrun: python3 engine.py\n")
    assert "https://10.0.0.1:8003/s/chat/" in run("cd chat; stoker submit service.yaml --wait")
    shown = dict(re.findall(r"^(\w+) +(.*)", run("stoker service chat"), re.MULTILINE))
    assert '"chat"' in run(shown["Call"])
    call = "openai.OpenAI().completions.create(model='chat', prompt='Hi')"
    write("ask.py", f"import openai\nprint({call}.choices[0].text)")
    assert run(f"{shown['OpenAI']} /opt/tools/bin/python ask.py") == "Hi\n"

    lines = [{"custom_id": word, "method": "POST", "url": "/v1/completions", "body": {"prompt": word}} for word in "ab"]
    write("prompts.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
    run("stoker batch prompts.jsonl --out results.jsonl --model chat")
    assert sorted(json.loads(line)["custom_id"] for line in run("cat results.jsonl").splitlines()) == ["a", "b"]
    run("stoker service delete chat")


def named_model() -> None:
    """Ada trains on a node that then leaves, and Bob serves her model."""
    write("train.yaml", 'nodeSelector: {hostname: n1}\ngpus: 1\nrun: echo good > "$STOKER_OUTPUT_DIR/weights"\n')
    run("stoker submit train.yaml --wait")
    job = newest_job()
    run(f"stoker result save {job} model")
    as_root("head", "sudo -u stoker stoker decommission n1")
    machines.stop("n1")
    assert run(f"stoker cp {job}:weights . 2>/dev/null; cat weights") == "good\n"

    write("bob.token", as_root("head", "sudo -u stoker stoker token create bob 2>/dev/null"))
    program = 'python3 -m http.server --directory "$STOKER_INPUT_MODEL" --bind "$STOKER_HOST" "$PORT"'
    write("serve.yaml", f"kind: Service\nname: served\ninputs: {{model: ada/model}}\nrun: {program}\n")
    as_bob = 'export XDG_CONFIG_HOME="$HOME/bob";'
    assert "Signed in as bob" in run(f"{as_bob} stoker login {SERVER} --ca ca.pem <bob.token")
    assert "that bob may read" in run(f"{as_bob} stoker submit serve.yaml", fails=True)
    run("stoker result share model --with bob")
    run(f"{as_bob} stoker submit serve.yaml --wait")
    call = 'curl -fsS --cacert ca.pem -H "Authorization: Bearer $(cat bob.token)"'
    assert run(f"{call} https://10.0.0.1:8003/s/served/weights") == "good\n"


def main() -> None:
    laptop.start_lab(Path(sys.argv[1]), sys.argv[2])
    sign_in()
    failed = []
    for step in (first_commands, *site_nodes.STEPS, uv, venv, conda, handover, notebook, model, named_model):
        try:
            if step.__name__ in sys.argv[3:] or not sys.argv[3:]:
                step()
        except AssertionError:
            traceback.print_exc()
            failed.append(step.__name__)
    assert not failed, failed


with keeping_failure(TOP):
    main()
