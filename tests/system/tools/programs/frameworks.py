"""Gathers the names of all hosts with the framework that the first argument names."""

import socket
import sys
from importlib import import_module


def with_ray() -> list[str]:
    ray = import_module("ray")
    ray.init(address=f"{sys.argv[2]}:6379", _node_ip_address=sys.argv[2])

    class Holder:
        def host(self) -> str:
            return socket.gethostname()

    holders = [ray.remote(num_gpus=4)(Holder).remote() for _ in range(2)]
    return list(ray.get([one.host.remote() for one in holders], timeout=120))


def with_jax() -> list[str]:
    import_module("jax").distributed.initialize()
    numbers = import_module("jax.experimental.multihost_utils").process_allgather(int(socket.gethostname()[1:]))
    return [f"n{number}" for number in numbers]


def with_accelerate() -> list[str]:
    accelerate = import_module("accelerate")
    accelerator = accelerate.Accelerator(cpu=True)
    hosts = list(accelerate.utils.gather_object([socket.gethostname()]))
    accelerator.end_training()
    return hosts


def with_dask() -> list[str]:
    cluster = import_module("dask_jobqueue").SLURMCluster(
        cores=1,
        memory="1GiB",
        log_directory="dask",
        job_extra_directives=["--gpus=4"],
        worker_extra_args=["--interface", "eth0"],
        scheduler_options={"host": "10.0.0.1", "dashboard_address": "10.0.0.1:0"},
    )
    with cluster, cluster.get_client() as client:
        cluster.scale(jobs=2)
        client.wait_for_workers(2, timeout=120)
        assert client.submit(sum, [1, 2]).result() == 3
        return list(client.run(socket.gethostname).values())


gather = {"ray": with_ray, "jax": with_jax, "accelerate": with_accelerate, "dask": with_dask}[sys.argv[1]]
sys.stdout.write(f"hosts: {' '.join(sorted(gather()))}\n")
