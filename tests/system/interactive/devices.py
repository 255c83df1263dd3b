"""Runs jobs on a node with two stand-in GPUs. usage: tests/system/test-host python3 devices.py LAUNCHER

No driver is behind the device files: opening one that is allowed fails with ENXIO, one that is filtered with EPERM.
"""

import contextlib
import json
import os
import resource
import shutil
import socket
import stat
import subprocess
from collections.abc import Iterator
from pathlib import Path

from check import STOKER, Terminal, fetch, output, running, state, stoker
from fixture import Daemons, free_port, until

HOST = Path(os.environ["TEST_HOST"])
IMAGE = HOST / "images/small"
PROBE = """
for file in /dev/nvidia[01] /dev/nvidia-uvm /dev/infiniband/uverbs0 /dev/nvidia-caps-imex-channels/channel0; do
  case $(cat $file 2>&1) in *"device or address"*) printf '%s ' "${file##*/}";; esac
done
[ "$(ulimit -l)" = "$(ulimit -Hl)" ] || echo locked memory is not raised
echo "cuda=$CUDA_VISIBLE_DEVICES hca=$NCCL_IB_HCA"
"""
SHARED = "nvidia-uvm uverbs0 channel0 cuda=0 hca=mlx5_0,mlx5_1"
CPUS = "sed -n 's/^Cpus_allowed_list:.//p' /proc/self/status"


def shell(text: str) -> None:
    subprocess.run(["sh", "-ec", text], check=True)


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


def make_node() -> None:
    shell(f"""
        mkdir {HOST}/dev && mount -t tmpfs -o mode=755 dev {HOST}/dev && cd {HOST}/dev
        cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty /dev/fd /dev/std* .
        mkdir pts shm infiniband nvidia-caps-imex-channels && ln -s pts/ptmx ptmx
        mount -t tmpfs shm shm
        mount -t devpts -o newinstance,ptmxmode=0666 devpts pts && mount --rbind . /dev
        mount -t tmpfs driver /proc/driver
        mkdir -p {IMAGE}/bin && cp "$(command -v busybox)" {IMAGE}/bin && chroot {IMAGE} /bin/busybox --install -s /bin
    """)
    for minor, name in enumerate(["nvidia0", "nvidia1", "infiniband/uverbs0", "nvidia-caps-imex-channels/channel0"]):
        os.mknod(f"/dev/{name}", stat.S_IFCHR | 0o666, os.makedev(195 if minor < 2 else 120, minor))
    for gpu in (0, 1):
        write(
            Path(f"/proc/driver/nvidia/gpus/0000:f{gpu}:00.0/information"),
            f"GPU UUID: GPU-{gpu}\nDevice Minor: {gpu}\n",
        )
    write(HOST / "answers", "")
    write(HOST / "topology.xml", "topology\n")
    os.environ["NCCL_TOPO_FILE"] = f"{HOST}/topology.xml"
    shell(f"cd {HOST}; mkdir -p data 'site/a b'; mount -t tmpfs inner 'site/a b'; echo site >'site/a b/file'")
    write(HOST / "bin/nvidia-modprobe", "#!/bin/sh\nmknod /dev/nvidia-uvm c 120 9\n")
    source = "agent/src/test/resources/nvml-stand-in.c"
    shell(f"gcc -shared -fPIC '-DSTATE=\"{HOST}/answers\"' -o {HOST}/libnvidia-ml.so.1 {source}")
    os.environ.update(LD_LIBRARY_PATH=str(HOST), PATH=f"{HOST}/bin:{os.environ['PATH']}")


@contextlib.contextmanager
def cluster(name: str, *words: str) -> Iterator[None]:
    for variable in ("STOKER_SERVER", "STOKER_TOKEN"):
        os.environ.pop(variable, None)
    options = ["--gateway", "off", "--node-images", str(IMAGE.parent), "--node-env", "NCCL_IB_HCA=mlx5_0,mlx5_1"]
    options += ["--node-mounts", f"{HOST}/site:/site:ro"]
    with Daemons(HOST) as daemons:
        url = daemons.start_controller(name, STOKER, "up", *options, *words)
        os.environ.update(STOKER_SERVER=url, STOKER_TOKEN=(HOST / name / "token").read_text().strip())
        until("the node has joined", lambda: "H200" in output("nodes"))
        yield
        print("passed:", name, flush=True)


