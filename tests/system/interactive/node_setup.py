"""Runs jobs on nodes that nobody has tuned. usage: tests/system/test-host python3 node_setup.py LAUNCHER"""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

from check import STOKER, output, state, stoker
from fixture import Daemons, until

WORK = Path("/var/lib/setup")
IMAGE = WORK / "images/small"
SUM = """
import datetime, torch, torch.distributed as d
d.init_process_group("gloo", timeout=datetime.timedelta(seconds=60))
one = torch.ones(1)
d.all_reduce(one)
print("sum", int(one))
"""
GANG = {"workers": 2, "gpus": 2}


def shell(text: str) -> None:
    subprocess.run(["sh", "-ec", text], check=True)


def make_nodes() -> None:
    """The machines share /dev and /tmp. The controller's data directory forbids execution too."""
    shell(f"""
        checkout=$PWD; mkdir -p {WORK}/dev {WORK}/bin {WORK}/data {WORK}/controller {IMAGE}/bin; cd {WORK}
        gcc -shared -fPIC '-DSTATE="{WORK}/answers"' -o libnvidia-ml.so.1 \
          $checkout/agent/src/test/resources/nvml-stand-in.c
        touch answers; cp "$(command -v busybox)" {IMAGE}/bin; chroot {IMAGE} /bin/busybox --install -s /bin
        printf '#!/bin/sh\\nmknod -m 666 /dev/nvidia-uvm c 120 9\\n' >bin/nvidia-modprobe; chmod +x bin/*
        printf '127.0.0.1 localhost\\n127.0.1.1 n1\\n10.77.0.2 n2\\n' >hosts.n1
        printf '127.0.0.1 localhost\\n127.0.1.1 n2\\n10.77.0.1 n1\\n' >hosts.n2
        ip netns add n2; ip link add eth1 type veth peer name eth2 netns n2
        ip address add 10.77.0.1/24 dev eth1; ip link set eth1 up
        ip -n n2 address add 10.77.0.2/24 dev eth2; ip -n n2 link set eth2 up; ip -n n2 link set lo up
        mount -t tmpfs -o noexec,mode=700 data controller
        mount --rbind /tmp /tmp; mount --rbind $checkout $checkout; mount -o remount,bind,noexec /tmp
        mount -t tmpfs -o mode=755 dev dev; cd dev
        cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty /dev/fd /dev/std* .
        mknod -m 666 nvidiactl c 195 255; mknod -m 666 nvidia0 c 195 0; mknod -m 666 nvidia1 c 195 1
        mkdir pts shm; ln -s pts/ptmx ptmx; mount -t devpts -o newinstance,ptmxmode=0666 devpts pts
        mount -t tmpfs shm shm; mount --rbind . /dev
    """)
    (WORK / "sum.py").write_text(SUM)
    os.environ.update(LD_LIBRARY_PATH=str(WORK), PATH=f"{WORK}/bin:{os.environ['PATH']}")


def start(daemons: Daemons) -> None:
    """The first node has privateTmp, and the second has only crun."""
    daemons.start_stoker("controller", STOKER, "controller", "--listen", "10.77.0.1")
    daemons.await_up("controller")
    os.environ.update(STOKER_DATA_DIR=str(WORK / "controller"), STOKER_SERVER="https://10.77.0.1:8000")
    for name, before in (
        ("n1", ""),
        ("n2", f"mount --bind /dev/null {shutil.which('runc')}; set -- nsenter --net=/run/netns/n2 \"$@\";"),
    ):
        token = re.findall(r"stoker-join-\S+", output("certs", "join"))[0]
        enter = f'hostname {name}; mount --bind {WORK}/hosts.{name} /etc/hosts; {before} exec "$@"'
        machine = ["unshare", "--uts", "--mount", "--propagation=slave", "sh", "-ec", enter, "sh"]
        options = ["--join", token, "--kernel-log", "off", "--pin-cores", "false", "--node-images", IMAGE.parent]
        options += ["--private-tmp"] if name == "n1" else []
        daemons.start_stoker(name, *machine, "env", "-u", "STOKER_SERVER", STOKER, "agent", *options)
    until("both nodes have joined", lambda: output("nodes").count("H200") == 2)


