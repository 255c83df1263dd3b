"""The machines of the journey: the packaged lab with a node on its head, a package mirror, and a laptop."""

import hashlib
import json
import re
import subprocess
import tarfile
import zipfile
from pathlib import Path

import lab
import machines
from cluster import TOP, api
from fixture import start_process, until

HOME = "/mnt/Ada Lovelace"
VARIABLES = {"HOME": HOME, "USER": "lovelace", "LANG": "C.UTF-8", "JAVA_HOME": "/opt/java"}
VARIABLES["PATH"] = f"{HOME}/stoker/bin:/usr/bin:/bin"


def command(text: str) -> list[str]:
    user = ["setpriv", "--reuid=501", "--regid=20", "--clear-groups"]
    return [*machines.entries["laptop"], *user, "sh", "-ec", f"cd; {text}"]


def run(text: str, fails: bool = False) -> str:
    """Runs shell text on the laptop, and returns both of its outputs."""
    done = subprocess.run(
        command(f"exec 2>&1; {text}"), input="", capture_output=True, text=True, env=VARIABLES, timeout=600, check=False
    )
    print(f"$ {text}\n{done.stdout}", flush=True)
    assert (done.returncode != 0) == fails, done.returncode
    return done.stdout


def write(name: str, text: str) -> None:
    words = command(f"mkdir -p {Path(name).parent}; cat >{name}")
    subprocess.run(words, input=text, text=True, env=VARIABLES, check=True)


def as_root(machine: str, text: str) -> str:
    done = machines.run(machine, text)
    assert done.returncode == 0, done
    return done.stdout


def publish_packages() -> None:
    """Two versions of the package `dep`, as wheels and for conda."""
    mirror = TOP / "mirror"
    (mirror / "noarch").mkdir(parents=True)
    index = {}
    for version in "12":
        with zipfile.ZipFile(mirror / f"dep-{version}-py3-none-any.whl", "w") as wheel:
            wheel.writestr("dep.py", f"VERSION = {version}\n")
            info = f"dep-{version}.dist-info"
            wheel.writestr(f"{info}/METADATA", f"Metadata-Version: 2.1\nName: dep\nVersion: {version}\n")
            wheel.writestr(f"{info}/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
            wheel.writestr(f"{info}/RECORD", "")
        record = {"name": "dep", "version": version, "build": "0", "build_number": 0, "depends": [], "subdir": "noarch"}
        files = {"lib/dep.py": f"VERSION = {version}\n"}
        files["etc/conda/activate.d/dep.sh"] = "PYTHONPATH+=:$CONDA_PREFIX/lib"
        files |= {"info/files": "\n".join(files), "info/index.json": json.dumps(record)}
        package = mirror / f"noarch/dep-{version}-0.tar.bz2"
        with tarfile.open(package, "w:bz2") as archive:
            for name, text in files.items():
                (TOP / "member").write_text(text)
                archive.add(TOP / "member", name)
        index[package.name] = record | {"sha256": hashlib.sha256(package.read_bytes()).hexdigest()}
    (mirror / "noarch/repodata.json").write_text(json.dumps({"packages": index}))


def install_tools(machine: str, tools: str) -> None:
    """The first lines of the tools' scripts name a folder that only root may enter."""
    as_root(
        machine,
        f"""mkdir /opt/tools; mount --bind {tools} /opt/tools; cp -r mirror /opt; cd /usr/local/bin
        for name in conda jupyter jupyter-lab; do
          sed '1c#!/opt/tools/bin/python' /opt/tools/bin/$name >$name; chmod +x $name
          mount --bind $name /opt/tools/bin/$name
        done
        ln -s /opt/tools/bin/uv; mkdir -p /etc/uv /etc/conda
        printf 'number_channel_notices: 0\\nchannels: [/opt/mirror]\\n' >/etc/conda/condarc
        printf 'no-index = true\\nfind-links = ["/opt/mirror"]\\n' >/etc/uv/uv.toml
        printf '[global]\\nno-index = true\\nfind-links = /opt/mirror\\n' >/etc/pip.conf""",
    )


def start_lab(archive: Path, tools: str) -> None:
    (TOP / archive.name).symlink_to(archive)
    machines.create(laptop="10.0.0.50")
    del machines.ADDRESSES["laptop"], machines.ADDRESSES["n2"]
    publish_packages()
    for machine in machines.ADDRESSES:
        install_tools(machine, tools)
    page = lab.PAGE.read_text().partition("\n## Work")[0]
    steps = re.findall(r"^(\w+)\$ (.*)\n()", page, re.MULTILINE)
    lab.follow([step for step in steps if not step[1].endswith(("optimize", "doctor"))], "n1")
    agent = ["stoker", "agent", "--config", "/etc/stoker/agent.yaml", "--gpus=4"]
    start_process(TOP / "head-agent.out", *agent, cwd="/", env=machines.VARIABLES)
    until("the head is a node too", lambda: len(api("nodes")["items"]) == 2, 180)

    client = max(archive.parent.glob("stoker-client-*.zip"))
    java = Path("/opt/stoker/current/runtime").resolve().relative_to("/")
    as_root(
        "laptop",
        f"""mkdir /opt/java /opt/tools; mount --bind head.disk/{java} /opt/java; mount --bind {tools} /opt/tools
        busybox unzip -q {client} -d /opt; mount -t tmpfs -o mode=755 tmpfs /mnt
        mkdir '{HOME}'; mv /opt/stoker* '{HOME}/stoker'; chown -R 501 '{HOME}'
        sed -i /:42000:/d /etc/passwd; echo 'lovelace:*:501:20::{HOME}:/bin/sh' >>/etc/passwd
        mount -t tmpfs tmpfs {TOP}; mount -t tmpfs tmpfs /tmp""",
    )