def run(script: str, *words: str) -> str:
    return output("run", "--no-stdin", *words, "--", "sh", "-c", script)


def inside(job: str, script: str) -> str:
    return output("exec", job, "--", "sh", "-c", script)


def cancel(job: str) -> None:
    output("cancel", job)
    until("the job has ended", lambda: state(job) == "CANCELLED")


def check_gpus_and_terminals() -> None:
    first = running("--gpus", "1", "--image", "small", "--", "sleep", "600")
    seen = {inside(first, PROBE), run(PROBE, "--gpus", "1")}
    assert seen == {f"nvidia0 {SHARED}", f"nvidia1 {SHARED}"}, seen
    terminal = Terminal("run", "--gpus", "1", "--image", "small", "--pty", "--", "sh")
    terminal.shell()
    terminal.expect(r"size=30 100 busybox mlx5", "echo size=$(stty size) $(ls /bin | grep busybox) $NCCL_IB_HCA\n")
    terminal.expect(r"asleep\r", "sh -c 'echo asl''eep; exec sleep 1000'\n")
    terminal.expect(r"\^C", "\x03")
    terminal.expect(r"code=130", "echo code=$?\n")
    assert terminal.code("exit 7\n") == 7
    terminal = Terminal("exec", first, "--pty")
    terminal.expect(r"[$#] ")
    if shutil.which("runc"):  # crun 1.8.1 does not pass a new size on.
        terminal.resize(40, 120)
        terminal.expect(
            r"size=40 120", 'until [ "$(stty size)" != "30 100" ]; do sleep 0.1; done; echo size=$(stty size)\n'
        )
    assert terminal.code("exit 5\n") == 5
    done = stoker("exec", first, "--", "sh", "-c", "cat; exit 3", stdin=b"typed")
    assert (done.returncode, done.stdout) == (3, b"typed"), done
    cancel(first)


def submit(**keys: object) -> str:
    write(HOST / "job.json", json.dumps({"name": "devices", **keys}))
    return output("submit", "--parsable", str(HOST / "job.json"))


def check_peers() -> None:
    def opens(job: str) -> list[str]:
        said = stoker("exec", job, "--", "sh", "-c", PROBE).stdout.decode()
        return [word for word in said.split() if word in ("nvidia0", "nvidia1")]

    fixed = submit(workers=2, gpus=1, image="small", run=PROBE + "sleep 600")
    until("both workers have looked", lambda: stoker("logs", fixed).stdout.count(b"cuda=") == 2)
    assert output("logs", fixed).count("nvidia0 nvidia1") == 2
    cancel(fixed)
    other = running("--gpus", "1", "--", "sleep", "600")
    elastic = submit(gpus=1, image="small", elastic={"min": 1, "max": 2}, run="sleep 600")
    until("the first worker runs", lambda: opens(elastic))
    own = opens(elastic)
    assert sorted(own + opens(other)) == ["nvidia0", "nvidia1"], own
    cancel(other)
    output("update", elastic, "--workers", "2")
    until("the GPU of a later peer opens", lambda: len(opens(elastic)) == 2)
    output("update", elastic, "--workers", "1")
    other = running("--gpus", "1", "--", "sleep", "600")
    assert opens(elastic) == own
    cancel(elastic)
    cancel(other)


def check_mounts() -> None:
    script = "cat /site/*/file $NCCL_TOPO_FILE >/data/seen; ! touch /site/new && ! touch /site/*/file"
    run(script, "--image", "small", "--mount", f"{HOST}/data:/data")
    assert (HOST / "data/seen").read_text() == "site\ntopology\n"
    (HOST / "data/seen").unlink()
    job = submit(launcher="mpi", image="small", mounts=[f"{HOST}/data:/data"], run=script)
    until("the step has ended", lambda: state(job) == "COMPLETED")
    assert (HOST / "data/seen").read_text() == "site\ntopology\n"