def submit(**keys: object) -> str:
    (WORK / "job.json").write_text(json.dumps({"name": "setup", "retries": {"max": 0}, **keys}))
    return output("submit", "--parsable", str(WORK / "job.json"))


def result(job: str) -> str:
    ended = until("the job has ended", lambda: re.fullmatch("COMPLETED|FAILED", state(job)), 120)
    log = output("logs", job)
    assert ended[0] == "COMPLETED", log
    return log


def check_unified_memory() -> None:
    result(submit(gpus=1, run="test -c /dev/nvidia-uvm"))


def check_gangs() -> None:
    ranks = {"launcher": "ranks", "ranksPerWorker": 1}
    assert "sum 2" in result(submit(**GANG, **ranks, run=["/usr/bin/python3", f"{WORK}/sum.py"]))
    # torchrun hosts its store only if the endpoint is an address of its own name.
    options = "--nnodes 2 --rdzv_backend c10d --rdzv_endpoint $MASTER_ADDR:$MASTER_PORT -r 1 -t 1 --log_dir $TMPDIR"
    script = f"""
        srun -n2 sh -c 'echo device=$GLOO_SOCKET_IFNAME@$(hostname -i)'
        GLOO_SOCKET_IFNAME=mine srun -n2 sh -c 'echo own=$GLOO_SOCKET_IFNAME'
        srun -n2 sh -c '/usr/bin/python3 -m torch.distributed.run {options} {WORK}/sum.py'
    """
    log = result(submit(**GANG, launcher="batch", run=script))
    assert "device=eth1@10.77.0.1" in log and "device=eth2@10.77.0.2" in log, log
    assert log.count("own=mine") == 2 and log.count("sum 2") == 2, log
    script = "test $GLOO_SOCKET_IFNAME = mine && grep -x 10.77.0.$((RANK + 1)).$STOKER_NODE /etc/hosts"
    result(submit(**GANG, image="small", env={"GLOO_SOCKET_IFNAME": "mine"}, run=script))
    result(submit(gpus=0, run='test -z "$GLOO_SOCKET_IFNAME" && grep 127.0.1.1 /etc/hosts'))


def check_later_mounts() -> None:
    data = WORK / "data"
    (data / "share").mkdir()
    script = f"""
        touch {data}/began.$STOKER_NODE
        until [ -e {data}/mounted ]; do sleep 0.1; done
        cat {data}/share/index && ! touch /readonly/share/new
    """
    gang = {"workers": 2, "gpus": 2, "run": script}
    for keys in (
        {},
        {"image": "small", "mounts": [str(data), f"{data}:/readonly:ro"]},
        {"image": "small", "mounts": [str(data)], "launcher": "mpi", "ranksPerWorker": 1},
    ):
        job = submit(**gang, **keys)
        until("both workers run", lambda: len(list(data.glob("began.*"))) == 2)
        shell(f"cd {data}; mount -t tmpfs share share; echo found >share/index; touch mounted")
        assert "found" in result(job)
        shell(f"cd {data}; umount share; rm mounted began.*")


def check_native_libraries(daemons: Daemons) -> None:
    def loaded(name: str) -> str:
        return Path(f"/proc/{daemons.processes[name].pid}/maps").read_text()

    save = "f=$STOKER_CHECKPOINT_DIR/step; seq 99999 >$f; stoker-notify checkpoint --step 5 --path $f; sleep 600"
    job = submit(gpus=0, run=save)
    until("a node keeps the checkpoint", lambda: re.search(r'"keptOn": *\[\s*"', output("job", job, "-o", "json")))
    output("cancel", job)
    for library in ("libsqlitejdbc", "libnetty_transport_native_epoll", "liborg_apache_ratis_thirdparty_netty"):
        assert library in loaded("controller"), library
    assert "libnetty_transport_native_epoll" in loaded("n1")
    said = stoker("doctor").stdout.decode()
    assert re.search(r"native code is unpacked in /(?!tmp)", said), said


def main() -> None:
    make_nodes()
    with Daemons(WORK) as daemons:
        start(daemons)
        check_unified_memory()
        print("passed: unified memory", flush=True)
        check_native_libraries(daemons)
        print("passed: native libraries", flush=True)
        check_later_mounts()
        print("passed: later mounts", flush=True)
        check_gangs()
        print("passed: gangs", flush=True)


main()
