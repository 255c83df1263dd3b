"""Container steps, TMPDIR and error files over two nodes, and beside a second account."""

import functools

import cluster
from check_mpi import PROGRAM, TWO_NODES, layouts
from cluster import TOP, output
from fixture import until
from suite import MPICH, OPEN_MPI, PROGRAMS, Conda, check, on, sbatch, submit


@functools.cache
def image() -> str:
    on(
        "head",
        """mkdir -p rootfs/bin; cp "$(command -v busybox)" rootfs/bin; chroot rootfs /bin/busybox --install -s /bin
        echo inside >rootfs/which; mksquashfs rootfs small.sqsh""",
    )
    return f"{TOP}/small.sqsh"


def libraries(conda: Conda) -> str:
    return f"{conda.path},{PROGRAMS},/lib,/lib64:/lib64:ro+nofail"


def mpi_in_image(conda: Conda, kind: str) -> None:
    script = f"""
        ARGS=(--container-image {image()} --container-env PATH)
        ARGS+=(--container-mounts {libraries(conda)})
        srun "${{ARGS[@]}}" --mpi={kind} sh -c 'cat /which && exec {PROGRAM}'
        srun "${{ARGS[@]}}" --mpi={kind} --container-remap-root {PROGRAM}
        srun "${{ARGS[@]}}" -o file {PROGRAM} || cat file
    """
    text = sbatch(TWO_NODES, script, conda).ends()
    assert "--mpi=auto" in text, text
    assert layouts(text) == ["aabb", "aabb"] and text.count("inside") == 4, text


@check(OPEN_MPI)
def container_pmix() -> None:
    mpi_in_image(OPEN_MPI, "pmix")


@check(MPICH)
def container_pmi2() -> None:
    mpi_in_image(MPICH, "pmi2")


@check(OPEN_MPI)
def container_mpirun() -> None:
    options = f"--container-image={image()} --container-mounts={libraries(OPEN_MPI)} --container-env=PATH"
    text = sbatch(f"{TWO_NODES} {options} --container-mounts=/bin/bash", f"mpirun {PROGRAM}", OPEN_MPI).ends()
    assert layouts(text) == ["aabb"], text


@check(OPEN_MPI)
def container_launcher_mpi() -> None:
    text = submit(f"""
        launcher: mpi
        workers: 2
        gpus: 2
        image: {image()}
        env: {{PYXIS_CONTAINER_MOUNTS: "{libraries(OPEN_MPI)}", PATH: "{OPEN_MPI.path}/bin:/bin"}}
        run: cat /which && ! deepspeed && exec {PROGRAM}
    """).ends()
    assert text.count("set launcher: batch") == 4, text
    assert text.count("inside") == 4 and len(layouts(text)[0]) == 4, text


@check()
def container_of_another_account() -> None:
    script = f"""
        cp {image()} own.sqsh
        srun -l --container-image=own.sqsh --container-name=c sh -c 'echo $TMPDIR; cat /which >&2; exec sleep 98765'
    """
    job = sbatch("--nodes=2 -e err.%j", script)
    errors = job.folder / f"err.{job.id}"
    until("both tasks have printed", lambda: errors.exists() and errors.read_text().count(": inside") == 2)
    until("their output is there", lambda: job.output().count("/tmp") == 2)
    (tmp,) = {line.split()[1] for line in job.output().splitlines()}
    assert len(tmp) < 40 and "1: inside" in output("ada", "logs", job.id), tmp

    srun = ("bob", "compat", "slurm", "--", "srun")
    public = f"--container-image={image()}"
    assert "inside" in output(*srun, public, "cat", "/which")
    cached = on("n1", "ls -d /var/lib/stoker-agent/agent/image-cache/42001/files/*/root").split()[0]
    for path in (f"{job.folder}/own.sqsh", cached):
        cluster.refused("that bob can read", *srun, "-w", "n1", f"--container-image={path}", "true")
    cluster.refused("that bob can reach", *srun, public, f"--container-mounts={tmp}:/a", "true")
    cluster.refused("no container 'c'", *srun, "--container-name=c", "true")

    output("ada", "cancel", job.id)
    job.ends("CANCELLED")
    until("the tasks have ended", lambda: not on("head", "grep -ls '9876[5]' /proc/*/cmdline || true"))
    until("TMPDIR is gone", lambda: not on("n2", "ls /run/stoker-tmp"))


@check()
def container_of_a_job_file() -> None:
    job = submit(f"""
        launcher: batch
        workers: 2
        gpus: 4
        image: {image()}
        run: srun -n2 cat /which >seen; until [ -e /end ]; do sleep 0.1; done
    """)
    until("the script runs", (job.folder / "seen").exists)
    cluster.stoker("ada", "exec", job.id, "--", "touch", "/end")
    job.ends()
    assert (job.folder / "seen").read_text().split() == ["inside", "inside"]