def check_cdi() -> None:
    write(HOST / "libcuda.so.1", "the driver")
    # Like nvidia-ctk, the hook reads the container's state. crun 1.8.1 fails if a hook exits before that is written.
    write(HOST / "hook", f'#!/bin/sh\ncat >/dev/null\necho "$1" > {HOST}/hooked\n')
    edits = {
        "env": ["FROM=cdi"],
        "mounts": [
            {"hostPath": f"{HOST}/libcuda.so.1", "containerPath": "/lib/libcuda.so.1", "options": ["ro", "bind"]}
        ],
        "hooks": [{"hookName": "createContainer", "path": f"{HOST}/hook", "args": ["hook", "update-ldcache"]}],
    }
    devices = [
        {"name": f"GPU-{gpu}", "containerEdits": {"deviceNodes": [{"path": f"/dev/nvidia{gpu}"}]}} for gpu in (0, 1)
    ]
    spec = Path("/run/cdi/nvidia.json")
    write(
        spec, json.dumps({"cdiVersion": "0.6.0", "kind": "nvidia.com/gpu", "containerEdits": edits, "devices": devices})
    )
    said = run("echo $FROM $(cat /lib/libcuda.so.1) $(ls /dev/nvidia? | wc -l)", "--gpus", "1", "--image", "small")
    assert said == "cdi the driver 1", said
    assert (HOST / "hooked").read_text() == "update-ldcache\n"
    spec.unlink()
    (HOST / "hooked").unlink()


def check_cores() -> None:
    if len(os.sched_getaffinity(0)) < 2:
        return
    part = running("--cpus", "0.5", "--image", "small", "--", "sleep", "600")
    before = inside(part, CPUS)
    whole = running("--cpus", "1", "--memory", "256M", "--image", "small", "--", "sleep", "600")
    own, limit = inside(
        whole, CPUS + "; cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes || :"
    ).split()
    rest = inside(part, CPUS)
    assert own.isdigit() and own not in rest.replace("-", ",").split(","), (own, rest)
    assert int(limit) == 256 << 20
    cancel(whole)
    until("the core is shared again", lambda: inside(part, CPUS) == before)
    cancel(part)


def check_shared_memory() -> None:
    Path("/dev/shm/nodes").touch()
    script = "ls -A /dev/shm; stat -c %a /dev/shm; touch /dev/shm/left"
    assert run(script) == run(script) == "1777"


def start_registry(registry: str, silent: str) -> None:
    storage = {"filesystem": {"rootdirectory": f"{HOST}/registry"}}
    write(HOST / "registry.yml", json.dumps({"version": "0.1", "storage": storage, "http": {"addr": registry}}))
    write(
        HOST / "registries.conf",
        "".join(f'[[registry]]\nlocation = "{one}"\ninsecure = true\n' for one in (registry, silent)),
    )
    os.environ["CONTAINERS_REGISTRIES_CONF"] = f"{HOST}/registries.conf"
    shell(f"docker-registry serve {HOST}/registry.yml >{HOST}/registry.log 2>&1 &")
    until("the registry answers", lambda: fetch(f"http://{registry}/v2/"))
    shell(f"""
        tar -c -C {IMAGE} . | podman import -q --change 'ENV MADE=upstream' - made >/dev/null
        podman push -q made {registry}/team/small:1 && podman push -q made {registry}/other/small:1
        podman rmi made >/dev/null
        : >{HOST}/registry.log
    """)


def failure(image: str) -> str:
    done = stoker("run", "--no-stdin", "--image", image, "--", "true")
    assert done.returncode != 0, done
    return (done.stdout + done.stderr).decode()


def check_pulls(registry: str, silent: str) -> None:
    slow = output("submit", "--parsable", "--gpus", "2", "--image", f"{silent}/slow:1", "--", "true")
    until("the job says why it waits", lambda: "PullingImage" in output("job", slow, "-o", "json"))
    assert run("echo $MADE", "--gpus", "2", "--image", f"{registry}/team/small:1") == "upstream"
    said = failure(f"{registry}/team/small:2")
    assert "cannot pull" in said and "manifest unknown" in said, said
    assert "imageRegistries" in failure(f"{registry}/other/small:1")
    assert b"/other/" not in (HOST / "registry.log").read_bytes()
    until("the pull times out", lambda: state(slow) == "FAILED")
    assert "raise imagePullTimeout" in output("job", slow, "-o", "json")


