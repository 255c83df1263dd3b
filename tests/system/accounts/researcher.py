"""A researcher's first day: ada follows the pages in docs/jobs, beside bob."""

import json
import os
import re
import shutil
import ssl
import subprocess
import urllib.request
from pathlib import Path

import cluster
from cluster import AUTHORITY, SERVER, TOP, api, output, refused
from fixture import until

PAGES = Path(__file__).parents[3] / "docs/jobs"
VALUE = "hf_value-of-ada"


def block(page: str, containing: str) -> str:
    blocks: list[str] = re.findall(r"^```\w*\n(.*?)^```", (PAGES / page).read_text(), re.DOTALL | re.MULTILINE)
    return next(text for text in blocks if containing in text)


def project(name: str, files: dict[str, str]) -> Path:
    folder = TOP / "ada" / name
    folder.mkdir()
    for file, text in files.items():
        (folder / file).write_text(text)
    cluster.shell(f"chmod -R u+x {folder}; chown -R ada:lab {folder}")
    return folder


def run(folder: Path, script: str, typed: str = "") -> str:
    """Runs a script in ada's shell, with the folder first on her PATH."""
    done = subprocess.run(
        [*cluster.command("ada")[:-1], "sh", "-ec", f"PATH=$PWD:$PATH\n{script}"],
        input=typed,
        capture_output=True,
        text=True,
        cwd=folder,
        env=cluster.environment("ada"),
        timeout=120,
        check=False,
    )
    assert done.returncode == 0, done
    return done.stdout.strip()


def code_in_results_out() -> None:
    train = "import os, sys; open(sys.argv[2], 'w').write(os.environ['STOKER_GIT_COMMIT'])"
    folder = project("repository", {"job.yaml": block("files.md", "upload: ."), "train.py": train})
    run(folder, "git init -q; git add .; git -c user.name=ada -c user.email=ada@lab commit -qm first")
    submit, fetch = block("files.md", "stoker cp").splitlines()
    job = re.findall(r"job (\d+)", run(folder, submit))[0]
    run(folder, fetch.replace("12", job))
    commit = run(folder, "git rev-parse HEAD")
    assert (folder / "model.pt").read_text() == commit
    assert commit in output("ada", "job", job) and commit not in output("bob", "job", job, "-o", "json")


def own_secrets() -> None:
    page = "containers-and-secrets.md"
    job = block(page, "secrets:")
    train = "import os; print(os.environ['HF_TOKEN'][::-1])"
    folder = project("secrets", {"job.yaml": job + "workdir: .\n", "train.py": train})
    assert re.search(r"hf .* ok", run(folder, block(page, "secret set"), VALUE + "\n"))
    assert VALUE[::-1] in run(folder, "stoker submit job.yaml --follow")
    (TOP / "bob/secret.yaml").write_text(job + "retries: 0\n")
    assert "bob has no secret hf" in output("bob", "submit", "secret.yaml", "--name", "needy")
    until("bob's job is held", lambda: "missing secrets" in output("bob", "why", "needy"))
    output("bob", "cancel", "needy")
    if "runs jobs with `image`" in cluster.doctor():
        boxed = "{image: small, secrets: {KEY: hf}, run: 'echo length ${#KEY}; cat $STOKER_API_CA'}"
        assert f"length {len(VALUE)}\n-----BEGIN CERT" in run(folder, "stoker submit - --follow", boxed)
    output("root", "backup", "first-day.backup")
    search = ["grep", "-rlsa", "-D", "skip", VALUE, "first-day.backup", "head/", "n1/", "n2/"]
    assert not (found := subprocess.run(search, cwd=TOP, capture_output=True, check=False).stdout), found


def stoker_inside_a_job() -> None:
    script = "stoker run -- stoker run -- id -un"
    assert run(TOP / "ada", script).splitlines()[-1] == "ada"


def python_package() -> None:
    files = {"submit.py": block("python.md", "Client()"), "train.py": block("python.md", "should_save")}
    folder = project("python", files)
    shutil.copytree(PAGES.parents[1] / "python/stoker", TOP / "site/stoker")
    python = f"PYTHONPATH={TOP}/site python3"
    job = run(folder, f"echo 'print(job.id)' >> submit.py; {python} submit.py").split()[-1]
    assert (folder / "model.txt").read_text() == "200" and api(f"jobs/{job}")["spec"]["user"] == "ada"
    refused("ApiError", "bob", "run", "--", "python3", "-c", f"import stoker; stoker.Client().job({job}).download()")
    if "runs jobs with `image`" in cluster.doctor():
        boxed = "{image: small, run: 'cat $PYTHONPATH/.bundled/stoker/worker.py'}"
        assert "def should_save" in run(folder, "stoker submit - --follow", boxed)


def workflow() -> None:
    folder = project("workflow", {"nightly.yaml": block("workflows.md", "afterany}"), "data.txt": "digits\n"})
    run(folder, "stoker submit nightly.yaml --wait")
    assert "rate 0.1 on digits" in output("ada", "logs", "nightly")


