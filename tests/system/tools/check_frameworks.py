"""Ray, JAX, Accelerate and dask-jobqueue over two nodes, on CPUs."""

from cluster import TOP, output
from fixture import until
from suite import OPEN_MPI, PROGRAMS, Conda, check, on, sbatch, submit

FRAMEWORKS = Conda("frameworks", "python=3.12 ray-core jax jaxlib=*=cpu* accelerate pytorch-cpu dask-jobqueue")
PROGRAM = f"{PROGRAMS}/frameworks.py"
PYTHON = f"{FRAMEWORKS.path}/bin/python"
TWO_NODES = "--nodes=2 --ntasks-per-node=1 --gpus-per-node=1"


@check(FRAMEWORKS)
def ray_cluster() -> None:
    # Without that file, Ray's head asks the metadata services of clouds, even with its statistics off.
    script = f"""
        [ -z "$(ip route show default)" ]
        echo '{{}}' >~/ray_bootstrap_config.yaml
        export RAY_USAGE_STATS_ENABLED=0
        nodes=($(scontrol show hostnames "$SLURM_JOB_NODELIST"))
        head=$(srun --nodes=1 --ntasks=1 -w ${{nodes[0]}} hostname --ip-address)
        other=$(srun --nodes=1 --ntasks=1 -w ${{nodes[1]}} hostname --ip-address)
        size="--num-cpus 1 --num-gpus $SLURM_GPUS_PER_TASK --object-store-memory 100000000 --block"
        srun --nodes=1 --ntasks=1 -w ${{nodes[0]}} ray start --head --node-ip-address=$head --port=6379 $size &
        until grep -q 'Ray runtime started' out; do kill -0 $!; sleep 0.2; done
        srun --nodes=1 --ntasks=1 -w ${{nodes[1]}} ray start --address $head:6379 --node-ip-address=$other $size &
        python -u {PROGRAM} ray $head
    """
    text = sbatch("--nodes=2 --exclusive --tasks-per-node=1 --gpus-per-task=4", script, FRAMEWORKS).ends()
    assert "hosts: n1 n2" in text, text
    until("Ray has ended", lambda: not on("head", "grep -lsxE 'raylet|gcs_server' /proc/*/comm || true"))


@check(FRAMEWORKS)
def jax_srun() -> None:
    text = sbatch(TWO_NODES, f"srun {PYTHON} {PROGRAM} jax").ends()
    assert text.count("hosts: n1 n2") == 2, text


@check(FRAMEWORKS)
def jax_job_file() -> None:
    text = submit(f"launcher: jax\nworkers: 2\ngpus: 4\nranksPerWorker: 2\nrun: {PYTHON} {PROGRAM} jax").ends()
    assert text.count("hosts: n1 n1 n2 n2") == 4, text


@check(FRAMEWORKS, OPEN_MPI)
def accelerate() -> None:
    script = f"srun {PYTHON} {PROGRAM} accelerate\nmpirun {PYTHON} {PROGRAM} accelerate"
    text = sbatch(TWO_NODES, script, OPEN_MPI).ends()
    assert text.count("hosts: n1 n2") == 4, text


@check(FRAMEWORKS)
def dask_jobqueue() -> None:
    output("ada", "compat", "slurm", "--install", f"{TOP}/ada/slurm")
    command = f"env PATH={TOP}/ada/slurm:$PATH {PYTHON} {PROGRAM} dask"
    text = on("head", f"cd ada; HOME=$PWD USER=ada setpriv --reuid=ada --regid=lab --init-groups {command}")
    assert "hosts: n1 n2" in text, text
    for suffix, count in (("err", 2), ("out", 0)):
        texts = [file.read_text() for file in TOP.glob(f"ada/dask/*.{suffix}")]
        assert len(texts) == 2 and sum("Start worker at" in one for one in texts) == count, texts