def check_steps(registry: str) -> None:
    changes = "-c ENV=MADE=steps -c WORKDIR=/app -c 'ENTRYPOINT [\"env\", \"ENTERED=a $b\"]'"
    name = f"{registry}/team/steps:1"
    shell(f"tar -C {IMAGE} -c . | podman import -q {changes} - {name} && podman push -q {name} && podman rmi {name}")
    srun = ("compat", "slurm", "--", "srun", "--gpus=1")
    image = f"--container-image={registry}#team/steps:1"
    said = output(*srun, image, "sh", "-c", "echo $MADE $PWD $ENTERED." + PROBE)
    assert said in {f"steps /app .\nnvidia{gpu} {SHARED}" for gpu in (0, 1)}, said
    said = output(*srun, f"--container-image=docker://{name}", "--container-entrypoint", "sh", "-c", "echo $ENTERED")
    assert said == "a $b", said
    for path, reason in (("team/steps:2", b"manifest unknown"), ("other/small:1", b"imageRegistries")):
        done = stoker(*srun, f"--container-image={registry}#{path}", "true")
        assert done.returncode == 1 and reason in done.stdout + done.stderr, done
    terminal = Terminal(*srun, image, "--pty", "sh")
    terminal.expect(r"[$#] ")
    terminal.expect(r"made=steps", "echo made=$MADE\n")
    assert terminal.code("exit 5\n") == 5


def check_unused_images(registry: str) -> None:
    def has(image: str) -> bool:
        return subprocess.run(["podman", "image", "exists", image], check=False).returncode == 0

    by_hand, used, unused = (f"{registry}/team/small:{tag}" for tag in (1, 3, 4))
    shell(f"podman push -q {by_hand} {used} && podman push -q {by_hand} {unused}")
    job = running("--image", used, "--", "sleep", "600")
    run("true", "--image", unused)
    until("the unused image is deleted", lambda: not has(unused))
    assert has(used) and inside(job, "echo $MADE") == "upstream"
    cancel(job)
    until("the image is deleted after its job", lambda: not has(used))
    assert has(by_hand), "another agent has pulled it"


def main() -> None:
    make_node()
    resource.setrlimit(resource.RLIMIT_MEMLOCK, (65536, resource.getrlimit(resource.RLIMIT_MEMLOCK)[1]))
    with socket.create_server(("127.0.0.1", 0)) as never_answers:
        registry, silent = f"127.0.0.1:{free_port()}", f"127.0.0.1:{never_answers.getsockname()[1]}"
        start_registry(registry, silent)
        with cluster("runc", "--image-registries", f"{registry}/team,{silent}", "--image-pull-timeout", "8s"):
            check_gpus_and_terminals()
            check_cdi()
            check_peers()
            check_mounts()
            check_cores()
            check_shared_memory()
            check_pulls(registry, silent)
            check_steps(registry)
        with cluster("unused-images", "--image-registries", f"{registry}/team", "--node-image-keep", "2s"):
            check_unused_images(registry)
    shell("mount -o remount,bind,ro /run")
    with cluster("read-only-run"):
        check_shared_memory()
    shell("mount -o remount,bind,rw /run")
    runc = shutil.which("runc")
    if os.path.isdir("/sys/fs/cgroup/unified"):
        # A hybrid host gives both pure layouts.
        shell("mkdir /run/v2 && mount --bind /sys/fs/cgroup/unified /run/v2 && umount /sys/fs/cgroup/unified")
        shell(f"mount --bind /dev/null {runc}")
        with cluster("crun-cgroup-v1"):
            check_gpus_and_terminals()
            check_cdi()
            check_peers()
            check_mounts()
            check_cores()
        shell(f"umount {runc} && mount --bind /run/v2 /sys/fs/cgroup")
        with cluster("runc-cgroup-v2"):
            check_gpus_and_terminals()
            check_peers()
    if subprocess.run(["sh", "-c", "ulimit -l unlimited"], capture_output=True, check=False).returncode != 0:
        print("skipped: crun under cgroup v2, where it needs the right to lift the limit of locked memory")
        return
    shell(f"mount --bind /dev/null {runc}")
    with cluster("crun"):
        check_gpus_and_terminals()


main()
