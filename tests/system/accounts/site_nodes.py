"""The steps of the journey that meet a site's nodes: ada works on the head, and her jobs run on n1."""

import contextlib
import json
from collections.abc import Iterator

import cluster
import machines
from cluster import TOP, output
from fixture import until
from laptop import as_root

HOME = TOP / "ada"


@contextlib.contextmanager
def only_n1() -> Iterator[None]:
    """The head has the homes on its own disk."""
    output("root", "drain", "head")
    try:
        yield
    finally:
        output("root", "undrain", "head")


def as_ada(text: str) -> str:
    done = cluster.script("ada", text)
    assert done.returncode == 0, done
    return done.stdout


def submit(**keys: object) -> str:
    (HOME / "site.json").write_text(json.dumps({"name": "site", "gpus": 1, "workdir": ".", "retries": 0} | keys))
    return output("ada", "submit", "--parsable", "site.json")


def log_of(job: str) -> str:
    ended = cluster.stoker("ada", "wait", job)
    log = output("ada", "logs", job)
    assert ended.returncode == 0, (ended, log)
    return log


def squashed_home() -> None:
    assert "Permission denied" in machines.run("n1", f"ls {HOME}").stdout
    (HOME / "train").write_text("""#!/bin/sh
        [ -z "$STOKER_RESUME_FROM" ] || exec cp "$STOKER_RESUME_FROM" model
        echo "$STOKER_NODE" >"$STOKER_CHECKPOINT_DIR/step-5"
        stoker-notify checkpoint --step 5 --path "$STOKER_CHECKPOINT_DIR/step-5"; exit 75""")
    as_ada("install -D train bin/train")
    with only_n1():
        log_of(submit(run=[f"{HOME}/bin/train"], checkpoint={"path": f"{HOME}/saves"}))
    assert (HOME / "model").read_text() == "n1\n"


def later_mount() -> None:
    """A gang on these nodes has a mount namespace for its /dev/shm and its /etc/hosts."""
    run = "touch began.$STOKER_NODE; until [ -e mounted ]; do sleep 0.2; done; cat /srv/data/index >read.$STOKER_NODE"
    job = submit(run=run, workers=2, onePerNode=True)
    until("both workers run", lambda: len(list(HOME.glob("began.*"))) == 2)
    for machine in machines.ADDRESSES:
        machines.automount(machine)
    (HOME / "mounted").touch()
    log_of(job)
    assert [(HOME / f"read.{machine}").read_text() for machine in ("head", "n1")] == ["head\n", "n1\n"]


def logout() -> None:
    run = "echo batch >/dev/shm/torch; touch filled; until [ -e left ]; do sleep 0.2; done; cat /dev/shm/torch"
    with only_n1():
        job = submit(run=run)
        until("the job has shared memory", (HOME / "filled").exists)
    as_root("n1", "install -o ada /dev/null /dev/shm/session")
    until("logind has deleted her files", lambda: machines.run("n1", "test -e /dev/shm/session").returncode)
    (HOME / "left").touch()
    assert "batch" in log_of(job)


def modules() -> None:
    script = "#!/bin/bash\n#SBATCH -N2 -o modules.out\nmodule load cuda/12\nsrun printenv CUDA_HOME\n"
    (HOME / "modules.sh").write_text(script)
    for start in ("modules/init/bash", "lmod/lmod/init/bash"):
        login = f". /usr/share/{start}; module use /opt/modulefiles"
        as_ada(f"bash -c '{login}; stoker compat slurm -- sbatch --wait modules.sh'")
        assert (text := (HOME / "modules.out").read_text()) == "/opt/cuda-12\n" * 2, text


STEPS = (squashed_home, later_mount, logout, modules)