def notebooks_outlive_an_attempt() -> None:
    """A script stands in for JupyterLab, which also saves into the folder where it starts."""
    jupyter = "#!/bin/sh\necho cell >> Untitled.ipynb; exec sleep 600\n"
    folder = project("notebooks", {"notebook.yaml": block("interactive.md", "jupyter lab"), "jupyter": jupyter})
    submit = block("interactive.md", "notebook.yaml").splitlines()[0]
    # The script is only on ada's PATH.
    job = run(folder, submit.replace("--parsable", "--export ALL --parsable") + "; echo $job")
    saved = folder / "Untitled.ipynb"
    until("the notebook is saved", saved.exists)
    output("ada", "requeue", job)
    until("the next attempt continues the notebook", lambda: saved.read_text() == "cell\n" * 2)
    output("ada", "cancel", job)
    seconds = api(f"jobs/{job}")["status"]["gpuSeconds"]
    assert seconds["useful"] > 0 and seconds["lost"] == 0, seconds


def warm_spare() -> None:
    script = """import getpass, os, time
from stoker import worker
while worker.gang().generation == 0:
    print("pid", os.getppid(), flush=True)
    time.sleep(1)
groups, token = open("/proc/self/cgroup").read(), open(os.environ["STOKER_TOKEN_FILE"]).read()
if os.environ["RANK"] == "1" and token and ".1000" not in groups:
    (worker.output_dir() / "who").write_text(getpass.getuser())
"""
    keys = "{workers: 2, gpus: 1, upload: ., retries: {scope: worker, max: 0}, topology: {spares: 1}, "
    folder = project("warm", {"t.py": script, "job.yaml": keys + "run: python3 -m stoker.warm t.py}"})
    job = run(folder, "stoker submit job.yaml --parsable").split()[-1]
    until("the job runs", lambda: api(f"jobs/{job}")["status"]["state"] == "RUNNING")
    until("rank 1 runs", lambda: output("ada", "logs", job, "--rank", "1").count("pid ") > 3)
    run(folder, "kill -9 " + output("ada", "logs", job, "--rank", "1").split()[-1])
    run(folder, f"stoker wait {job} && stoker cp --rank 1 {job}:who .")
    assert (folder / "who").read_text() == "ada" and "of a warm spare" in output("ada", "logs", job)


def replaced_worker() -> None:
    script = """case $STOKER_RANK.$STOKER_GENERATION in
0.0) until stoker job $STOKER_JOB_ID | grep -q 'Job.*RUNNING'; do sleep 0.2; done; exit 1 ;;
0.*) stoker-notify joined; id -un > $STOKER_OUTPUT_DIR/who ;;
*) stoker-notify joined; until stoker-notify wait-membership | grep '"replaces":0'; do :; done ;;
esac"""
    keys = "{workers: 2, gpus: 0, cpus: 0.1, upload: ., run: sh w.sh, outputs: [who], retries: {scope: worker, max: 0}}"
    folder = project("replaced", {"w.sh": script, "job.yaml": keys})
    run(folder, "job=$(stoker submit job.yaml --parsable); stoker wait $job; stoker cp $job:who .")
    assert (folder / "who").read_text() == "ada\n"


def dashboard_link() -> None:
    code = output("bob", "dashboard", "--print").split("#sign-in=")[1]
    body = json.dumps({"code": code}).encode()
    request = urllib.request.Request(f"{SERVER}/api/v1/sessions", body, {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=30, context=ssl.create_default_context(cafile=AUTHORITY)) as reply:
        session = json.load(reply)
    assert (session["user"], session["role"]) == ("bob", "submitter"), session


def login_at_a_terminal() -> None:
    token = re.findall(r"stoker_\w{72}", output("root", "token", "create", "ada"))[0]
    folder = project("laptop", {"ca.pem": AUTHORITY.read_text()})
    away = {"HOME": str(folder), "STOKER_SIGN_IN_SOCKET": f"{folder}/none"}
    keyboard, terminal = os.openpty()
    words = cluster.command("ada", "login", SERVER, "--ca", "ca.pem")
    variables = cluster.environment("ada") | away
    login = subprocess.Popen(words, stdin=terminal, stdout=terminal, stderr=terminal, cwd=folder, env=variables)
    os.close(terminal)
    shown = b""
    while b"token (hidden)" not in shown:
        shown += os.read(keyboard, 4096)
    os.write(keyboard, f"{token}\n".encode())
    assert login.wait(timeout=60) == 0
    shown += os.read(keyboard, 4096)
    os.close(keyboard)
    assert b"Signed in as ada" in shown and token.encode() not in shown, shown
    (folder / "ca.pem").unlink()
    assert "vision" in output("ada", "queues", **away)


CHECKS = (
    own_secrets,
    stoker_inside_a_job,
    code_in_results_out,
    notebooks_outlive_an_attempt,
    login_at_a_terminal,
    python_package,
    workflow,
    replaced_worker,
    warm_spare,
    dashboard_link,
)
