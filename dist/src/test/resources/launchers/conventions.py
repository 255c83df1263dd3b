# Finds out who it is in the way of several frameworks, and prints what each of them would believe.
import os
import re

env = os.environ


def first_host(nodes):
    """The first name of a list such as gpu[01-03,07],login."""
    match = re.match(r"([^,\[]+)(?:\[(\w+))?", nodes)
    return match.group(1) + (match.group(2) or "")


def lightning():
    """Counts on Slurm when SLURM_NTASKS is there, unless a person seems to sit before it."""
    if "SLURM_NTASKS" not in env or env["SLURM_JOB_NAME"] in ("bash", "interactive"):
        return None
    if int(env["SLURM_NTASKS"]) > 1:
        env["SLURM_NTASKS_PER_NODE"]  # it refuses to work without
    host = env.get("MASTER_ADDR") or first_host(env["SLURM_NODELIST"])
    port = env.get("MASTER_PORT") or int(env["SLURM_JOB_ID"][-4:]) + 15000
    return host, int(port), env["SLURM_NTASKS"], env["SLURM_PROCID"], env["SLURM_LOCALID"], env["SLURM_NODEID"]


def jax():
    """Takes SLURM_JOB_ID as a sign that all of the others are there."""
    if "SLURM_JOB_ID" not in env:
        return None
    port = int(env["SLURM_JOB_ID"]) % 4096 + 61440
    return first_host(env["SLURM_STEP_NODELIST"]), port, env["SLURM_NTASKS"], env["SLURM_PROCID"], env["SLURM_LOCALID"]


def torch():
    """What init_process_group reads when it is told nothing."""
    names = ("MASTER_ADDR", "MASTER_PORT", "WORLD_SIZE", "RANK", "LOCAL_RANK")
    return tuple(env[name] for name in names) if all(name in env for name in names) else None


for name, found in (("lightning", lightning()), ("jax", jax()), ("torch", torch())):
    print(name, *(found or ["absent"]), flush=True)
